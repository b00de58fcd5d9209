package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/google/uuid"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
)

// addAfternoonClass ends the site's day at 12:00, and gives Citra's class the hours from 13:15 to 17:45.
func (s school) addAfternoonClass() {
	s.t.Helper()
	s.must(adminID, "PATCH /schedules/1", `{`+weekFrom("2026-11-01", `[{"start":"07:00","end":"12:00"}]`)+`}`)
	afternoon := weekFrom("2026-11-01", `[{"start":"13:15","end":"17:45"}]`)
	s.must(adminID, "POST /schedules", `{"name":"Siang",`+afternoon+`}`)
	s.must(adminID, "POST /assignments", `{"to":"group","group_id":2,"schedule_id":2,"since":"2026-11-01"}`)
}

// newTwoShifts returns a school with a kiosk and an afternoon class. Each pupil's card is their id.
func newTwoShifts(t *testing.T) school {
	s := newSchool(t)
	s.pairKiosk()
	s.addAfternoonClass()
	for _, pupil := range []int{aniID, budiID, citraID} {
		s.giveCard(pupil, fmt.Sprint(pupil))
	}
	return s
}

// sendCard sends a card of the kiosk with further fields, and returns the look and the type of the result.
func (s school) sendCard(key string, card int, more string) string {
	s.t.Helper()
	r := s.do(kioskID, "POST", "/kiosk/cards", fmt.Sprintf(`{"card":"%d"%s}`, card, more), "Idempotency-Key", key)
	return fmt.Sprint(r.doc["look"], " ", r.doc["type"])
}

// readAt returns the field of a card that was read at a time of Monday.
func readAt(clock string) string { return fmt.Sprintf(`,"client_time":%q`, local(monday, clock)) }

func TestKioskFollowsTheScheduleOfTheHolder(t *testing.T) {
	t.Parallel()
	s := newTwoShifts(t)
	for _, step := range []struct {
		sent       string
		card       int
		more, want string
	}{
		{"06:55", aniID, "", "in in"},
		{"09:00", aniID, "", "again in"}, // nothing toggles
		{"12:30", aniID, "", "out out"},
		{"12:30", citraID, "", "in in"},
		{"12:31", aniID, "", "again out"},
		{"12:40", budiID, readAt("06:50"), "in in"}, // it has waited offline
		{"14:00", citraID, `,"type":"out"`, "out out"},
		{"17:45", citraID, "", "out out"},
		{"23:30", budiID, "", "out out"},
	} {
		s.setClock(monday, step.sent)
		if got := s.sendCard(uuid.NewString(), step.card, step.more); got != step.want {
			t.Errorf("%v: %s", step, got)
		}
	}
	if got := s.dayMarks("group_id=1") + ", " + s.dayMarks("group_id=2"); got != "present, present, present" {
		t.Errorf("letters %q", got)
	}

	s.want(s.do(kioskID, "POST", "/kiosk/cards", `{"card":"3","type":""}`), http.StatusBadRequest, "invalid_body")
	s.want(s.send(deviceID, "POST /checkins", `{"card":"3"}`), http.StatusBadRequest, "invalid_body")
	s.want(s.send(aniID, "POST /checkins", `{}`), http.StatusBadRequest, "invalid_body")
}

func TestNoteAfterAMoveLeavesTheDirectionAlone(t *testing.T) {
	t.Parallel()
	s := newTwoShifts(t)
	hoursOn(tuesday, `[{"start":"07:00","end":"12:00"}]`)(s)
	groupHours(2, `[{"start":"13:15","end":"17:45"}]`)(s)
	s.setClock(tuesday, "06:00")
	s.must(adminID, "POST /groups/2/join", `{"users":[3],"since":"2026-11-24"}`)
	s.must(adminID, "POST /notes", `{"user_id":3,"first":"2026-11-24","code":"excused"}`)
	s.setClock(tuesday, "13:10")
	if got := s.sendCard(uuid.NewString(), aniID, ""); got != "in in" {
		t.Errorf("the card at the start of the new hours: %s", got)
	}
}

