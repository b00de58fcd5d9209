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

// Answers are what a teacher says about a group in one session.
type Answers struct {
	GroupID uint64
	Day     attendance.Day
	Session uint8
	Reason  string            // of the corrections; "" for "roll call"
	Changes map[uint64]Change // by user
	Shown   []uint64          // the rows of the teacher's form, ascending; nil for all members

	// Rest is the answer for the members without a change. Unknown leaves them as they are, and Present ticks those
	// that [Seat.IsTickedByAll] selects.
	Rest Answer
}

// Change is a teacher's answer about one member.
type Change struct {
	Answer Answer
	ByAll  bool   // the tick is that of "all are present"
	Shown  bool   // the teacher has answered on a form
	Was    Answer // what the seat had when that form was read
}

// appliesTo reports whether a change counts for a seat as it is now. The teacher has the last word on all that her
// form has shown. Of what has arrived since, the more definite word stays:
//
//   - The tick of "all are present" gives way to anything.
//   - Absent gives way to leave and to lateness, and replaces only another teacher's tick.
//   - Absent, sick and excused give way to a check-in.
//
// A form is read at 07:15. Ani checks in at 07:18, and the front desk enters Budi's sick note. If the teacher saves
// both as absent at 07:20, Ani stays late and Budi stays sick.
func (c Change) appliesTo(s Seat) bool {
	isUnseen := c.Shown && c.Was != s.Answer
	hasCome := isUnseen && s.Arrived() && s.ArrivedAt != 0 && !c.Was.isThere() && c.Was != Away
	switch {
	case c.ByAll:
		return !isUnseen && s.IsTickedByAll()
	case c.Answer == Absent && c.Shown && s.IsAtGate: // The form would have offered Away.
		return false
	case c.Answer == Absent:
		return !hasCome && (!isUnseen || s.Answer == Present || s.Missing())
	case c.Answer == Sick || c.Answer == Excused:
		return !hasCome
	}
	return true
}

// Overruled returns the users whose seats have got another answer than the teacher's, since her form was read. r is
// the roll call after the answers were saved.
func (t Answers) Overruled(r RollCall) (users []uint64) {
	for _, s := range r.Seats {
		c := t.Changes[s.ID]
		isUnseen := c.Was != s.Answer || (c.Answer == Absent && s.IsAtGate)
		agrees := c.Answer == s.Answer || (c.Answer == Present && s.Answer == Away && !s.Skipping())
		if c.Shown && isUnseen && !agrees {
			users = append(users, s.ID)
		}
	}
	return users
}

// TakeRollCall saves a teacher's answers, all of them or none, and returns the stored roll call. It changes only the
// members that the answers name. It acts on the session that they name, also if the next one is running by now.
func TakeRollCall(ctx context.Context, c *access.Caller, key string, t Answers) (attendance.Fact, error) {
	request, err := json.Marshal(t)
	if err != nil {
		return attendance.Fact{}, err
	}
	return facts.PutRoll(ctx, c, key, sha256.Sum256(request), t.Derive)
}

// Derive returns the command that stores the answers for the members in a state.
func (t Answers) Derive(s *access.Scope) (attendance.PutRoll, error) {
	r, err := ReadRollCall(s, t.GroupID, t.Day, t.Session)
	if errors.Is(err, store.ErrNotFound) {
		err = access.Refusal(attendance.Outcome{Status: attendance.RejectedStatus, Reason: attendance.UnknownGroup})
	}
	if err := cmp.Or(err, obstacleProblems[r.Obstacle], t.checkMembers(r)); err != nil {
		return attendance.PutRoll{}, err
	}

	roll := attendance.PutRoll{Seq: s.Meta().Seq, Reason: cmp.Or(t.Reason, "roll call")}
	roll.Call = attendance.RollCall{GroupID: t.GroupID, Day: t.Day, Session: r.Session.Number, Afterwards: r.IsOver}
	roll.Call.ByName = true
	slices.SortFunc(r.Seats, func(a, b Seat) int { return cmp.Compare(a.ID, b.ID) })

	var seated []uint64
	for _, seat := range r.Seats {
		change, isNamed := t.Changes[seat.ID]
		if !isNamed && t.Shown != nil && !slices.Contains(t.Shown, seat.ID) { // The member has joined since.
			continue
		}
		if !isNamed {
			change = Change{Answer: t.Rest, ByAll: t.Rest == Present}
		}

		isMissing := !seat.Answer.isThere() || seat.Skipping()
		if change.Answer != Unknown && change.appliesTo(seat) {
			isMissing = !change.Answer.isThere()
			seat.give(&roll, change.Answer)
		}
		if isMissing {
			roll.Call.Missing = append(roll.Call.Missing, seat.ID)
		}
		seated = append(seated, seat.ID)
	}

	roll.Call.Missing = attendance.Union(roll.Call.Missing, attendance.Minus(r.missing, seated))
	slices.Sort(roll.Withdrawn)
	return roll, nil
}

