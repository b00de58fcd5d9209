package register

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// Answers are a teacher's entries for a group in one session.
type Answers struct {
	GroupID uint64
	Day     attendance.Day
	Session uint8
	Reason  string            // of the corrections; "" for "roll call"
	Changes map[uint64]Change // by user
	Shown   []uint64          // the rows of the teacher's form, ascending; nil for all members

	// Rest is the answer for the members who are not in Changes. Unknown leaves them as they are, and Present is
	// all_present of the API.
	Rest Answer

	// TakenAt is when the teacher saved her form, by the clock of the site; 0 for now. See [Answers.Read].
	TakenAt attendance.Millis `json:",omitzero"`

	// Reports has the seq of each [Row.Report] that the teacher has accepted, by user.
	Reports map[uint64]uint64 `json:",omitempty"`
}

// Change is a teacher's answer about one member.
type Change struct {
	Answer Answer
	ByAll  bool   // the tick is that of "all are present"
	Shown  bool   // the teacher has answered on a form
	Was    Answer // what the row had when that form was read

	// At is set if the teacher has changed the row after [Answers.TakenAt], while the roll call waited on her phone.
	// Was is then her earlier answer, which may or may not be stored.
	At attendance.Millis `json:",omitzero"`
}

// answerFor returns the answer to store for a row, or Unknown to leave the row as it is. The teacher overrules all
// that her form has shown. If something was entered after the form was read, the more definite entry wins:
//
//   - The tick of "all are present" gives way to anything.
//   - Absent gives way to leave and to lateness. It replaces a tick of this roll. After a lesson's tick it is Away.
//   - Absent, sick and excused give way to a check-in, but not to a remote one.
//
// A form is read at 07:15. Ani checks in at 07:18, and the front desk enters Budi's sick note. If the teacher saves
// both as absent at 07:20, Ani stays late and Budi stays sick.
func (c Change) answerFor(s Row) Answer {
	if c.Answer == Came {
		return s.answerOnArrival()
	}
	if c.isOutdated(s) {
		return Unknown
	}

	isUnseen := c.Shown && c.Was != s.Answer
	hasCome := isUnseen && s.Arrived() && s.checkedInAt != 0 && !c.Was.isThere() && c.Was != Away
	applies := true
	switch {
	case c.ByAll && c.Shown:
		applies = s.Expected == attendance.ExpectUnknown
	case c.ByAll:
		applies = s.isTickedByAll()
	case c.Answer == Absent && c.Shown && s.Arrived() && s.IsVouchedFor && !hasCome:
		return Away
	case c.Answer == Absent || c.Answer == Never:
		applies = !hasCome && !(isUnseen && (s.Excused() || s.IsLate()))
	case c.Answer == Sick || c.Answer == Excused:
		applies = !hasCome
	}
	if !applies {
		return Unknown
	}
	return c.Answer
}

// answerOnArrival returns the answer for a member who comes now. If 07:16 is late, it is Present at 07:15 and Late at
// 07:16. It is Unknown for one who has come already.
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

// changeOf returns the change of a row. ok is false for a member who has joined since the form was read.
func (t Answers) changeOf(s Row) (c Change, ok bool) {
	if c, isNamed := t.Changes[s.ID]; isNamed {
		return c, true
	}
	return Change{Answer: t.Rest, ByAll: t.Rest == Present}, t.Shown == nil || slices.Contains(t.Shown, s.ID)
}

// Questions are the reasons for which a form asks for confirmation before it saves.
type Questions struct {
	MissesMany   bool     // see [attendance.Rows.MissesMany]
	AgainstLeave []string // the names of the members who get a tick although they are sick, excused or on duty
}

// Questions returns the reasons to ask about the answers.
func (t Answers) Questions(r RollCall) (q Questions) {
	var rows attendance.Rows
	for _, s := range r.Rows {
		c, ok := t.changeOf(s)
		if !ok {
			continue
		}
		answer := c.answerFor(s)
		expected := s.Expected
		if c.Shown && c.Was == Unknown && answer == Absent { // The form did not show the tick that this replaces.
			expected = attendance.ExpectUnknown
		}
		rows.Add(expected, !c.isOutdated(s) && (answer == Unknown || answer == Absent || answer == Away))
		if answer.isThere() && s.Excused() {
			q.AgainstLeave = append(q.AgainstLeave, s.Name)
		}
	}
	q.MissesMany = rows.MissesMany()
	return q
}

// Overruled returns the users whose rows differ from the teacher's answer, because something was entered after her form
// was read. r is the roll call after the answers were saved.
func (t Answers) Overruled(r RollCall) (users []uint64) {
	for _, s := range r.Rows {
		c := t.Changes[s.ID]
		agrees := c.Answer == s.Answer || (c.Answer == Never && s.Answer == Absent) ||
			(c.Answer == Present && s.Answer == Away && !s.Skipping())
		isReportOpen := t.Reports[s.ID] != 0 && !s.Excused()
		if isReportOpen || (c.Shown && c.Was != s.Answer && !agrees) {
			users = append(users, s.ID)
		}
	}
	return users
}