func TestOwnPageOffersTheDirectionOfTheSchedule(t *testing.T) {
	t.Parallel()
	s := newTwoShifts(t)
	s.checkInAt("06:55", aniID, "in")
	for _, step := range []struct {
		day, clock string
		pupil      int
		want       string
	}{
		{monday, "11:29", aniID, "in"}, {monday, "12:30", aniID, "out"}, {monday, "12:30", citraID, "in"},
		{monday, "17:45", citraID, "out"}, {tuesday, "00:30", aniID, "out"}, {tuesday, "05:00", aniID, "in"},
	} {
		s.setClock(step.day, step.clock)
		wantParts(t, s.page(step.pupil, "/"), `data-first="`+step.want+`"`)
	}
}

func TestRetryOfACardGetsTheFirstDirection(t *testing.T) {
	t.Parallel()
	for _, firstType := range []string{"", `,"type":"in"`} {
		s := newTwoShifts(t)
		s.setClock(monday, "11:29")
		if s.get(kioskID, "/kiosk/state").doc["by_schedule"] != true {
			t.Error("the state lacks by_schedule, which an open kiosk page of the previous release reads")
		}

		key := uuid.NewString()
		for _, c := range []struct{ clock, more string }{{"11:29", firstType}, {"11:31", ""}, {"11:32", ""}} {
			s.setClock(monday, c.clock)
			if got := s.sendCard(key, aniID, c.more); got != "late in" {
				t.Errorf("first type %q, %s: %s", firstType, c.clock, got)
			}
		}
	}
}

func TestQueuedCardFollowsTheScheduleAtItsDecision(t *testing.T) {
	t.Parallel()
	s := newTwoShifts(t)
	s.setClock(monday, "12:30")
	s.queue.set(func(q *fakeQueue) { q.queues = true })
	key := uuid.NewString()
	queued := func() (c attendance.Command) {
		if got := s.sendCard(key, aniID, readAt("12:30")); got != "stored <nil>" {
			t.Fatalf("queued card: %s", got)
		}
		s.queue.set(func(q *fakeQueue) {
			for _, e := range q.entries {
				c = e.Command
			}
		})
		return c
	}
	first := queued()
	s.must(adminID, "POST /assignments", `{"to":"person","user_id":3,"schedule_id":2,"since":"2026-11-01"}`)
	second := queued() // as at a node that knows the new hours

	s.setClock(monday, "19:00")
	for i, c := range []attendance.Command{first, second, first} {
		result, err := s.node.Propose(t.Context(), cluster.Request{Command: c, ReceivedAt: s.clock.Now()})
		out := result.Outcome
		if err != nil || out.Record == nil || out.Record.Kind != attendance.In || out.Replayed != (i > 0) {
			t.Errorf("attempt %d: %+v, %v", i, out, err)
		}
	}
}

func TestUnknownBadgeFollowsTheScheduleOfItsLaterHolder(t *testing.T) {
	t.Parallel()
	w := newWall(t).add()
	w.pairKiosk()
	w.addAfternoonClass()
	w.must(adminID, "POST /assignments", `{"to":"person","user_id":3,"schedule_id":2,"since":"2026-11-01"}`)
	w.setClock(monday, "12:30")
	if got := w.sendCard(uuid.NewString(), 77, ""); got != "unknown <nil>" {
		t.Errorf("unknown card: %s", got)
	}
	w.touch(monday, "12:30", "15")
	w.upload()

	w.setClock(monday, "18:00")
	w.giveCard(aniID, "77")
	w.setPIN(citraID, "15")
	if got := w.dayMarks("user_id=3") + ", " + w.dayMarks("user_id=5"); got != "present, present" {
		t.Errorf("letters %q", got)
	}
}
