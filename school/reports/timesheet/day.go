package timesheet

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/reports/recap"
)

// This file computes one day of a staff timesheet (a sheet): when the person arrived and left, how long she worked, and
// why she was away. A mark is a session's computed attendance code with its times, and a note is a report of sickness
// or leave. The recap is the monthly attendance report of package recap.

// Kind is the category in which a timesheet counts a session. It is the session's attendance code, except that the
// reason of a leave note separates annual leave from Excused, and official travel from OnDuty.
type Kind uint8

// The kinds, in the order of a sheet.
const (
	Uncounted Kind = iota // a day off, or a day whose attendance code is undecided
	Present
	Late
	Sick
	Excused        // away with permission (izin)
	AnnualLeave    // cuti; its attendance code is I (excused)
	OfficialTravel // dinas luar; its attendance code is D (on duty)
	OnDuty
	Absent
	Unknown // attendance was not taken; counts neither as a work day nor as an absence
)

var kindNames = [...]string{
	"", "present", "late", "sick", "excused", "annual_leave", "official_travel", "on_duty", "absent", "unknown",
}

// String returns the name used in the API; "" for Uncounted.
func (k Kind) String() string { return kindNames[k] }

// KindOf returns the kind for an attendance code and the reason of the note that caused it.
func KindOf(code attendance.Code, reason attendance.NoteReason) Kind {
	name := code.String()
	// Codes, reasons and kinds share their API names. A name that is no kind yields Uncounted.
	if reason.Code() == code && !reason.IsDeparture() {
		name = reason.String()
	}
	return Kind(max(0, slices.Index(kindNames[:], name)))
}

// Session is one scheduled part of a day, such as the morning. A day without scheduled sessions has one Session for the
// whole day.
type Session struct {
	attendance.Mark // its code is 0 on a day in no group
	Kind            Kind
	Stays           []attendance.Span // the times from an arrival to a departure
	Worked, Break   attendance.Minute // Worked is without Break

	// Saved is what a roll call or lesson that the person has saved says about her own attendance. It is Present if it
	// proves that she was at work, Unknown if it does not, and 0 if none is relevant.
	Saved attendance.Code

	Running    bool // the person has not checked out yet, and the session is still open
	NoCheckOut bool // the session has closed without a check-out

	// Inferred and Uncounted are the doubtful check-ins; see [attendance.Work]. Uncounted omits the check-ins that the
	// sheet already shows as the arrival or the departure.
	Inferred, Uncounted []attendance.Sighting
	// Remote contains those check-ins on the sheet that may have been made away from school.
	Remote []attendance.Sighting
	// Leave contains the approved notes that the attendance code does not already show, such as leave for two hours.
	Leave []attendance.Note
}

// IsDoubtful reports whether the session has a check-in that a person should look at.
func (s Session) IsDoubtful() bool { return len(s.Inferred)+len(s.Uncounted) > 0 }

// Day is one date of a sheet. It has no sessions if it belongs to another sheet, or the caller may not see it.
type Day struct {
	Date     attendance.Day
	Groups   []uint64 // the ids of the person's groups on that date
	Sessions []Session
	InDoubt  bool // the day counts as absent, but so few people checked in that the card reader may have failed
}

// Codes returns the day's attendance codes as the recap shows them.
func (d Day) Codes() (l attendance.DayCodes) {
	for i, s := range d.Sessions {
		l[i] = s.Code
	}
	return l
}

// Totals returns the totals of this day alone.
func (d Day) Totals() (t Totals) {
	for _, s := range d.Sessions {
		t.Days[s.Kind] += attendance.WholeDay / attendance.Halves(len(d.Sessions))
		t.Late += s.Late
		t.Early += s.LeftEarly
		t.Worked += s.Worked
		t.Break += s.Break
		t.Remote += len(s.Remote)
		if s.Code == attendance.NoSchool {
			t.WorkedOnDaysOff += s.Worked
		}
		if s.NoCheckOut {
			t.NoCheckOuts++
		}
		if s.IsDoubtful() && !s.Running {
			t.Doubtful++
		}
	}
	return t
}

// Totals are the sums of some days.
type Totals struct {
	Days                [Unknown + 1]attendance.Halves // by Kind
	Late, Early, Worked attendance.Minute
	WorkedOnDaysOff     attendance.Minute // a part of Worked
	Break               attendance.Minute // deducted from Worked
	NoCheckOuts         int
	Doubtful            int // sessions that are over, and have a doubtful check-in
	Remote              int // check-ins; see Session.Remote
}

// WorkDays returns the days whose attendance code is decided.
func (t Totals) WorkDays() (sum attendance.Halves) {
	for _, days := range t.Days[Present:Unknown] {
		sum += days
	}
	return sum
}

