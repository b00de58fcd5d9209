package browser_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// A class of 32 has no check-ins. One pupil is sick and one is excused, which is the most that two can cost.
func TestRollCallOfAClassTakesSixTapsAndOfAnEarlierDayToo(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	zone, env := zoneAtHalfPastMidnight(t) // The date cannot change during the test.
	s := startDemo(t, harness.DemoOptions{Env: env})
	defer s.Close()
	now := time.Now().In(zone)
	today, yesterday := now.Format(time.DateOnly), now.AddDate(0, 0, -1).Format(time.DateOnly)
	class := s.classWithoutGate(t, yesterday)
	sick, excused := s.students[3].ID, s.students[20].ID

	p := newTab(t, newDevice(t, b, chromium.Phone), s.node(0))
	p.signIn(s.account(t, "admin"))
	for _, day := range []struct{ date, start, first string }{
		{today, fmt.Sprint("/groups/", class), "#all-present"},
		{yesterday, fmt.Sprintf("/groups/%d/roll-call?date=%s", class, yesterday), ".roll [name=all]"},
	} {
		p.open(day.start)
		taps := 0
		tap := func(selector string) {
			taps++
			p.clickWhenLoaded(selector)
		}

		tap(day.first)
		p.await("document.querySelectorAll('.roll .here:checked').length === 32")
		for pupil, reason := range map[uint64]string{sick: "sick", excused: "excused"} {
			tap(fmt.Sprintf("[name='pick.%d']", pupil))
			tap(fmt.Sprintf("[name='why.%d'][value=%s]", pupil, reason))
		}
		tap(".roll .save")
		p.awaitText(".done", "is saved")

		var days struct {
			Items []struct{ Sessions []struct{ Code string } }
		}
		path := fmt.Sprintf("/days?consistency=strong&group_id=%d&date=%s", class, day.date)
		s.call(t, http.MethodGet, path, nil, &days)
		all := fmt.Sprint(days.Items)
		got := fmt.Sprint(strings.Count(all, "present"), strings.Count(all, "sick"), strings.Count(all, "excused"))
		if got != "30 1 1" || taps > 6 {
			t.Errorf("%s: %d taps gave %s present, sick and excused, want 30 1 1 with at most 6", day.date, taps, got)
		}
	}
}

// clickWhenLoaded clicks once the page has its styles. Before that the rows move, and a click could check one of them.
func (p *tab) clickWhenLoaded(selector string) {
	p.t.Helper()
	p.await(fmt.Sprintf(`document.readyState === "complete" && document.querySelector(%q)`, selector))
	p.click(selector)
}

func TestTickingPupilsOneByOneShowsTheReasonsOfTheOthers(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	zone, env := zoneAtHalfPastMidnight(t)
	s := startDemo(t, harness.DemoOptions{Env: env})
	defer s.Close()
	class := s.classWithoutGate(t, time.Now().In(zone).Format(time.DateOnly))

	p := newTab(t, newDevice(t, b, chromium.Phone), s.node(0))
	p.signIn(s.account(t, "admin"))
	p.open(fmt.Sprintf("/groups/%d/roll-call", class))
	const shown = `[...document.querySelectorAll(".reasons")].filter((reasons) => reasons.offsetHeight > 0).length`
	p.await(shown + " === 0")

	tick := fmt.Sprintf("[name='pick.%d']", s.students[3].ID)
	p.clickWhenLoaded(tick)
	p.await(shown + " === 31")
	p.click(tick)
	p.await(shown + " === 32")
}

// classWithoutGate returns the id of a class of 32 that has school on each day since a date, from 00:15 to 06:00.
func (s *demo) classWithoutGate(t *testing.T, since string) uint64 {
	type object = map[string]any
	var class, schedule struct{ ID uint64 }
	var pupils []uint64
	for _, pupil := range s.students[:32] {
		pupils = append(pupils, pupil.ID)
	}
	day := []object{{"start": "00:15", "end": "06:00"}}
	week := [][]object{day, day, day, day, day, day, day}

	s.call(t, http.MethodPost, "/groups", object{"name": "IV A", "kind": "class"}, &class)
	s.call(t, http.MethodPost, fmt.Sprintf("/groups/%d/join", class.ID), object{"users": pupils, "since": since}, nil)
	s.call(t, http.MethodPost, "/schedules", object{"name": "Early", "since": since, "week": week}, &schedule)
	assignment := object{"group_id": class.ID, "schedule_id": schedule.ID, "since": since}
	s.call(t, http.MethodPost, "/assignments", assignment, nil)
	return class.ID
}
