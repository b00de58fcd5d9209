package browser_test

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// desks are the three pages of a morning, each on another node. In the class, five pupils are missing.
type desks struct {
	*demo
	class, front, overview *tab
	missing                []person // the first has requested leave
	today                  string
	duties                 []uint64 // of front and overview
}

func (s *demo) call(t *testing.T, method, path string, body, out any) {
	t.Helper()
	must(t, s.admin.Call(within(t, 20*time.Second), method, "/api/v1"+path, api.NewKey(), body, out))
}

func openDesks(t *testing.T, s *demo, b *chromium.Browser) desks {
	const classSize = 34
	d := desks{demo: s, missing: s.students[:5]}
	var stats struct{ Date string }
	var teachers struct{ Items []person }
	s.call(t, http.MethodGet, "/stats/today", nil, &stats)
	s.call(t, http.MethodGet, "/users?role=teacher", nil, &teachers)
	d.today = stats.Date
	for _, pupil := range s.students[len(d.missing):classSize] {
		s.checkIn(t, pupil, "in")
	}
	for i, kind := range []string{"front_desk", "principal"} {
		var duty struct{ ID uint64 }
		s.call(t, http.MethodPost, "/duties", map[string]any{"user_id": teachers.Items[i+1].ID, "kind": kind, "first": d.today}, &duty)
		d.duties = append(d.duties, duty.ID)
	}
	s.call(t, http.MethodPost, "/notes", map[string]any{"user_id": d.missing[0].ID, "first": d.today, "code": "sick", "state": "requested"}, nil)
	open := func(i int, spec chromium.Spec) *tab {
		must(t, s.admin.At(s.node(i)).Get(within(t, 20*time.Second), "/api/v1/notes/1?consistency=strong", nil))
		p := newTab(t, newDevice(t, b, spec), s.node(i))
		p.signIn(person{Email: teachers.Items[i].Email, Password: s.account(t, "teacher").Password})
		p.open([]string{"/groups/1", "/desk", "/dashboard"}[i])
		return p
	}
	d.class, d.front, d.overview = open(0, chromium.Spec{Width: 360, Height: 740}), open(1, chromium.Desktop), open(2, chromium.Desktop)
	return d
}

func (p *tab) awaitText(selector, text string) {
	p.t.Helper()
	p.await(fmt.Sprintf("document.querySelector(%q)?.innerText.includes(%q)", selector, text))
}

func row(list string, p person) string { return fmt.Sprintf("#%s-%d", list, p.ID) }

// TestThreeDesksOnOneMorning has one demo for all steps, because each leaves the school changed.
func TestThreeDesksOnOneMorning(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	s := startDemo(t, harness.DemoOptions{})
	defer s.Close()
	d := openDesks(t, s, b)
	var before struct{ Index uint64 }
	d.call(t, http.MethodGet, "/notes?consistency=strong", nil, &before)
	d.largeTextCutsNoHeading(t)
	d.fivePupilsTakeFiveTaps(t)
	d.front.click("#leave > summary")
	d.approvalShowsOnAllThreePages(before.Index)
	d.rowThatLeavesItsListKeepsItsPlace(t)
	d.pagesWorkOnOneSurvivingNode(t)
	d.openPageReportsTheEndOfItsDuty(t)
	d.formsAreAccessible(t)
	d.busyDeskFitsTwoScreens(t, b)
}

// touch keeps the rows held, however long the test takes for a tap.
const touch = `window.touching = setInterval(() => document.querySelector("[data-steady]").dispatchEvent(new Event("pointermove", { bubbles: true })), 100)`

func (d desks) fivePupilsTakeFiveTaps(t *testing.T) {
	const places = `[...document.querySelectorAll("#open > li")].map((row) => row.id + " at " + (row.getBoundingClientRect().top + scrollY))`
	p := d.class
	if !value[bool](p, `document.querySelector("#open").getBoundingClientRect().bottom <= document.querySelector(".rail").getBoundingClientRect().top`) {
		t.Error("the five pupils are not in view without scrolling")
	}
	before := value[[]string](p, places)
	value[int](p, touch)
	for _, pupil := range d.missing {
		p.click(row("person", pupil) + " button")
		p.awaitText(row("person", pupil), "Undo")
	}
	if after := value[[]string](p, places); len(before) != 5 || !slices.Equal(after, before) {
		t.Errorf("the rows were %v, and are %v", before, after)
	}
	value[bool](p, "clearInterval(window.touching); true")
}

func (d desks) largeTextCutsNoHeading(t *testing.T) {
	const cut = `(() => {
		document.documentElement.style.fontSize = "200%";
		const all = [...document.querySelectorAll("#headline > *, #not-come > summary .grow")];
		const whole = all.filter((e) =>
			e.scrollWidth <= e.clientWidth && e.getBoundingClientRect().right <= innerWidth);
		document.documentElement.style.fontSize = "";
		return whole.length !== 3;
	})()`
	if value[bool](d.class, cut) {
		t.Error("with large text, a heading of the class page is cut off")
	}
}

func (d desks) approvalShowsOnAllThreePages(before uint64) {
	const byStream = `performance.getEntriesByType("resource").some((r) => new URL(r.name).searchParams.get("min_index") > %d)`
	for _, p := range []*tab{d.front, d.overview} {
		p.awaitText("#leave > summary, #summary .sick", "5")
		p.await(fmt.Sprintf(byStream, before))
	}
	d.front.awaitText(row("leave", d.missing[0]), "Sick")
}

