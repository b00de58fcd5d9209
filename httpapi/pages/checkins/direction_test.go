package checkins_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/google/uuid"
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
)

// addAfternoonClass ends the site's day at 12:00, and gives Citra's class the hours from 13:15 to 17:45.
func addAfternoonClass(s world.School) {
	s.T.Helper()
	s.Must(world.AdminID, "PATCH /schedules/1",
		`{`+world.WeekFrom("2026-11-01", `[{"start":"07:00","end":"12:00"}]`)+`}`)
	afternoon := world.WeekFrom("2026-11-01", `[{"start":"13:15","end":"17:45"}]`)
	s.Must(world.AdminID, "POST /schedules", `{"name":"Siang",`+afternoon+`}`)
	s.Must(world.AdminID, "POST /assignments", `{"to":"group","group_id":2,"schedule_id":2,"since":"2026-11-01"}`)
}

// newTwoShifts returns a school with a kiosk and an afternoon class. Each pupil's card is their id.
func newTwoShifts(t *testing.T) world.School {
	s := world.NewSchool(t)
	s.PairKiosk()
	addAfternoonClass(s)
	for _, pupil := range []int{world.AniID, world.BudiID, world.CitraID} {
		s.GiveCard(pupil, fmt.Sprint(pupil))
	}
	return s
}

func TestKioskFollowsTheScheduleOfTheHolder(t *testing.T) {
	t.Parallel()
	s := newTwoShifts(t)
	for _, step := range []struct {
		sent       string
		card       int
		more, want string
	}{
		{"06:55", world.AniID, "", "in in"},
		{"09:00", world.AniID, "", "again in"}, // nothing toggles
		{"12:30", world.AniID, "", "out out"},
		{"12:30", world.CitraID, "", "in in"},
		{"12:31", world.AniID, "", "again out"},
		{"12:40", world.BudiID, world.ReadAt("06:50"), "in in"}, // it has waited offline
		{"14:00", world.CitraID, `,"type":"out"`, "out out"},
		{"17:45", world.CitraID, "", "out out"},
		{"23:30", world.BudiID, "", "out out"},
	} {
		s.SetClock(world.Monday, step.sent)
		if got := s.SendCard(uuid.NewString(), step.card, step.more); got != step.want {
			t.Errorf("%v: %s", step, got)
		}
	}
	if got := s.DayMarks("group_id=1") + ", " + s.DayMarks("group_id=2"); got != "present, present, present" {
		t.Errorf("letters %q", got)
	}

	s.Want(s.Do(world.KioskID, "POST", "/kiosk/cards", `{"card":"3","type":""}`), http.StatusBadRequest, "invalid_body")
	s.Want(s.Send(world.DeviceID, "POST /checkins", `{"card":"3"}`), http.StatusBadRequest, "invalid_body")
	s.Want(s.Send(world.AniID, "POST /checkins", `{}`), http.StatusBadRequest, "invalid_body")
}

func TestNoteAfterAMoveLeavesTheDirectionAlone(t *testing.T) {
	t.Parallel()
	s := newTwoShifts(t)
	world.HoursOn(world.Tuesday, `[{"start":"07:00","end":"12:00"}]`)(s)
	world.GroupHours(2, `[{"start":"13:15","end":"17:45"}]`)(s)
	s.SetClock(world.Tuesday, "06:00")
	s.Must(world.AdminID, "POST /groups/2/join", `{"users":[3],"since":"2026-11-24"}`)
	s.Must(world.AdminID, "POST /notes", `{"user_id":3,"first":"2026-11-24","code":"excused"}`)
	s.SetClock(world.Tuesday, "13:10")
	if got := s.SendCard(uuid.NewString(), world.AniID, ""); got != "in in" {
		t.Errorf("the card at the start of the new hours: %s", got)
	}
}

