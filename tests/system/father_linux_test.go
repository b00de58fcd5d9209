package system_test

import (
	"fmt"
	"net/url"
	"path"
	"regexp"
	"strings"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/export/gateway/gatewaytest"
	"github.com/hadir-school/hadir/tests/browser/chromium"
)

const (
	fathersNumber = "6285700001111"

	// From the link in the message about an absence: the link, the field, its button, the second link, and its button.
	maxTapsToOpen = 5
	maxReportTaps = 2
)

// fatherReportsWithoutASlip has the message about an absence sent to a father, who reports his child sick on a phone.
// The school is open from home. It returns the key that has opened his phone.
func (p *pc) fatherReportsWithoutASlip() (key string) {
	t := p.t
	t.Helper()
	requireBrowser(t)
	admin, gateway := p.signIn(), gatewaytest.New(t)
	pupil := p.addAbsentPupil(admin, gateway)
	awaitLink := func(pattern string) (link string) {
		t.Helper()
		must(t, api.Await(within(t, 2*time.Minute), func() error {
			for _, m := range gateway.Taken() {
				link = regexp.MustCompile(publicOrigin + pattern).FindString(m.Text)
				if link != "" && m.Phone == fathersNumber {
					return nil
				}
			}
			return fmt.Errorf("no link %s in %v", pattern, gateway.Taken())
		}))
		return link
	}

	browser, err := chromium.Start(chromedp.IgnoreCertErrors)
	must(t, err)
	defer browser.Close()
	var taps int
	father := newVisitor(t, browser, chromium.Phone, &taps)
	father.open(awaitLink(fmt.Sprint("/family/", pupil)))
	father.fill("#phone", "0857 0000 1111")
	father.follow("button.main")

	link := awaitLink(`/family/key\S+`)
	preview := newParentAtHome(t)
	preview.base = publicOrigin
	preview.want(preview.open(strings.TrimPrefix(link, publicOrigin)), `action="/family/key"`)
	father.open(link)
	father.follow("button.main")
	wantText(t, father.text(".child"), "Raka Pradana")
	toOpen := taps

	father.follow(`.child a[href$="code=sick"]`)
	father.follow(".leavesheet button.main")
	father.await(`document.querySelector(".child .done")`)
	t.Logf("%d taps open the page, and %d report the child sick", toOpen, taps-toOpen)
	if toOpen > maxTapsToOpen || taps-toOpen > maxReportTaps {
		t.Errorf("want at most %d and %d taps", maxTapsToOpen, maxReportTaps)
	}

	notes, err := admin.List(t.Context(), "/api/v1/notes", url.Values{"user_id": {fmt.Sprint(pupil)}})
	must(t, err)
	wantText(t, fmt.Sprintf("%s", notes), `"code":"sick"`, `"state":"requested"`)
	_, key, _ = strings.Cut(path.Base(link), "-")
	return key
}

// addAbsentPupil turns the messages on, and adds a pupil who has no link, and whom today's roll call marks absent.
func (p *pc) addAbsentPupil(admin api.Client, gateway *gatewaytest.Server) (pupil uint64) {
	p.t.Helper()
	call := func(request string, body any) uint64 {
		p.t.Helper()
		var created struct{ ID uint64 }
		method, path, _ := strings.Cut(request, " ")
		must(p.t, admin.Call(p.t.Context(), method, "/api/v1"+path, api.NewKey(), body, &created))
		return created.ID
	}
	type object = map[string]any

	e := gateway.Endpoint
	settings := object{"enabled": true, "url": e.URL, "body": e.Body, "private": true, "pause_seconds": 1}
	must(p.t, admin.Call(p.t.Context(), "PUT", "/api/v1/gateway", api.NewKey(), settings, nil))
	pupil = call("POST /users", object{"name": "Raka Pradana", "role": "student", "email": "raka@sekolah.example"})
	class := call("POST /groups", object{"name": "VII B", "kind": "class", "members": []uint64{pupil}})
	call("POST /guardians", object{"user_id": pupil, "name": "Ayah", "phone": "+" + fathersNumber})

	today := time.Now().In(noonZone()).Format(time.DateOnly)
	p.submit("/admin/first-day", "key", api.NewKey(), "counts_from", today)
	hours := []object{{"start": "07:00", "absent_from": "08:00", "end": "15:00"}}
	call("POST /special-days", object{"name": "Ujian", "first": today, "kind": "hours", "sessions": hours})
	call("POST /roll-calls", object{"group_id": class, "date": today, "session": 1, "missing": []uint64{pupil}})

	// The message about a pupil who is new today waits for a person.
	var held struct{ Items []struct{ ID uint64 } }
	must(p.t, api.Await(within(p.t, time.Minute), func() error {
		if err := admin.Get(p.t.Context(), "/api/v1/notices", &held); err != nil {
			return err
		}
		if len(held.Items) != 1 {
			return fmt.Errorf("%d notices, want 1", len(held.Items))
		}
		return nil
	}))
	release := object{"ids": []uint64{held.Items[0].ID}}
	must(p.t, admin.Call(p.t.Context(), "POST", "/api/v1/notices/send", api.NewKey(), release, nil))
	return pupil
}