// lastKind returns the last kind that a sheet lists. Unknown is listed only if it occurs.
func (t Totals) lastKind() Kind {
	if t.Days[Unknown] > 0 {
		return Unknown
	}
	return Absent
}

func (t *Totals) add(other Totals) {
	for kind, days := range other.Days {
		t.Days[kind] += days
	}
	t.Late += other.Late
	t.Early += other.Early
	t.Worked += other.Worked
	t.Break += other.Break
	t.WorkedOnDaysOff += other.WorkedOnDaysOff
	t.NoCheckOuts += other.NoCheckOuts
	t.Doubtful += other.Doubtful
	t.Remote += other.Remote
}

// minutes returns the sums of minutes that are stored when a month is closed.
func (t Totals) minutes() attendance.WorkMinutes {
	return attendance.WorkMinutes{Worked: t.Worked, Late: t.Late, Early: t.Early}
}

// dayOf returns a day of a person as of now. f is the person's attendance data, and result the day's computed marks.
func dayOf(f attendance.EvalInput, result attendance.DayResult, date attendance.Day, now attendance.Millis) Day {
	today, _ := f.Zone.Day(now)
	codes := recap.CodesOf(result, date > today)
	d := Day{Date: date, Groups: f.GroupsOn(date)}
	for i, work := range attendance.Worked(f, date, now) {
		var s Session
		if i < len(result.Marks) && date <= today {
			s.Mark = result.Marks[i]
			s.Saved = f.SeenAtWork(date, uint8(i+1), s.Mark).Saw
			// A saved roll call or lesson may also serve as the teacher's arrival.
			if o := f.ArrivalByRoll(date, uint8(i+1), s.Mark); o.IsTick() && o.At == work.In {
				s.Saved = o.Saw
			}
		}
		s.Code = codes[i]
		if s.Code != 0 && s.Code != attendance.NoSchool {
			s.explain(f.NotesOn(date, uint8(i+1)))
		}
		if date <= today {
			s.addWork(work)
			s.addRemote(f.RemoteCheckIns())
		}
		d.Sessions = append(d.Sessions, s)
	}
	return d
}

// explain sets Kind and Leave from the session's approved notes; see attendance.EvalInput.NotesOn.
func (s *Session) explain(notes []attendance.Note) {
	s.Kind = KindOf(s.Code, 0)
	if i := slices.IndexFunc(notes, func(n attendance.Note) bool { return n.Code == s.Code }); i >= 0 {
		s.Kind = KindOf(s.Code, notes[i].Reason)
	}
	for _, n := range notes {
		if n.HasHours() || n.Code != s.Code {
			s.Leave = append(s.Leave, n)
		}
	}
}

// addWork sets the times. The attendance code and the minutes late stay as in the recap.
func (s *Session) addWork(w attendance.Work) {
	minutes := w.Count(s.Mark)
	s.Worked, s.LeftEarly = minutes.Worked, minutes.Early
	s.Stays, s.Break = w.Stays, w.Break
	if s.Code == 0 || s.Code == attendance.NoSchool { // The mark may contain the end of the previous night's shift.
		s.ArrivedAt, s.LeftAt = w.In, w.Out
		s.Flags |= w.Mark.Flags & attendance.Corrected
	} else {
		s.ArrivedAt, s.LeftAt = cmp.Or(w.Mark.ArrivedAt, w.In, s.ArrivedAt), w.Mark.LeftAt
	}

	isAway := Sick <= s.Kind && s.Kind <= OnDuty
	s.Running = w.Running && !isAway
	s.NoCheckOut = w.NoCheckOut || (s.Flags&attendance.NoCheckOut != 0 && s.LeftAt == 0)

	isShown := func(x attendance.Sighting) bool { return x.At == s.ArrivedAt || x.At == s.LeftAt }
	s.Inferred, s.Uncounted = w.Inferred, slices.DeleteFunc(w.Uncounted, isShown)
}

// addRemote adds those remote check-ins to s.Remote whose times appear in the session: as its arrival or departure, as
// the start or end of a stay, or as an uncounted check-in.
func (s *Session) addRemote(all []attendance.Sighting) {
	for _, x := range all {
		isBound := func(stay attendance.Span) bool { return x.At == stay.From || x.At == stay.Until }
		isSame := func(other attendance.Sighting) bool { return x.At == other.At }
		isShown := x.At == s.ArrivedAt || x.At == s.LeftAt
		if isShown || slices.ContainsFunc(s.Stays, isBound) || slices.ContainsFunc(s.Uncounted, isSame) {
			s.Remote = append(s.Remote, x)
		}
	}
	slices.SortFunc(s.Remote, func(a, b attendance.Sighting) int { return cmp.Compare(a.At, b.At) })
}