func TestOwnPageOffersTheDirectionOfTheSchedule(t *testing.T) {
	t.Parallel()
	s := newTwoShifts(t)
	s.CheckInAt("06:55", world.AniID, "in")
	for _, step := range []struct {
		day, clock string
		pupil      int
		want       string
	}{
		{world.Monday, "11:29", world.AniID, "in"}, {world.Monday, "12:30", world.AniID, "out"},
		{world.Monday, "12:30", world.CitraID, "in"},
		{world.Monday, "17:45", world.CitraID, "out"}, {world.Tuesday, "00:30", world.AniID, "out"},
		{world.Tuesday, "05:00", world.AniID, "in"},
	} {
		s.SetClock(step.day, step.clock)
		world.WantParts(t, s.Page(step.pupil, "/"), `data-first="`+step.want+`"`)
	}
}

func TestRetryOfACardGetsTheFirstDirection(t *testing.T) {
	t.Parallel()
	for _, firstType := range []string{"", `,"type":"in"`} {
		s := newTwoShifts(t)
		s.SetClock(world.Monday, "11:29")
		if s.Get(world.KioskID, "/kiosk/state").Doc["by_schedule"] != true {
			t.Error("the state lacks by_schedule, which an open kiosk page of the previous release reads")
		}

		key := uuid.NewString()
		for _, c := range []struct{ clock, more string }{{"11:29", firstType}, {"11:31", ""}, {"11:32", ""}} {
			s.SetClock(world.Monday, c.clock)
			if got := s.SendCard(key, world.AniID, c.more); got != "late in" {
				t.Errorf("first type %q, %s: %s", firstType, c.clock, got)
			}
		}
	}
}

func TestQueuedCardFollowsTheScheduleAtItsDecision(t *testing.T) {
	t.Parallel()
	s := newTwoShifts(t)
	s.SetClock(world.Monday, "12:30")
	s.Queue.Set(func(q *world.FakeQueue) { q.Queues = true })
	key := uuid.NewString()
	queued := func() (c attendance.Command) {
		if got := s.SendCard(key, world.AniID, world.ReadAt("12:30")); got != "stored <nil>" {
			t.Fatalf("queued card: %s", got)
		}
		s.Queue.Set(func(q *world.FakeQueue) {
			for _, e := range q.Entries {
				c = e.Command
			}
		})
		return c
	}
	first := queued()
	s.Must(world.AdminID, "POST /assignments", `{"to":"person","user_id":3,"schedule_id":2,"since":"2026-11-01"}`)
	second := queued() // as at a node that knows the new hours

	s.SetClock(world.Monday, "19:00")
	for i, c := range []attendance.Command{first, second, first} {
		result, err := s.Node.Propose(t.Context(), cluster.Request{Command: c, ReceivedAt: s.Clock.Now()})
		out := result.Outcome
		if err != nil || out.Record == nil || out.Record.Kind != attendance.In || out.Replayed != (i > 0) {
			t.Errorf("attempt %d: %+v, %v", i, out, err)
		}
	}
}

func TestUnknownBadgeFollowsTheScheduleOfItsLaterHolder(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add()
	w.PairKiosk()
	addAfternoonClass(w.School)
	w.Must(world.AdminID, "POST /assignments", `{"to":"person","user_id":3,"schedule_id":2,"since":"2026-11-01"}`)
	w.SetClock(world.Monday, "12:30")
	if got := w.SendCard(uuid.NewString(), 77, ""); got != "unknown <nil>" {
		t.Errorf("unknown card: %s", got)
	}
	w.TouchAt(world.Monday, "12:30", "15")
	w.UploadLines()

	w.SetClock(world.Monday, "18:00")
	w.GiveCard(world.AniID, "77")
	w.SetPIN(world.CitraID, "15")
	if got := w.DayMarks("user_id=3") + ", " + w.DayMarks("user_id=5"); got != "present, present" {
		t.Errorf("letters %q", got)
	}
}