// TakeRollCall saves a teacher's answers, all of them or none, and returns the stored roll call. It changes only the
// members that the answers name. It acts on the session that they name, also if the next one is running by now.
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

// Derive returns the command that stores the answers, given the state that s reads.
func (t Answers) Derive(s *access.Scope) (attendance.PutRoll, error) {
	// A phone may have kept the form beyond the last day of a stand-in.
	if savedOn, _ := s.Params().Zone.Day(t.TakenAt); savedOn == t.Day {
		if err := s.AdmitLateRoll(t.GroupID, t.Day); err != nil {
			return attendance.PutRoll{}, err
		}
	}
	r, err := t.Read(s)
	if errors.Is(err, store.ErrNotFound) {
		err = access.Refusal(attendance.Outcome{Status: attendance.RejectedStatus, Reason: attendance.UnknownGroup})
	}
	if err := cmp.Or(err, obstacleProblems[r.Obstacle], t.checkMembers(r)); err != nil {
		return attendance.PutRoll{}, err
	}

	roll := attendance.PutRoll{Seq: s.Meta().Seq, Reason: cmp.Or(t.Reason, "roll call")}
	roll.Call = attendance.RollCall{GroupID: t.GroupID, Day: t.Day, Session: r.Session.Number, Afterwards: r.IsOver}
	roll.Call.ByName, roll.Call.IsObserved = true, s.Meta().Level >= attendance.ObservationLevel
	slices.SortFunc(r.Rows, func(a, b Row) int { return cmp.Compare(a.ID, b.ID) })

	var seated []uint64
	for _, row := range r.Rows {
		change, ok := t.changeOf(row)
		if !ok {
			continue
		}

		isMissing := !row.Answer.isThere() || row.Skipping()
		if t.Shown == nil && row.IsUnconfirmed() { // No form has shown the row without its tick.
			isMissing = row.Skipping() || row.Expected == attendance.ExpectAway
		}
		if answer := change.answerFor(row); answer != Unknown {
			isMissing = !answer.isThere()
			row.enter(&roll, answer)
		} else if isMissing && row.lacksMiss() {
			row.enter(&roll, Away)
		}
		if !isMissing && roll.Call.IsObserved && row.oldTick.IsTick() {
			roll.Observations.Added = append(roll.Observations.Added, row.oldTick)
		}
		if isMissing {
			roll.Call.Missing = append(roll.Call.Missing, row.ID)
		} else if roll.Call.IsObserved && len(roll.Call.Present) < attendance.MaxMissing {
			roll.Call.Present = append(roll.Call.Present, row.ID)
		}
		seated = append(seated, row.ID)
	}

	roll.Call.Missing = attendance.Union(roll.Call.Missing, attendance.Minus(r.stored.Missing, seated))
	slices.Sort(roll.Withdrawn)
	slices.Sort(roll.Observations.Deleted)
	err = facts.ObserveCaller(s, &roll.Observations, r.Session.Slot(t.GroupID), t.TakenAt)
	return roll, err
}

// checkMembers returns a problem if the teacher has answered for a person who has no row.
func (t Answers) checkMembers(r RollCall) error {
	for user, c := range t.Changes {
		if !c.ByAll && !slices.ContainsFunc(r.Rows, func(s Row) bool { return s.ID == user }) {
			return problem.InvalidField("marks", invalid.BadItem)
		}
	}
	return nil
}

// ParseAnswer returns the answer with a name, if a teacher can give it.
func ParseAnswer(name string) (Answer, bool) {
	a := Answer(name)
	return a, slices.Contains([]Answer{Present, Late, Sick, Excused, Absent, Away, Never}, a)
}

// HasAnswers reports whether the body of a roll call gives letters, so that ReadAnswers reads it.
func HasAnswers(in *input.Body) bool { return in.Has("marks") || in.Has("all_present") }

// ReadAnswers reads a roll call of the API that gives letters.
func ReadAnswers(in *input.Body) (Answers, error) {
	t := Answers{GroupID: in.ID("group_id"), Changes: make(map[uint64]Change)}
	in.Require("group_id", t.GroupID != 0)
	day, hasDay := in.Day("date")
	in.Require("date", hasDay)
	session, _ := in.Int("session", 1, attendance.MaxSessions)
	t.Day, t.Session = day, uint8(max(session, 1))
	t.Reason, _ = in.Text("reason", attendance.MaxText)
	if in.Flag("all_present") {
		t.Rest = Present
	}

	if marks, ok := in.Raw("marks"); ok {
		in.Objects("marks", marks, attendance.MaxMissing, t.readMark)
	}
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
