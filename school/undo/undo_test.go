package undo_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/bulk"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/undo"
)

// The people and classes of a school from setUp.
const (
	admin = iota + 1
	teacher
	colleague
	ani
	budi
	citra

	classA, classB = 1, 2
)

const monday = schooltest.Monday

type school struct{ *schooltest.School }

// setUp prepares a school on Monday at 09:00. Ani and Budi are in the teacher's class, and Citra in her colleague's.
func setUp(base *schooltest.School) school {
	s := school{base}
	s.AddSchedule(0, facts.UsualWeek())
	s.AddUser("Ratna", attendance.Admin)
	s.AddUser("Agus", attendance.Teacher)
	s.AddUser("Sri", attendance.Teacher)
	for _, name := range []string{"Ani", "Budi", "Citra"} {
		s.AddUser(name, attendance.Student)
	}
	s.AddGroup("7A", attendance.Class, []uint64{ani, budi}, teacher)
	s.AddGroup("7B", attendance.Class, []uint64{citra}, colleague)
	s.At(monday, "09:00")
	return s
}

func by(user uint64) attendance.Principal {
	return attendance.Principal{Kind: attendance.UserPrincipal, ID: user}
}

// callRoll saves Monday's roll call of 7A, at which Ani is absent and Budi is sick.
func (s school) callRoll() attendance.Fact {
	s.T.Helper()
	call, err := register.TakeRollCall(s.T.Context(), s.Caller(teacher), "roll", register.Answers{
		GroupID: classA, Day: monday, Session: 1,
		Changes: map[uint64]register.Change{ani: {Answer: register.Absent}, budi: {Answer: register.Sick}},
	})
	s.Must(err)
	return call
}

func (s school) read(user, seq uint64) (undo.Plan, error) {
	return undo.Prepare(s.T.Context(), s.Caller(user), undo.Ref{Seq: seq})
}

func (s school) run(user, seq uint64, reason string) error {
	_, err := s.carryOut(user, seq, reason)
	return err
}

func (s school) carryOut(user, seq uint64, reason string) (undo.Plan, error) {
	return undo.Run(s.T.Context(), s.Caller(user), fmt.Sprint("undo-", seq), undo.Request{Seq: seq, Reason: reason})
}

func (s school) isOffered(user, seq uint64) bool {
	s.T.Helper()
	is, err := schooltest.Read(s.School, user, func(tx *access.Scope) (bool, error) {
		return undo.Offered(tx, undo.Ref{Seq: seq})
	})
	s.Must(err)
	return is
}

// closeNovember closes the month of Monday for both classes.
func (s school) closeNovember() {
	s.T.Helper()
	s.At(monday+9, "06:00")
	_, err := recap.Close(s.T.Context(), s.Caller(admin), recap.Selection{Days: monday.Month(), View: recap.Days}, "")
	s.Must(err)
}

// revisions returns the revisions of a class's November.
func (s school) revisions(class uint64) []attendance.Closing {
	s.T.Helper()
	sheet := s.november(class)
	if sheet.HasChanged() {
		s.T.Errorf("the report of class %d differs from its last revision", class)
	}
	return sheet.Revisions
}

// newestReason returns the reason that the history shows for the last revision of 7A's November.
func (s school) newestReason() string {
	s.T.Helper()
	sheet := s.november(classA)
	history, err := schooltest.Read(s.School, admin, sheet.ReadHistory)
	s.Must(err)
	return history[len(history)-1].Why
}

func (s school) november(class uint64) recap.Sheet {
	s.T.Helper()
	sheets, err := schooltest.Read(s.School, admin, func(tx *access.Scope) ([]recap.Sheet, error) {
		return recap.Read(s.T.Context(), tx, recap.Selection{GroupID: class, Days: monday.Month(), View: recap.Days})
	})
	s.Must(err)
	return sheets[0]
}