// checkMembers returns a problem if the teacher has answered for a person who has no seat.
func (t Answers) checkMembers(r RollCall) error {
	for user, c := range t.Changes {
		if !c.ByAll && !slices.ContainsFunc(r.Seats, func(s Seat) bool { return s.ID == user }) {
			return problem.InvalidField("marks", invalid.BadItem)
		}
	}
	return nil
}

// give adds to a roll the least that gives the member the letter of an answer. It takes a mistake back before it enters
// anything, and prefers a note to a correction. So a pupil who is unticked again at 07:20 has no corrected letter, and
// becomes late with a check-in at 07:30, or sick with a note on the next day.
func (s Seat) give(roll *attendance.PutRoll, answer Answer) {
	want, hasLetter := attendance.ParseCode(string(answer))
	letter := attendance.RollLetter{UserID: s.ID}
	if !hasLetter || s.gets(want, *roll, letter) {
		return
	}

	for _, f := range s.Notes {
		if s.isMistake(f, want, roll.Call) {
			roll.Withdrawn = append(roll.Withdrawn, f.ID)
		}
	}
	if s.gets(want, *roll, letter) {
		return
	}

	letter.Clears = s.HasCorrectedLetter
	if (answer == Sick || answer == Excused) && !s.gets(want, *roll, letter) {
		letter.Note = want
	}
	if !s.gets(want, *roll, letter) {
		letter = attendance.RollLetter{UserID: s.ID, Corrected: want}
	}
	roll.Letters = append(roll.Letters, letter)
}

// isMistake reports whether a note is one that a roll call or a button has entered for this session, with another
// letter. Any other note says more than the roll call does, and stays. So does a note for the whole day once the second
// session has begun: it may be right for that one.
func (s Seat) isMistake(f attendance.Fact, want attendance.Code, call attendance.RollCall) bool {
	n, _ := f.Content.(attendance.Note)
	sessions := s.person.Facts.Sessions(call.Day)
	if n.Session == 0 && len(sessions) > 1 && s.person.now >= s.person.Facts.Zone.At(call.Day, sessions[1].Start) {
		return false
	}
	isPlain := n.Batch == 0 && n.Entered() == call.Note(s.ID, n.Code)
	return isPlain && n.Code != want && (n.Code == attendance.Sick || n.Code == attendance.Excused)
}

// gets reports whether the member has a letter once a roll is stored with the facts of l.
func (s Seat) gets(want attendance.Code, roll attendance.PutRoll, l attendance.RollLetter) bool {
	f := s.person.Facts
	f.Entered = slices.DeleteFunc(slices.Clone(f.Entered), func(x attendance.Fact) bool {
		return x.Kind() == attendance.NoteFact && slices.Contains(roll.Withdrawn, x.ID)
	})
	for i, content := range roll.Facts(l, roll.Seq) {
		f.Entered = append(f.Entered, attendance.Fact{Seq: roll.Seq + uint64(i) + 1, Content: content})
	}

	day, number := s.Session.Day, s.Session.Number
	switch got := attendance.Judge(f, day, s.person.now).Marks[number-1].Code; got {
	case attendance.NotYet, attendance.NoSchool: // The latter is a pupil in clubs alone.
		return want == attendance.Absent
	case attendance.Late:
		return want == got || (want == attendance.Present && f.Standing(day, number).Code == 0)
	default:
		return want == got
	}
}

// ParseAnswer returns the answer with a name, if a teacher can give it.
func ParseAnswer(name string) (Answer, bool) {
	a := Answer(name)
	return a, slices.Contains([]Answer{Present, Late, Sick, Excused, Absent, Away}, a)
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
	if (!ok || answer == Away) && !in.IsWrong("code") {
		in.Wrong("code", invalid.Choice, "present, late, sick, excused, absent")
	}
	t.Changes[user] = Change{Answer: answer}
	return in.Done()
}
