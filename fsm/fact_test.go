package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func sickOn(user uint64, day attendance.Day, state attendance.NoteState) attendance.PutFact {
	dates := attendance.Dates{First: day, Last: day}
	return attendance.PutFact{Content: attendance.Note{UserID: user, Dates: dates, Code: attendance.Sick, State: state, Text: "tifus"}}
}

// everyDay returns a schedule with one session on each day.
func everyDay(since attendance.Day, start attendance.Minute) attendance.Schedule {
	week := slices.Repeat([][]attendance.Hours{{attendance.NewHours(start, 14*60)}}, 7)
	return attendance.Schedule{Name: "daily", Versions: []attendance.Version{{Since: since, Week: attendance.Week(week)}}}
}

// newClass returns a client whose pupils 1 and 2 have school from 07:00 on each day, and the present day.
func newClass(t *testing.T) (*client, attendance.Day) {
	c := newPupils(t, attendance.Level)
	day := c.tap(3).Day
	c.done(attendance.PutGroup{Name: "X", Kind: attendance.Class, AddMembers: []uint64{1, 2}})
	schedule := c.done(attendance.PutFact{Content: everyDay(day, 7*60)})
	c.done(attendance.PutFact{Content: attendance.Assignment{ScheduleID: schedule, DayRange: day.Onwards()}})
	return c, day
}

// marks returns those of pupil 2.
func (c *client) marks(day attendance.Day) (marks []attendance.Mark) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		register, err := r.Register(day.Only())
		if err != nil {
			c.t.Fatal(err)
		}
		_, facts, err := register.Read(2)
		if err != nil {
			c.t.Fatal(err)
		}
		marks = attendance.Evaluate(facts, day, c.now).Marks
	})
	return marks
}

func (c *client) factsAbout(subject uint64) (all []attendance.Fact) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		var err error
		if all, err = r.FactsAbout(subject, attendance.Always()); err != nil {
			c.t.Fatal(err)
		}
	})
	return all
}

func TestFiveFactsInAll120OrdersHaveOneResult(t *testing.T) {
	c, day := newClass(t)
	zone := attendance.DefaultParams().Zone
	for order := range 120 {
		day++
		c.now = zone.At(day, 15*60)
		hours := []attendance.Hours{attendance.NewHours(7*60+5, 12*60)}
		facts := c.factsAbout(0)
		schedule := facts[slices.IndexFunc(facts, func(f attendance.Fact) bool { return f.Kind() == attendance.ScheduleFact })]
		left := []attendance.Body{
			attendance.CheckIn{UserID: 2, Kind: attendance.In, WallClock: true, ReceivedAt: zone.At(day, 7*60+25)},
			attendance.PutFact{Content: attendance.Note{
				UserID: 2, Dates: attendance.Dates{First: day, Last: day}, Code: attendance.Sick,
				State: attendance.Approved, Until: attendance.Bound{Set: true, At: 7*60 + 10},
			}},
			attendance.PutFact{ID: schedule.ID, Seq: schedule.Seq, Content: everyDay(day, 7*60+30)},
			attendance.PutFact{Content: attendance.Correction{
				UserID: 2, Day: day, Session: 1, Out: attendance.Override{Set: true, At: 11 * 60}, Reason: "x",
			}},
			attendance.PutFact{Content: attendance.SpecialDay{Name: "x", Dates: attendance.Dates{First: day, Last: day}, Sessions: hours}},
		}
		var bodies []attendance.Body
		for n := order; len(left) > 0; {
			i := n % len(left)
			n /= len(left)
			bodies = append(bodies, left[i])
			left = slices.Delete(left, i, i+1)
		}
		c.do(bodies...)
		want := attendance.Mark{
			Code: attendance.Late, Late: 15, Leave: 5, LeftEarly: 60,
			ArrivedAt: zone.At(day, 7*60+25), LeftAt: zone.At(day, 11*60),
			Flags: attendance.LeftEarly | attendance.Corrected | attendance.OnLeave,
		}
		if got := c.marks(day); !slices.Equal(got, []attendance.Mark{want}) {
			t.Fatalf("order %d: %+v", order, got)
		}
	}
}

func TestUsersCannotDecideAboutThemselves(t *testing.T) {
	c, day := newClass(t)
	c.refused(sickOn(1, day, attendance.Approved), attendance.OwnCase)
	byOther := command(sickOn(1, day, attendance.Refused))
	byOther.Principal.ID = 2
	out := c.send(byOther)
	again := sickOn(1, day, attendance.Requested)
	again.ID, again.Seq = out.ID, out.Seq
	c.refused(again, attendance.OwnCase)
	c.refused(attendance.DeleteFact{Kind: attendance.NoteFact, ID: out.ID, Seq: out.Seq}, attendance.OwnCase)
}

func TestChangeNeedsTheLatestVersionOfAFact(t *testing.T) {
	c, day := newClass(t)
	first := c.do(sickOn(2, day, attendance.Requested))[0]
	change := sickOn(2, day+1, attendance.Approved)
	change.ID, change.Seq = first.ID, first.Seq
	c.done(change)
	c.refused(change, attendance.FactChanged)
	c.refused(attendance.DeleteFact{Kind: attendance.NoteFact, ID: first.ID, Seq: first.Seq}, attendance.FactChanged)
	if all := c.factsAbout(2); len(all) != 1 || all[0].Content != change.Content {
		t.Errorf("facts: %+v", all)
	}
}