func TestUndoIsOfferedToThoseWhoMayMakeTheEntry(t *testing.T) {
	s := setUp(schooltest.New(t))
	days := attendance.Dates{First: monday, Last: monday}
	leave := attendance.Note{Dates: days, Code: attendance.OnDuty, State: attendance.Approved}
	correction := attendance.Correction{UserID: ani, Day: monday, Session: 1, Code: attendance.Late, Reason: "bus"}
	own := attendance.Correction{UserID: teacher, Day: monday, Session: 1, Code: attendance.Late, Reason: "bus"}
	batch := attendance.PutBatch{Note: leave, Users: []uint64{ani, citra}}
	twin := s.AddUser("Ani", attendance.Student)

	for _, c := range []struct {
		name string
		seq  uint64
		want []uint64
	}{
		{"roll call", s.callRoll().Seq, []uint64{admin, teacher}},
		{"correction", s.DoAs(by(admin), attendance.PutFact{Content: correction}).Seq, []uint64{admin, teacher}},
		{"correction about the teacher", s.DoAs(by(admin), attendance.PutFact{Content: own}).Seq, []uint64{admin}},
		{
			"arrival by hand", s.DoAs(by(admin), attendance.CheckIn{UserID: citra, Kind: attendance.In}).Seq,
			[]uint64{admin, colleague},
		},
		{"own check-in", s.DoAs(by(ani), attendance.CheckIn{UserID: ani, Kind: attendance.In}).Seq, nil},
		{"leave for two classes", s.DoAs(by(admin), batch).Seq, []uint64{admin}},
		{"removal", s.DoAs(by(admin), attendance.RemoveUser{UserID: twin}).Seq, []uint64{admin}},
		{"no event", 1 << 40, nil},
	} {
		for _, user := range []uint64{admin, teacher, colleague, ani} {
			want := slices.Contains(c.want, user)
			if got := s.isOffered(user, c.seq); got != want {
				t.Errorf("%s: offered to user %d is %t, want %t", c.name, user, got, want)
			}
			if !want && s.run(user, c.seq, "") == nil {
				t.Errorf("%s: user %d has undone it", c.name, user)
			}
		}
	}
}

func TestFrontDeskUndoesOnlyToday(t *testing.T) {
	s := setUp(schooltest.New(t))
	s.Put(attendance.Duty{
		UserID: colleague, Post: attendance.FrontDeskDuty, Dates: attendance.Dates{First: monday, Last: monday + 1},
	})
	call := s.callRoll()
	if !s.isOffered(colleague, call.Seq) {
		t.Error("the front desk cannot undo today's roll call")
	}
	s.At(monday+1, "09:00")
	if _, err := s.read(colleague, call.Seq); !problem.IsCode(err, problem.CodeForbidden) {
		t.Errorf("the front desk previews yesterday's roll call: %v", err)
	}
}

func TestPlanNamesNoPersonWhomTheCallerMayNotSee(t *testing.T) {
	s := setUp(schooltest.New(t))
	leave := attendance.Note{
		Dates: attendance.Dates{First: monday, Last: monday}, Code: attendance.OnDuty, State: attendance.Approved,
	}
	s.Do(attendance.Join{GroupID: classB, Users: []uint64{ani}, DayRange: monday.Onwards()})
	batch := s.DoAs(by(admin), attendance.PutBatch{Note: leave, Users: []uint64{ani, budi}})
	leave.UserID, leave.Code = ani, attendance.Sick
	s.DoAs(by(admin), attendance.PutFact{ID: 1, Seq: batch.Seq - 1, Content: leave})

	for user, named := range map[uint64]uint64{admin: ani, teacher: 0} {
		p, err := s.read(user, batch.Seq)
		s.Must(err)
		want := []undo.Change{
			{What: undo.Note, UserID: named, Stays: true}, {What: undo.Note, UserID: budi, Deletes: true},
		}
		if !slices.Equal(p.Changes, want) || p.IsSmall() {
			t.Errorf("user %d gets the changes %+v, want %+v after a confirmation", user, p.Changes, want)
		}
	}
}

func TestUndoInAClosedMonthNeedsAnAdministratorAndAReason(t *testing.T) {
	s := setUp(schooltest.New(t))
	s.At(monday+7, "09:00")
	seq := s.DoAs(by(teacher), attendance.PutFact{Content: attendance.Correction{
		UserID: ani, Day: monday + 7, Session: 1, Code: attendance.Present, Reason: "seen",
	}}).Seq
	s.closeNovember()

	if err := s.run(teacher, seq, "wrong pupil"); !problem.IsCode(err, problem.CodeMonthClosed) {
		t.Errorf("a teacher: %v, want month_closed", err)
	}
	if err := s.run(admin, seq, ""); !problem.IsCode(err, problem.CodeInvalidBody) {
		t.Errorf("without a reason: %v, want invalid_body", err)
	}
	if s.isOffered(teacher, seq) || !s.isOffered(admin, seq) {
		t.Error("the undo must be offered to the administrator alone")
	}
	s.Must(s.run(admin, seq, "wrong pupil"))
	if a, b := s.revisions(classA), s.revisions(classB); len(a) != 2 || s.newestReason() != "wrong pupil" || len(b) != 1 {
		t.Errorf("got %d and %d revisions, want 2 with the reason, and 1", len(a), len(b))
	}
}