// rowThatLeavesItsListKeepsItsPlace checks that a second tap cannot reach the button of the next pupil.
func (d desks) rowThatLeavesItsListKeepsItsPlace(t *testing.T) {
	p, pupil := d.front, d.missing[3]
	value[int](p, touch)
	p.click(row("leave", pupil) + " .undo")
	p.await(fmt.Sprintf("document.querySelector(%q)?.inert", row("leave", pupil)))
	value[bool](p, "clearInterval(window.touching); true")
	d.call(t, http.MethodPost, "/notes", map[string]any{"user_id": pupil.ID, "first": d.today, "code": "sick"}, nil)
	p.await(fmt.Sprintf("document.querySelector(%q)?.inert === false && !document.querySelector('.busy')", row("leave", pupil)))
}

func (d desks) pagesWorkOnOneSurvivingNode(t *testing.T) {
	p, undone, found := d.front, d.missing[1], d.missing[2]
	d.kill(t, "n1")
	d.kill(t, "n3")
	must(t, api.Await(within(t, 20*time.Second), func() error {
		var page struct{ Stale bool }
		if err := d.admin.At(p.base).Get(t.Context(), "/api/v1/days?limit=1", &page); err != nil || page.Stale {
			return err
		}
		return errors.New("n2 has yet to notice that it is alone")
	}))
	for _, path := range []string{"/groups/1", "/dashboard", fmt.Sprintf("/desk?q=%%23%d", found.ID)} {
		p.open(path)
		p.awaitText("p[data-seq]", "As of")
		p.awaitText(".pulse .incomplete", "Check-ins may be missing")
	}
	p.click(row("found", found) + " .grow")
	p.clickWhenLoaded("#day button[value=in]")
	p.awaitText(".done", "received")
	p.open(fmt.Sprintf("/desk?q=%%23%d", found.ID))
	p.awaitText(row("found", found), "to be recorded")
	p.open("/desk/inside")
	p.awaitText(".rooms", found.Name)

	p.open("/desk")
	p.click("#leave > summary")
	p.click(row("leave", undone) + " .undo")
	p.awaitText(".toast", "1 change will be sent later")
	d.restart(t)
	p.await(`document.querySelector(".toast").innerText === ""`)
	d.class.awaitText("#figures", "1 not here yet")
	d.class.awaitText("#figures", "30 on time")
}

func (d desks) openPageReportsTheEndOfItsDuty(t *testing.T) {
	for i, p := range []*tab{d.front, d.overview} {
		d.call(t, http.MethodDelete, fmt.Sprint("/duties/", d.duties[i]), nil, nil)
		p.awaitText("[data-live]", "A duty ends at midnight")
	}
}

// formsAreAccessible checks the states that TestPagesAreAccessible does not reach.
func (d desks) formsAreAccessible(t *testing.T) {
	p, late := d.class, d.missing[1]
	d.call(t, http.MethodPost, "/corrections", map[string]any{"user_id": late.ID, "date": d.today, "code": "late", "reason": "x"}, nil)
	d.call(t, http.MethodPost, "/notes", map[string]any{"user_id": late.ID, "first": d.today, "code": "sick", "state": "requested"}, nil)
	p.awaitText(row("person", late), "Approve")
	p.checkAccessibility(requireAxe(t), "a class with a request")
	p.open(fmt.Sprintf("/people/%d/days/%s/slip", late.ID, d.today))
	p.awaitText(".slip", late.Name)
	p.checkAccessibility(requireAxe(t), "a late slip")
}

// busyDeskFitsTwoScreens also searches while typing, with and without a server, and opens the form for an arrival.
func (d desks) busyDeskFitsTwoScreens(t *testing.T, b *chromium.Browser) {
	phone := chromium.Spec{Width: 360, Height: 740}
	for i, pupil := range d.students[40:50] {
		late := map[string]any{"user_id": pupil.ID, "date": d.today, "code": "late", "reason": "x"}
		d.call(t, http.MethodPost, "/corrections", late, nil)
		sick := d.students[50+i]
		request := map[string]any{"user_id": sick.ID, "first": d.today, "code": "sick", "state": "requested"}
		d.call(t, http.MethodPost, "/notes", request, nil)
	}
	p := newTab(t, newDevice(t, b, phone), d.node(0))
	p.signIn(d.account(t, "admin"))
	p.open("/desk")
	p.await(`document.querySelector("#late-folded") && document.querySelector("#actions-folded")`)
	if height := value[int](p, "document.documentElement.scrollHeight"); height > 2*740 {
		t.Errorf("the desk is %d px high, want at most two screens", height)
	}
	p.checkAccessibility(requireAxe(t), "a busy front desk")
	must(t, p.SetDisplay(chromium.Spec{Width: 320, Height: 640}))
	p.checkWidth("a busy front desk")

	pupil := d.students[70]
	must(t, p.SetOffline(true))
	must(t, p.Type("#q", pupil.Name))
	p.awaitText("#unanswered:not([hidden])", "has not responded")
	must(t, p.SetOffline(false))
	p.awaitText(row("found", pupil), "Mark arrived")
	p.await(`document.activeElement.id === "q" && document.querySelector("#unanswered").hidden`)
	p.click(row("found", pupil) + " .slip-link")
	p.awaitText(".sheet .reason", "The time at which you save counts")
	p.checkAccessibility(requireAxe(t), "the form for an arrival")
}
