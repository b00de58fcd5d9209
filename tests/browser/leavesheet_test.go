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

// letterClass is a class that has school on each day. Its first pupils were absent three days ago and yesterday.
type letterClass struct {
	*demo
	id      uint64
	absent  []uint64
	days    []time.Time // the last four days before today
	teacher *tab
}

func newLetterClass(t *testing.T, s *demo, b *chromium.Browser, absentees int) letterClass {
	type object = map[string]any
	c := letterClass{demo: s}
	for ago := 4; ago > 0; ago-- {
		c.days = append(c.days, time.Now().In(zone).AddDate(0, 0, -ago))
	}
	since := c.days[0].Format(time.DateOnly)

	var created struct{ ID uint64 }
	var pupils []uint64
	for i := range 3 * absentees {
		pupil := object{"name": fmt.Sprintf("Surat %c", 'A'+i), "role": "student"}
		s.call(t, http.MethodPost, "/users", pupil, &created)
		pupils = append(pupils, created.ID)
	}
	c.absent = pupils[:absentees]
	s.call(t, http.MethodPost, "/groups", object{"name": "IV S", "kind": "class"}, &created)
	c.id = created.ID

	teacher := s.account(t, "teacher")
	var signedIn struct{ User struct{ ID uint64 } }
	s.call(t, http.MethodPost, "/session", object{"login": teacher.Email, "password": teacher.Password}, &signedIn)
	join := fmt.Sprintf("/groups/%d/join", c.id)
	s.call(t, http.MethodPost, join, object{"users": pupils, "since": since}, nil)
	charge := object{"users": []uint64{signedIn.User.ID}, "as_teachers": true, "since": since}
	s.call(t, http.MethodPost, join, charge, nil)

	day := []object{{"start": "00:15", "end": "06:00"}}
	week := [][]object{day, day, day, day, day, day, day}
	s.call(t, http.MethodPost, "/schedules", object{"name": "Daily", "since": since, "week": week}, &created)
	s.call(t, http.MethodPost, "/assignments", object{"group_id": c.id, "schedule_id": created.ID, "since": since}, nil)

	c.teacher = newTab(t, newDevice(t, b, chromium.Phone), s.node(0))
	c.teacher.signIn(teacher)
	for i, day := range c.days {
		s.call(t, http.MethodPost, "/roll-calls", object{
			"group_id": c.id, "date": day.Format(time.DateOnly), "all_present": true,
			"missing": c.absent[:i%2*absentees],
		}, nil)
	}
	return c
}

// codes returns a pupil's attendance codes on the days of the class.
func (c letterClass) codes(t *testing.T, pupil uint64) string {
	var codes []string
	for _, day := range c.days {
		var page struct {
			Items []struct{ Sessions []struct{ Code string } }
		}
		path := fmt.Sprintf("/days?consistency=strong&user_id=%d&date=%s", pupil, day.Format(time.DateOnly))
		c.call(t, http.MethodGet, path, nil, &page)
		codes = append(codes, page.Items[0].Sessions[0].Code)
	}
	return strings.Join(codes, " ")
}

func TestLateLetterChangesOnlyItsDayOnEveryRoute(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	s := startDemo(t, harness.DemoOptions{Nodes: 1})
	defer s.Close()
	const routes = 4
	c := newLetterClass(t, s, b, 2*routes)
	p, yesterday := c.teacher, c.days[3]

	admin := newTab(t, newDevice(t, b, chromium.Phone), s.node(0))
	admin.signIn(s.account(t, "admin"))
	for i, pupil := range c.absent {
		if i == routes {
			admin.open("/admin/checklist")
			admin.clickWhenLoaded("[name=gate][value=no]")
			admin.await("document.querySelector('[name=gate][value=yes]')")
		}
		route := [routes]string{
			fmt.Sprintf("/recap?group_id=%d&month=%s", c.id, yesterday.Format("2006-01")),
			fmt.Sprintf("/recap?group_id=%d&view=report_card", c.id),
			fmt.Sprint("/groups/", c.id),
			"/pupils?q=Surat",
		}[i%routes]

		p.open(route)
		value[bool](p, fmt.Sprintf(`(document.querySelector('main a[href^="/people/%d/days/"]').click(), true)`, pupil))
		p.clickWhenLoaded("#enter-sick")
		p.clickWhenLoaded(fmt.Sprintf("[for=on-%s]", yesterday.Format(time.DateOnly)))
		// Today stays ticked if it was preselected, so the teacher unticks it.
		value[bool](p, fmt.Sprintf(`(document.querySelector('[name^="on."]:checked:not(#on-%s)')?.click(), true)`,
			yesterday.Format(time.DateOnly)))
		p.awaitText(".leavesheet .main", "Save: sick "+yesterday.Format("2 Jan"))
		p.await("document.querySelector('[data-notice]').hidden")
		p.click(".leavesheet .main")
		p.awaitText(".done", yesterday.Format("Sick · Monday, 2 January 2006"))

		var notes struct {
			Items []struct{ First, Last string }
		}
		s.call(t, http.MethodGet, fmt.Sprint("/notes?consistency=strong&user_id=", pupil), nil, &notes)
		if got := c.codes(t, pupil); got != "present absent present sick" || len(notes.Items) != 1 {
			t.Errorf("from %s: the days are %s, with the notes %v", route, got, notes.Items)
		}
	}

	// Other dates replace the ticked days, and the notice names the tick that the note would overrule.
	p.clickWhenLoaded("#enter-excused")
	p.clickWhenLoaded(fmt.Sprintf("[for=on-%s]", c.days[1].Format(time.DateOnly)))
	p.click("[for=other-dates]")
	// The proposed first day, which is yesterday, follows an earlier last day.
	value[bool](p, fmt.Sprintf(`(last.value = %q, last.dispatchEvent(new Event("input", {bubbles: true})))`,
		c.days[2].Format(time.DateOnly)))
	p.awaitText(".leavesheet .main", "Save: leave "+c.days[2].Format("2 Jan"))
	p.awaitText("[data-notice]", "already marked present, and will become leave")
	p.click(".leavesheet .main")
	p.awaitText(".done", "Excused")
	if got := c.codes(t, c.absent[len(c.absent)-1]); got != "present absent excused sick" {
		t.Errorf("after other dates, the days are %s", got)
	}

	// The sheet refuses a day that has leave, and can then be sent again with another day.
	sendSick := func(day time.Time) {
		const enter = `(first.value = last.value = %q, first.dispatchEvent(new Event("input", {bubbles: true})))`
		value[bool](p, fmt.Sprintf(enter, day.Format(time.DateOnly)))
		p.awaitText(".leavesheet .main", "Save: sick "+day.Format("2 Jan"))
		p.click(".leavesheet .main")
	}
	p.clickWhenLoaded("#enter-sick")
	p.clickWhenLoaded("[for=other-dates]")
	sendSick(c.days[2])
	p.await("document.readyState === 'complete' && document.querySelector('.leavesheet form[data-refused]')")
	sendSick(c.days[1])
	p.awaitText(".done", "Sick")
	if got := c.codes(t, c.absent[len(c.absent)-1]); got != "present sick excused sick" {
		t.Errorf("after a refusal, the days are %s", got)
	}
}