func TestUndoOfASaveInAClosedMonthSignsTheEarlierCodes(t *testing.T) {
	s := setUp(schooltest.New(t))
	s.callRoll()
	s.At(monday, "09:10")
	edit, err := register.TakeRollCall(t.Context(), s.Caller(teacher), "edit", register.Answers{
		GroupID: classA, Day: monday, Session: 1, Changes: map[uint64]register.Change{ani: {Answer: register.Present}},
	})
	s.Must(err)
	s.closeNovember()

	request := undo.Request{Ref: undo.Press(edit.Seq), Reason: "wrong pupil"}
	_, err = undo.Run(t.Context(), s.Caller(admin), "k", request)
	s.Must(err)

	if n := len(s.revisions(classA)); n != 2 {
		t.Errorf("got %d revisions, want 2", n)
	}
	for user, want := range map[uint64]attendance.Code{ani: attendance.Absent, budi: attendance.Sick} {
		p, err := schooltest.Read(s.School, admin, func(tx *access.Scope) (register.Person, error) {
			tx.MarkChecked()
			return register.ReadPerson(tx, user, monday.Only())
		})
		s.Must(err)
		if got := p.Result(monday).Marks[0].Code; got != want {
			t.Errorf("user %d is %s, want %s", user, got, want)
		}
	}
}

func TestRetryStoresTheMissingRevision(t *testing.T) {
	schooltest.EachFault(t, func(base *schooltest.School, inject func(func())) {
		s := setUp(base)
		call := s.callRoll()
		s.closeNovember()

		c, request := s.Caller(admin), undo.Request{Seq: call.Seq, Reason: "wrong day"}
		var err error
		inject(func() { _, err = undo.Run(s.T.Context(), c, "key", request) })
		if err != nil {
			_, err = undo.Run(s.T.Context(), s.Caller(admin), "key", request)
			s.Must(err)
		}

		all := s.revisions(classA)
		if len(all) != 2 {
			s.T.Fatalf("got %d revisions, want 2", len(all))
		}
		for _, line := range all[1].Lines { // The signed A of Ani has lost its evidence, too.
			if code := line.Days[monday-all[1].Month][0]; code != attendance.Unknown {
				s.T.Errorf("user %d has %s on Monday, want unknown", line.UserID, code)
			}
		}
	})
}

// The first step reverts only pupils of the closed month, and the second only people without a class.
func TestResumedUndoKeepsTheReasonOfItsEarlierSteps(t *testing.T) {
	schooltest.EachFault(t, func(base *schooltest.School, inject func(func())) {
		s := setUp(base)
		c := s.Caller(admin)
		c.IsSelf(admin)
		c.BeginAct(attendance.ImportAct, "job")
		var newest uint64
		for i := range 60 {
			put := attendance.PutUser{Name: fmt.Sprint("Siswa ", i), Role: attendance.Student, Active: new(true)}
			created, err := c.Step(s.T.Context(), put)
			s.Must(err)
			newest = created.Outcome.ID
		}
		join := attendance.Join{GroupID: classA, Users: []uint64{newest}, DayRange: monday.Onwards()}
		joined, err := c.Step(s.T.Context(), join)
		s.Must(err)
		s.closeNovember()

		request := undo.Request{Seq: joined.Outcome.Seq, Reason: "wrong list"}
		c = s.Caller(admin)
		inject(func() { _, _ = undo.Run(s.T.Context(), c, "first", request) }) // The retry must finish the undo.
		rest, err := s.read(admin, request.Seq)
		s.Must(err)
		if len(rest.Closed) == 0 {
			request.Reason = "" // The page asks for none.
		}
		s.Must(s.run(admin, request.Seq, request.Reason))

		if all := s.revisions(classA); len(all) != 2 || s.newestReason() != "wrong list" {
			s.T.Errorf("got %d revisions, want 2 with the reason", len(all))
		}
	})
}

