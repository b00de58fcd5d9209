package rollcall

import (
	"cmp"
	"slices"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// RollCall is the form on which a teacher marks who is in the room, or who was there on an earlier day. It covers one
// session: a part of the school day, such as the morning.
type RollCall struct {
	ui.Inputs
	ID          uint64
	Name        string
	Action      string // the address of the form, which names the session
	Day         time.Time
	Date, Today string
	Session     uint8
	Sessions    []SessionLink // none on a day with one session
	// Nights contains the session if it is in progress but belongs to another day, as a night shift does at 02:00.
	Nights  []ui.Night
	IsTaken bool
	Undo    ui.Undo // takes back all saves of the roll call
	// Meeting is the URL of the form that a club uses instead, or "".
	Meeting string

	// Obstacle is why the form cannot be saved, such as "too_old", or "".
	Obstacle string
	DaysBack int // how many days before today a teacher may save

	// FirstDay is the later day on which roll calls begin. It is zero until the school has chosen that day.
	FirstDay          time.Time
	IsSchoolsFirstDay bool // the whole school begins then, and not only this class

	Conflicts []Conflict
	Disputes  []Dispute
	// Parts divides a group that is too large for one form.
	Parts ui.PrintParts

	RollForm
}

// RollForm contains the rows and the confirmation questions that the forms of a roll call and of a lesson share.
type RollForm struct {
	Title string // shown above the rows until the form is started; "" shows the instruction
	// Seats has a row for each member.
	Seats []Seat
	// IsStarted reports whether the form is stored or mostly filled in, so that the task is to uncheck rows.
	IsStarted bool
	OffersAll bool // most rows are unknown, so there is the button "all are present"
	IsToday   bool // the form was opened for the day or the night that was running

	RecordsUser bool // saving makes the teacher present

	Skipped SkippedRows

	// The server returns the form unsaved, with a question, for one of these reasons. The next save stores it.
	DeviceDay    time.Time // the form is for today, and the browser has this other day
	MissesMany   bool      // saving would newly mark more than a quarter of the members absent
	NewSubject   bool      // the subject of a lesson has changed with the replaced teacher
	Refill       Refill    // the rows of a lesson that would open differently for the chosen periods
	Outside      *Outside  // the periods of a lesson are not during school
	AgainstLeave []string  // the names of the members with leave who are marked present
}

// SkippedRows lists the people whose rows the last save has skipped, because they are no longer in the group.
type SkippedRows struct {
	Names     []string
	HasOthers bool // some cannot be named, such as an erased person
}

// Asks reports whether the form has come back with a question.
func (r RollForm) Asks() bool {
	isAboutLesson := r.NewSubject || len(r.Refill.Names) > 0 || r.Outside != nil
	return isAboutLesson || !r.DeviceDay.IsZero() || r.MissesMany || len(r.AgainstLeave) > 0
}

// IsUntouched reports whether the form is still empty, so that "all are present" is its main button.
func (r RollForm) IsUntouched() bool {
	hasTick := slices.ContainsFunc(r.Seats, func(s Seat) bool { return s.IsTicked })
	return r.OffersAll && !r.IsStarted && !r.Asks() && !hasTick
}

// BlankRoll returns the form for an offline roll call. It has one row, with the id 0 and the name "@". JavaScript
// copies that row for each pupil of a class that the phone has stored.
func BlankRoll() RollCall {
	row := Seat{IsUnknown: true, ByAll: true, Why: string(ui.Absent)}
	row.Name = "@"
	for _, code := range []ui.Code{ui.Sick, ui.Excused, ui.Absent, ui.Late} {
		row.Whys = append(row.Whys, string(code))
	}
	return RollCall{Inputs: ui.Inputs{Return: "/"}, RollForm: RollForm{Seats: []Seat{row}, OffersAll: true}}
}

// SessionLink links to another session of the same day.
type SessionLink struct {
	Number uint8
	Href   string
}

// Seat is one member's row in a roll call. It has a checkbox for "present", and the reasons for an absence. What the
// teacher chooses, such as "present" or "sick", is called an answer; package register defines the answers.
type Seat struct {
	ui.Member
	ID  uint64
	Was string // the stored answer when the form was read
	// Evidence is what showed that the member had come, at the time when the form was read. It is "" in a row without
	// an answer.
	Evidence string
	// IsTicked reports whether the member is marked present.
	IsTicked bool
	// IsUnknown reports whether nothing is known about the member, so that "all are present" marks the member present.
	IsUnknown bool
	// IsRemote reports whether the member's only check-ins may have been made away from school, and the row therefore
	// opens with "not in class". "All are present" marks such a member present, too.
	IsRemote bool
	// Seen is another teacher's observation of the member.
	Seen  Seen
	ByAll bool     // "all are present" has checked the box, or the teacher has unchecked it
	Whys  []string // the answers for a member who is not marked present
	// Why is the chosen item of Whys.
	Why string
	// AbsentAs is the attendance code that the answer "absent" leads to in a lesson.
	AbsentAs ui.Code

	// HasEvidence reports whether Member contains more than the answer, such as the time of a check-in.
	HasEvidence bool
	Request     string // the reason or the code of a request for leave that waits for a decision; "" for none
	IsAwaited   bool   // the row says that Request waits, because its reasons show the request's code

	// Report is a guardian's request for leave, or nil. Saving the row with the request's attendance code approves it.
	Report *schoolday.Note

	Other AnswerSource // the stored answer of a lesson, if saving would replace it
}

// Answer returns the answer that the row would send.
func (s Seat) Answer() string {
	if s.IsTicked {
		return string(ui.Present)
	}
	return s.Why
}

// Seen records that a teacher has marked a person present or absent, in a roll call or a lesson. The zero value shows
// nothing.
type Seen struct {
	Kind                    string // selects the text seen.KIND: ticked, missed, skipped or at_work
	At                      time.Time
	Group, Subject, Periods string // the subject is empty for a roll call
}

// IsOpen reports whether the row shows its reasons whenever it is unchecked, even before the form is started.
func (s Seat) IsOpen() bool { return s.Was != "" || s.Why != string(ui.Absent) }

// NotPart is the answer for a pupil whom a lesson leaves out.
const NotPart = "not_part"

// Why is an answer for a member who is not marked present.
type Why struct {
	Answer string
	// Code is the attendance code that the answer leads to, or "".
	Code ui.Code
}

// Reasons returns Whys with the codes that they lead to. In a lesson, the answer "absent" gets no code if the pupil
// would still count as attending, for example because of another lesson.
func (s Seat) Reasons() (all []Why) {
	for _, answer := range s.Whys {
		code := ui.Code(answer)
		if code == ui.Absent {
			code = cmp.Or(s.AbsentAs, ui.Absent)
		}
		if code.Letter() == "" || (answer == string(ui.Absent) && code.IsAttending()) {
			code = ""
		}
		all = append(all, Why{answer, code})
	}
	return all
}

// Refill describes the rows that a new form would open differently, after the teacher has chosen other periods or
// another replaced teacher. A button fills them in, and Save leaves them as they are.
type Refill struct {
	Names  []string
	Fields string // the rows' fields pick.ID and why.ID, encoded as a query
}

// Outside describes a lesson that lies outside the school hours (Sessions) of its group.
type Outside struct {
	Lesson   schoolday.Extent
	Sessions []schoolday.Hours // empty on a day off
}
