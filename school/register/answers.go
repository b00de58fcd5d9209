package register

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/input"
)

// This file reads and saves a teacher's answers in a roll call. The teacher loads a form with one row for each member
// of a group, for one session, and answers for example Present, Late, Sick or Absent. Check-ins and leave may be stored
// while the form is open, so each answer is compared with what the form showed.
//
// Some answers are special. Unknown is no answer. Away means "not in the room", and leaves the attendance code as it
// is. Never means "did not come", even if the pupil's card was used. Came means "has just arrived". A note is stored
// leave, a correction is a code that staff have set by hand, and an observation is a teacher's stored statement that a
// member was present or missing.

// Answers are a teacher's entries for a group in one session.
type Answers struct {
	GroupID uint64
	Day     attendance.Day
	Session uint8
	Reason  string            // stored in corrections; "" means "roll call"
	Changes map[uint64]Change // by user
	Shown   []uint64          // the rows of the teacher's form, ascending; nil for all members

	// Rest is the answer for the members who are not in Changes. Unknown leaves them as they are. The API's all_present
	// sets it to Present.
	Rest Answer

	// TakenAt is when the teacher saved her form, by the cluster's clock; 0 for now. See [Answers.Read].
	TakenAt attendance.Millis `json:",omitzero"`

	// Reports contains, by user, the event sequence number of each guardian's leave request ([Row.Report]) that the
	// teacher has accepted.
	Reports map[uint64]uint64 `json:",omitempty"`

	// Opened contains, by user, the rows as the form first showed them. It is left out of the request's hash, so that a
	// retry across an upgrade from 0.5.0 has the same hash.
	Opened map[uint64]OpenedRow `json:"-"`
}

// OpenedRow is a row as the form displayed it.
type OpenedRow struct {
	Answer   Answer
	Evidence Evidence
	IsBlank  bool // the phone did not know the stored answer, and sent the row empty
}

// Change is a teacher's answer about one member.
type Change struct {
	Answer Answer
	ByAll  bool   // the mark comes from "all are present"
	Shown  bool   // the teacher has answered on a form
	Was    Answer // the row's answer when that form was loaded

	// At is set if the teacher has changed the row after [Answers.TakenAt], while the roll call waited on her phone.
	// Was is then her earlier answer, which may or may not be stored.
	At attendance.Millis `json:",omitzero"`
}

// isFirstAnswer reports whether the row was blank on the teacher's form: it showed no earlier answer and no check-in.
func (c Change) isFirstAnswer() bool { return c.Shown && c.Was == Unknown }

// answerFor returns the answer to store for a row of [Answers.Read], or Unknown to leave the row as it is. The
// teacher's answer overrides everything that the form showed. If something else was entered after the form was loaded,
// the more specific entry wins:
//
//   - "All are present" yields to the teacher's own answer in this roll call, leave and a check-in.
//   - Absent yields to leave, lateness and a check-in. It replaces the teacher's own present mark.
//   - Sick and excused become a note, so a check-in at school takes precedence.
//
// A form is read at 07:15. Ani checks in at 07:18, and the front desk enters Budi's sick note. If the teacher saves
// both as absent at 07:20, Ani stays late and Budi stays sick.
func (c Change) answerFor(known Row) Answer {
	// s is the row without the evidence that the teacher's form did not show. known includes that evidence.
	s := known.shown
	if c.Answer == Came {
		return s.answerOnArrival()
	}

	// isUnseen means that the row has changed since the form was loaded. hasCome means that a check-in has changed it.
	isUnseen := c.Shown && c.Was != s.Answer
	hasCome := isUnseen && s.Arrived() && s.checkedInAt != 0 && !c.Was.isThere() && c.Was != Away
	applies := true
	switch {
	// The form's button "all are present" fills only the rows about which nothing is known.
	case c.ByAll && c.Shown:
		applies = s.Expected == attendance.ExpectUnknown && known.checkedInAt == 0
	case c.ByAll:
		applies = s.isTickedByAll()
	// A check-in at school or another teacher shows that the member has come. So the member is only out of the room.
	case c.Answer == Absent && c.Shown && s.Arrived() && s.IsVouchedFor && !hasCome:
		return Away
	case c.Answer == Absent || c.Answer == Never:
		hasUnseenCheckIn := known.checkedInAt != s.checkedInAt && !s.Arrived()
		applies = !hasCome && !hasUnseenCheckIn && !(isUnseen && (s.Excused() || s.Answer == Late))
	case c.Answer.isLeave():
		applies = !hasCome
	}
	if !applies {
		return Unknown
	}
	return c.Answer
}