func TestUndoWaitsUntilOtherChangesOfAClosedMonthAreSigned(t *testing.T) {
	s := setUp(schooltest.New(t))
	late := attendance.Correction{UserID: ani, Day: monday, Session: 1, Code: attendance.Late, Reason: "bus"}
	seq := s.DoAs(by(admin), attendance.PutFact{Content: late}).Seq
	s.closeNovember()
	late.UserID = budi
	s.Put(late)

	before := s.Entries()
	err := s.run(admin, seq, "wrong pupil")
	if !problem.IsCode(err, problem.CodeMonthChanged) || s.Entries() != before {
		t.Fatalf("got %v and %d log entries, want month_changed and none", err, s.Entries()-before)
	}
	month := recap.Selection{GroupID: classA, Days: monday.Month(), View: recap.Days}
	_, err = recap.Close(t.Context(), s.Caller(admin), month, "Budi was late")
	s.Must(err)
	s.Must(s.run(admin, seq, "wrong pupil"))
	if all := s.revisions(classA); len(all) != 3 || s.newestReason() != "wrong pupil" {
		t.Errorf("got %d revisions, want 3 with the reason", len(all))
	}
}

// Budi's change arrives between the undo and its revision.
func TestUndoRevisesItsOwnPeopleIfAnotherChangeArrives(t *testing.T) {
	s := setUp(schooltest.New(t))
	late := attendance.Correction{UserID: ani, Day: monday, Session: 1, Code: attendance.Late, Reason: "bus"}
	seq := s.DoAs(by(admin), attendance.PutFact{Content: late}).Seq
	s.closeNovember()
	s.DoAs(by(admin), attendance.Undo{Seq: seq, Reason: "wrong pupil"})
	late.UserID = budi
	s.Put(late)

	for range 2 {
		s.Must(s.run(admin, seq, "wrong pupil"))
	}
	sheet := s.november(classA)
	if !sheet.HasChanged() {
		t.Error("the report equals its last revision, want a draft with Budi's correction")
	}
	all := sheet.Revisions
	if len(all) != 2 {
		t.Fatalf("got %d revisions, want 2", len(all))
	}
	for _, line := range all[1].Lines {
		if code := line.Days[monday-all[1].Month][0]; code == attendance.Late {
			t.Errorf("revision 2 has user %d as late", line.UserID)
		}
	}
}

func TestUndoneMoveRevisesBothClasses(t *testing.T) {
	s := setUp(schooltest.New(t))
	c := s.Caller(admin)
	c.IsSelf(admin)
	c.BeginAct(attendance.ImportAct, "job")
	move := attendance.Join{GroupID: classB, Users: []uint64{ani}, DayRange: monday.Onwards()}
	moved, err := c.Step(t.Context(), move)
	s.Must(err)
	s.closeNovember()

	p, err := s.read(admin, moved.Outcome.Seq)
	s.Must(err)
	if want := []undo.Change{{What: undo.Class, UserID: ani, GroupID: classA}}; !slices.Equal(p.Changes, want) {
		t.Errorf("got the changes %+v, want %+v", p.Changes, want)
	}
	s.Must(s.run(admin, p.ID, "last year's list"))
	if a, b := s.revisions(classA), s.revisions(classB); len(a) != 2 || len(b) != 2 {
		t.Errorf("got %d and %d revisions, want 2 each", len(a), len(b))
	}
}

func TestInterruptedJobFinishesTheUndo(t *testing.T) {
	const pupils = 60 // more than one step
	schooltest.EachFault(t, func(base *schooltest.School, inject func(func())) {
		s := setUp(base)
		c := s.Caller(admin)
		c.IsSelf(admin)
		c.BeginAct(attendance.ImportAct, "job")
		for i := range pupils {
			put := attendance.PutUser{Name: fmt.Sprint("Siswa ", i), Role: attendance.Student, Active: new(true)}
			_, err := c.Step(s.T.Context(), put)
			s.Must(err)
		}
		request := undo.Request{Seq: s.Meta().Seq}
		p, err := s.read(admin, request.Seq)
		s.Must(err)
		file, err := json.Marshal(bulk.UndoTask("key", request, p))
		s.Must(err)

		run := func(owner *access.Caller) error {
			_, err := bulk.Run(s.T.Context(), owner, s.Cluster.Rand, jobs.Task{File: file})
			return err
		}
		owner := s.Caller(admin)
		inject(func() { err = run(owner) })
		if err != nil {
			s.Must(run(s.Caller(admin)))
		}

		for _, id := range p.Users() {
			u, err := schooltest.Read(s.School, admin, func(tx *access.Scope) (attendance.User, error) {
				return unchecked.Tx(tx).User(id)
			})
			if err != nil || !u.Removed {
				s.T.Fatalf("user %d is not removed: %v", id, err)
			}
		}
		if p.Reverted() != pupils || s.isOffered(admin, request.Seq) {
			s.T.Errorf("the plan had %d changes, want %d, and an undone act", p.Reverted(), pupils)
		}
	})
}

