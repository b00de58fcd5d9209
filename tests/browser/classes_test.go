package browser_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func TestCardsOfNextWeeksClassArePrintedFromTheTableAndScan(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	demo, b := sharedDemo(t)
	create := func(path string, body map[string]any) uint64 {
		var created struct{ ID uint64 }
		ctx := within(t, 20*time.Second)
		must(t, demo.admin.Call(ctx, http.MethodPost, "/api/v1"+path, api.NewKey(), body, &created))
		return created.ID
	}

	const pupils = 11
	var members []uint64
	for i := range pupils {
		name := fmt.Sprint(strings.Repeat("Muhammad ", i), "Calon")
		members = append(members, create("/users", map[string]any{"name": name, "role": "student"}))
	}
	class := create("/groups", map[string]any{"name": "X-Calon", "kind": "class"})
	since := time.Now().AddDate(0, 0, 7).Format(time.DateOnly)
	join := map[string]any{"users": members, "since": since}
	path := fmt.Sprint("/api/v1/groups/", class, "/join")
	must(t, demo.admin.Call(within(t, 20*time.Second), http.MethodPost, path, api.NewKey(), join, nil))

	p := newTab(t, newDevice(t, b, chromium.Desktop), demo.node(0))
	p.signIn(demo.account(t, "admin"))
	button := fmt.Sprintf(`button[formaction^="/admin/cards/%d/print"]`, class)
	must(t, api.Await(within(t, 20*time.Second), func() error {
		p.open("/admin/groups?q=calon")
		if !value[bool](p, fmt.Sprintf("!!document.querySelector(%q)", button)) {
			return fmt.Errorf("the table has no %s", button)
		}
		return nil
	}))
	p.checkAccessibility(requireAxe(t), "the table of classes")
	p.click(button)
	p.awaitText("main", "X-Calon sheet 2 of 2")

	if scanned := p.scanPrint(); len(scanned) != pupils {
		t.Errorf("%d of %d printed codes were read", len(scanned), pupils)
	}
	p.checkAccessibility(requireAxe(t), "the printed cards")
	p.open(fmt.Sprint("/people/", members[0], "/card"))
	p.checkAccessibility(requireAxe(t), "the card of a pupil")
}

func TestShortSelectIsCompleteWhenItOpens(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	demo := startDemo(t, harness.DemoOptions{Nodes: 1})
	for i := range 51 {
		class := map[string]any{"name": fmt.Sprint("Kelas ", i), "kind": "class"}
		must(t, demo.admin.Call(within(t, 20*time.Second), http.MethodPost, "/api/v1/groups", api.NewKey(), class, nil))
	}

	p := newTab(t, newDevice(t, b, chromium.Desktop), demo.Client.Base)
	p.signIn(demo.account(t, "admin"))
	p.open("/admin/promotion")
	p.await("document.readyState === 'complete'")

	// The select offers "no change", "graduates" and every class except its own, and keeps the suggested class.
	got := value[string](p, `{
		const all = [...document.querySelectorAll("select[data-short]")];
		const select = all.find((select) => Number(select.value) > 0);
		const [chosen, own, before] = [select.value, select.dataset.short, select.length];
		select.dispatchEvent(new Event("pointerdown", { bubbles: true }));
		select.focus();
		const offersOwn = [...select.options].some((option) => option.value === own);
		[before, select.length - all.length, select.value === chosen, offersOwn].join();
	}`)
	if want := "3,1,true,false"; got != want {
		t.Errorf("the select has %s, want %s", got, want)
	}
}