// yielding returns which earlier answers take precedence over the change, by the rules of answerFor. The result is
// stored in the observation, so that the same rules can be applied if an earlier answer reaches the server later.
func (c Change) yielding() attendance.Yielding {
	if c.Answer == Unknown || c.Answer == Away || (c.ByAll && c.Shown) {
		return attendance.YieldsToAll
	}
	isAbsent := c.Answer == Absent || c.Answer == Never
	if c.ByAll || (isAbsent && c.Shown && !c.Was.hasReason()) {
		return attendance.YieldsToReasons
	}
	return attendance.YieldsToNothing
}

// answerOnArrival returns the answer for a member who arrives at this moment. If lateness begins at 07:16, it is
// Present at 07:15 and Late at 07:16. It is Unknown for a member who has already arrived.
func (s Row) answerOnArrival() Answer {
	if s.Arrived() {
		return Unknown
	}
	f := &s.person.Facts
	if leave := f.Leave(s.Session); s.look.At < f.Zone.At(s.Session.Day, leave.LateFrom()) {
		return Present
	}
	return Late
}

// changeOf returns the change of a row. ok is false if the answers omit the member: the row is blank, the member has
// joined since the form was read, or an API request does not name the member.
func (t Answers) changeOf(s Row) (c Change, ok bool) {
	if c, isNamed := t.Changes[s.ID]; isNamed {
		return c, true
	}
	if opened, isShown := t.Opened[s.ID]; isShown {
		return Change{Shown: true, Was: opened.Answer}, !opened.IsBlank
	}
	return Change{Answer: t.Rest, ByAll: t.Rest == Present}, t.Rest != Unknown
}

// Questions are the reasons for which a form asks for confirmation before it saves.
type Questions struct {
	MissesMany   bool     // suspiciously many members are marked missing
	AgainstLeave []Member // the members who are marked present although they are sick, excused or on duty
}

// Questions returns the reasons to ask the teacher for confirmation before the answers are saved. r must come from
// [Answers.Read].
func (t Answers) Questions(r RollCall) (q Questions) {
	var rows attendance.Rows
	for _, s := range r.Rows {
		c, ok := t.changeOf(s)
		if !ok {
			continue
		}
		answer, expected := c.answerFor(s), s.Expected
		if c.isFirstAnswer() && answer == Absent && !s.IsVouchedFor { // The form did not show what this replaces.
			expected = attendance.ExpectUnknown
		}
		isMissed := answer == Unknown || answer == Absent || answer == Away
		rows.Add(expected, isMissed && !s.lacksWhatWasShown(c))
		if answer.isThere() && s.Excused() {
			q.AgainstLeave = append(q.AgainstLeave, s.Member)
		}
	}
	q.MissesMany = rows.MissesMany()
	return q
}

// Overruled returns the users whose rows differ from the teacher's answer, because something was entered after her form
// was read, and the users about whom two teachers disagree. r is the roll call after the answers were saved.
func (t Answers) Overruled(r RollCall) (users []uint64) {
	for _, s := range r.Rows {
		c := t.Changes[s.ID]
		// The teacher has accepted a guardian's leave request, but the member has no leave.
		isReportOpen := t.Reports[s.ID] != 0 && !s.Excused()
		if isReportOpen || s.IsDisputed || (c.Shown && !s.AgreesWith(c.Answer)) {
			users = append(users, s.ID)
		}
	}
	return users
}