func TestUndoThatRestoresACardRevisesTheMonthOfItsScans(t *testing.T) {
	s := setUp(schooltest.New(t))
	card := func(number string) []attendance.Identifier {
		return []attendance.Identifier{{Kind: attendance.Card, Value: number}}
	}
	s.Do(attendance.PutUser{UserID: ani, Identifiers: card("0563537489")})
	c := s.Caller(admin)
	c.IsSelf(admin)
	c.BeginAct(attendance.ImportAct, "job")
	replaced, err := c.Step(t.Context(), attendance.PutUser{UserID: ani, Identifiers: card("0563537555")})
	s.Must(err)

	gate := s.Do(attendance.PutToken{Name: "gate", Hash: slices.Repeat([]byte{1}, 32)}).ID
	s.At(monday+1, "06:50")
	scan := attendance.CheckIn{Badge: card("0563537489")[0], Kind: attendance.In}
	s.DoAs(attendance.Principal{Kind: attendance.DevicePrincipal, ID: gate}, scan)
	s.closeNovember()

	if err := s.run(admin, replaced.Outcome.Seq, ""); !problem.IsCode(err, problem.CodeInvalidBody) {
		t.Fatalf("without a reason: %v, want invalid_body", err)
	}
	s.Must(s.run(admin, replaced.Outcome.Seq, "wrong card"))
	if all := s.revisions(classA); len(all) != 2 {
		t.Errorf("got %d revisions, want 2", len(all))
	}
}

func TestUndoOfACheckInBelongsToTheMonthOfItsSession(t *testing.T) {
	const lastOfNovember = monday + 7
	s := setUp(schooltest.New(t))
	s.At(lastOfNovember, "06:50")
	s.CheckIn(attendance.In, ani)
	s.At(lastOfNovember+1, "01:00")
	departure := s.DoAs(by(teacher), attendance.CheckIn{UserID: ani, Kind: attendance.Out}).Seq
	s.At(lastOfNovember+1, "06:50")
	arrival := s.DoAs(by(teacher), attendance.CheckIn{UserID: budi, Kind: attendance.In}).Seq
	s.closeNovember()

	if err := s.run(teacher, departure, ""); !problem.IsCode(err, problem.CodeMonthClosed) {
		t.Errorf("the departure after midnight: %v, want month_closed", err)
	}
	s.Must(s.run(teacher, arrival, ""))
}

func TestStepOfAnUndoIncludesTheCheckInsThatItDecidesAgain(t *testing.T) {
	s := setUp(schooltest.New(t))
	c := s.Caller(admin)
	c.IsSelf(admin)
	c.BeginAct(attendance.DepartureAct, "leave")
	left, err := c.Step(t.Context(), attendance.DeactivateUser{UserID: ani})
	s.Must(err)
	s.At(monday+1, "06:50")
	if s.Try(attendance.CheckIn{UserID: ani, Kind: attendance.In}) {
		t.Fatal("a deactivated pupil has checked in")
	}

	before := s.Meta()
	s.Must(s.run(admin, left.Outcome.Seq, ""))
	decision, err := schooltest.Read(s.School, admin, func(tx *access.Scope) (attendance.Event, error) {
		return unchecked.Tx(tx).Event(tx.Meta().Seq)
	})
	s.Must(err)
	step, _ := decision.Detail.(attendance.UndoStep)
	if added := s.Meta().Records - before.Records; step.First != before.Seq+1 || added != 1 {
		t.Errorf("the step begins at %d and adds %d records, want %d and 1", step.First, added, before.Seq+1)
	}
}