func TestRequestsAndClaimsOfOneUserAreBounded(t *testing.T) {
	c, day := newClass(t)
	claim := attendance.CheckIn{UserID: 1, Kind: attendance.In, Offline: true, ClientTime: c.now}
	for limit, b := range map[int]attendance.Body{
		attendance.MaxRequests: sickOn(1, day, attendance.Requested), attendance.MaxClaims: claim,
	} {
		out := c.do(slices.Repeat([]attendance.Body{b}, limit+1)...)
		if first := slices.IndexFunc(out, func(o attendance.Outcome) bool { return o.Reason == attendance.TooMany }); first != limit {
			t.Errorf("%s: %d are admitted", b.Op(), first)
		}
	}
}

func TestErasureRemovesTheTextsOfFactsAndKeepsAttendanceCodes(t *testing.T) {
	c, day := newClass(t)
	c.done(sickOn(2, day+1, attendance.Approved))
	c.done(attendance.PutFact{Content: attendance.Correction{UserID: 2, Day: day, Session: 1, Reason: "tifus", Text: "tifus"}})
	c.now += 2 * attendance.DayMillis
	c.erase(2)
	if all := fmt.Sprint(c.factsAbout(2)); eventsContain(c, "tifus") || strings.Contains(all, "tifus") {
		t.Errorf("a text is left in the events or in %s", all)
	}
	if got := c.marks(day + 1); len(got) != 1 || got[0].Code != attendance.Sick {
		t.Errorf("marks: %+v", got)
	}
	c.refused(sickOn(2, day, attendance.Approved), attendance.ErasedUser)
	c.wantValidBackup()
}

func TestDeletedSchoolYearsHaveNeitherFactsNorAttendanceCodes(t *testing.T) {
	c, day := newClass(t)
	c.keepYears(3)
	first := attendance.DefaultParams().FirstKeptDay(day + 4*366)
	c.do(sickOn(2, first-1, attendance.Approved), sickOn(2, first, attendance.Approved),
		attendance.CheckIn{UserID: 2, Kind: attendance.Out, Offline: true, ClientTime: c.now})
	c.pruneAfter(4 * year)
	c.pruneAfter(noticeDays * attendance.DayMillis)
	c.pruneAfter(attendance.DefaultParams().KeyRetention)
	before, kept := c.marks(first-1), c.marks(first)
	if len(before) != 0 || len(kept) != 1 || kept[0].Code != attendance.Sick || len(c.factsAbout(2)) != 1 {
		t.Errorf("last deleted day %+v, first kept day %+v, facts %+v", before, kept, c.factsAbout(2))
	}
}

func TestRollCallReplacesTheEarlierOneOfItsSession(t *testing.T) {
	c, day := newClass(t)
	day++
	zone := attendance.DefaultParams().Zone
	c.now = zone.At(day, 6*60+55)
	c.do(attendance.CheckIn{UserID: 2, Kind: attendance.In})
	call := func(at attendance.Minute, session uint8, missing ...uint64) uint64 {
		c.now = zone.At(day, at)
		return c.done(attendance.PutFact{Content: attendance.RollCall{GroupID: 1, Day: day, Session: session, Missing: missing}})
	}
	first := call(7*60+20, 1, 2)
	if other := call(7*60+25, 2); other == first {
		t.Error("the roll call of another session has the same id")
	}
	if m := c.marks(day)[0]; m.Flags != attendance.NotInClass || m.NotInClassAt != c.now-5*60_000 {
		t.Errorf("after the first roll call: %+v", m)
	}
	if again := call(9*60, 1, 1); again != first || c.marks(day)[0].Flags != 0 {
		t.Errorf("after roll call %d in place of %d: %+v", again, first, c.marks(day))
	}
	if site := c.factsAbout(0); len(site) != 2 {
		t.Errorf("facts of the site: %+v", site)
	}
	c.wantValidBackup()
}

func TestRevisionsOfAMonthAreNumberedWithoutGaps(t *testing.T) {
	c, day := newClass(t)
	closing := func(group uint64, month attendance.DayRange, revision uint32, user uint64) attendance.Reason {
		lines := []attendance.Line{{UserID: user, Days: make([]attendance.DayCodes, month.Len())}}
		x := attendance.Closing{GroupID: group, Month: month.Since, Revision: revision, Name: "X", Lines: lines}
		return c.do(attendance.PutFact{Content: x})[0].Reason
	}
	month := day.Month()
	got := []attendance.Reason{
		closing(1, month, 2, 1), closing(1, month.Until.Month(), 1, 1), closing(1, month, 1, 1), closing(1, month, 1, 2),
		closing(2, month, 1, 1), closing(1, month, 2, 99), closing(1, month, 2, 2),
	}
	want := []attendance.Reason{attendance.FactChanged, 0, 0, attendance.FactChanged, attendance.UnknownGroup, attendance.UnknownUser, 0}
	if !slices.Equal(got, want) {
		t.Errorf("reasons %v, want %v", got, want)
	}
	view(t, c.Machine, func(r *store.ReadTx) {
		all, err := r.Closings(1, day.Only())
		if err != nil || len(all) != 2 || all[1].Lines[0].UserID != 2 || all[1].At == 0 || len(c.factsAbout(0)) != 2 {
			t.Errorf("revisions %+v, %v", all, err)
		}
	})
	c.wantValidBackup()
}

func TestFactThatNamesAnUnknownGroupIsRefused(t *testing.T) {
	c, day := newClass(t)
	for _, content := range []attendance.Content{
		attendance.Assignment{ScheduleID: 1, GroupID: 9, DayRange: day.Onwards()},
		attendance.SpecialDay{Name: "Libur", Dates: attendance.Dates{First: day, Last: day}, Groups: []uint64{1, 9}},
		attendance.RollCall{GroupID: 9, Day: day, Session: 1},
	} {
		c.refused(attendance.PutFact{Content: content}, attendance.UnknownGroup)
	}
}