// AgreesWith reports whether the row is what a teacher expects after giving an answer.
func (s Row) AgreesWith(a Answer) bool {
	switch a {
	case Never:
		return s.Answer == Absent
	case Present:
		return s.Answer == Present || (s.Answer == Away && !s.Skipping())
	case Late:
		return s.IsLate()
	case Away:
		return s.Arrived()
	default:
		return s.Answer == a
	}
}

// Overruling returns what a form that shows the row must send to replace the stored answer with a. It returns Unknown
// for Away, which changes no attendance code.
func (s Row) Overruling(a Answer) Answer {
	if a == Away {
		return Unknown
	}
	if a == Absent && s.Arrived() { // Absent would leave a check-in in force.
		return Never
	}
	return a
}

// Skipped returns the users on the teacher's form who have no row in a roll call, because they have left the group.
func (t Answers) Skipped(r RollCall) []uint64 {
	return slices.DeleteFunc(slices.Clone(t.Shown), r.hasRow)
}

func (r RollCall) hasRow(user uint64) bool {
	return slices.ContainsFunc(r.Rows, func(s Row) bool { return s.ID == user })
}

// TakeRollCall saves a teacher's answers, all of them or none, and returns the stored roll call. It changes only the
// members that the answers name. It applies to the session that t names, even if the next session has begun.
//
// It then approves the guardians' reports in t.Reports, one by one. After an error, a retry under the same key approves
// the remaining ones.
func TakeRollCall(ctx context.Context, c *access.Caller, key string, t Answers) (attendance.Fact, error) {
	request, err := json.Marshal(t)
	if err != nil {
		return attendance.Fact{}, err
	}
	call, err := facts.PutRoll(ctx, c, key, sha256.Sum256(request), t.Derive)
	if err != nil {
		return attendance.Fact{}, err
	}
	return call, t.approveReports(ctx, c, key)
}

// ParseAnswer returns the answer with a name, if a teacher can give it.
func ParseAnswer(name string) (Answer, bool) {
	a := Answer(name)
	return a, slices.Contains([]Answer{Present, Late, Sick, Excused, Absent, Away, Never}, a)
}

// ReadAnswers reads an API roll call.
func ReadAnswers(in *input.Body) (Answers, error) {
	t := Answers{GroupID: in.ID("group_id"), Changes: make(map[uint64]Change)}
	in.Require("group_id", t.GroupID != 0)
	day, hasDay := in.Day("date")
	in.Require("date", hasDay)
	session, _ := in.Int("session", 1, attendance.MaxSessions)
	t.Day, t.Session = day, uint8(max(session, 1))
	t.Reason, _ = in.Text("reason", attendance.MaxText)
	in.Require("missing", in.Has("missing") || in.Has("marks") || in.Has("all_present"))
	if in.Flag("all_present") {
		t.Rest = Present
	}

	if marks, ok := in.Raw("marks"); ok {
		in.Objects("marks", marks, attendance.MaxMissing, t.readMark)
	}
	// A user in the list missing is not in the room. A mark, such as sick, may give the reason.
	missing, _ := in.IDs("missing", attendance.MaxMissing)
	for _, user := range missing {
		if t.Changes[user].Answer.isThere() {
			in.Wrong("missing", invalid.Conflict, "marks")
		}
		t.Changes[user] = cmp.Or(t.Changes[user], Change{Answer: Away})
	}
	if hasDay {
		in.Check(attendance.CheckDay("date", day))
	}
	return t, in.Done()
}

func (t Answers) readMark(in *input.Body) error {
	const maxName = 16
	user := in.ID("user_id")
	in.Require("user_id", user != 0)
	if _, isRepeated := t.Changes[user]; isRepeated {
		in.Wrong("user_id", invalid.Repeated)
	}

	answer, ok := ParseAnswer(in.RequiredText("code", maxName))
	if (!ok || answer == Away || answer == Never) && !in.IsWrong("code") {
		in.Wrong("code", invalid.Choice, "present, late, sick, excused, absent")
	}
	t.Changes[user] = Change{Answer: answer}
	return in.Done()
}
