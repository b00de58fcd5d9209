package browser_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/node/sample"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// demoHistory is the number of days in which the sample school gets a pupil at risk.
const demoHistory = 7

// awaitSummons waits until the counsellor is offered a summons. Her first page counts only the present semester, so in
// its first days she finds the pupil in the list for the whole history.
func awaitSummons(t *testing.T, counsellor *tab) {
	t.Helper()
	today := attendance.DateOf(time.Now().In(zone))
	first := today - demoHistory
	if first >= recap.Semester(today).Since {
		counsellor.await(`document.querySelector('#at-risk a[aria-label^="Summons"]')`)
		return
	}
	counsellor.await(`document.querySelector('#at-risk a[href="/at-risk"]')`)
	counsellor.open(fmt.Sprintf("/at-risk?from=%s&to=%s", first, today))
	counsellor.await(`document.querySelector('main a[aria-label^="Summons"]')`)
}

func TestEachAccountOfTheDemoHasSomethingToSee(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	s := startDemo(t, harness.DemoOptions{History: demoHistory})
	defer s.Close()
	signIn := func(button int) *tab {
		p := newTab(t, newDevice(t, b, chromium.Phone), s.Client.Base)
		p.open("/?lang=en")
		p.click(fmt.Sprintf(".roles form:nth-of-type(%d) button", button))
		p.await("document.querySelector('nav.rail')")
		return p
	}
	principal := signIn(2)
	principal.await(`["late", "sick", "absent", "present", "not_yet"].every((code) => document.querySelector(".cells ." + code))`)
	counsellor := signIn(4)
	counsellor.await("document.querySelector('#truants a')")
	awaitSummons(t, counsellor)
	frontDesk := signIn(5)
	frontDesk.await("document.querySelector('#at-desk li')")
	teacher := signIn(6)
	teacher.awaitText("#waiting", "Approve")
	teacher.awaitText("[id^=missing-]", "days in a row")
	signIn(8).await("document.querySelector('#teaching')")

	pupil := signIn(7)
	pupil.awaitScript()
	pupil.click(checkInButton)
	pupil.awaitReceipt("accepted")
	pupil.awaitText("#receipt", "On time")
	pupil.awaitText(".own .letter", "H")

	const firstOfLastYear = 20 * 34 // is missing today
	late := newPhone(t, b, s.Client.Base, s.students[firstOfLastYear])
	late.open("/?lang=en")
	late.awaitScript()
	late.awaitText(".own .letter", "A")
	value[bool](late, `window.looks = [];
		new MutationObserver(() => looks.push(`+receiptState+`)).observe(document.querySelector("#receipt"), { attributes: true }); true`)
	late.click(checkInButton)
	late.awaitReceipt("late")
	late.awaitText("#receipt", "Go to the front desk")
	late.awaitText(".own .letter", "T")
	if value[bool](late, `looks.includes("accepted")`) {
		t.Error("the receipt of a late arrival was green for a moment")
	}
}

// sampleRecord is a record with what shows where and how it was made.
type sampleRecord struct {
	record
	Evidence struct {
		Place string
		By    any
	}
}

// String returns the sender, the placement and the location error, such as "self inside".
func (e sampleRecord) String() string {
	return strings.TrimSpace(fmt.Sprint(e.Evidence.By, " ", e.Evidence.Place, " ", e.LocationError))
}

// sampleRecords returns the records that match a query.
func (s *demo) sampleRecords(t *testing.T, query url.Values) (all []sampleRecord) {
	t.Helper()
	query.Set("consistency", "strong")
	items, err := s.admin.List(within(t, 20*time.Second), "/api/v1/attendances", query)
	must(t, err)
	for _, item := range items {
		var e sampleRecord
		must(t, json.Unmarshal(item, &e))
		all = append(all, e)
	}
	return all
}

func TestVisitorOfTheDemoChecksInAtSchoolFarAwayAndWithoutALocation(t *testing.T) {
	t.Parallel()
	s, b := sharedDemo(t)
	for _, tc := range []struct {
		latitude, longitude float64
		state, want         string
	}{
		{-6.2, 106.8, "found", "self inside"},
		{48.8566, 2.3522, "found", "self outside"},
		{0, 0, "failed", "self unknown denied"},
	} {
		user, d := s.student(t), newDevice(t, b, chromium.Phone)
		must(t, d.AllowLocation(tc.state == "found"))
		p := newTab(t, d, s.Client.Base)
		must(t, p.SetLocation(tc.latitude, tc.longitude, 12))
		p.signIn(user)
		p.await(fmt.Sprintf("document.querySelector('.place').dataset.state === %q", tc.state))
		p.click(checkInButton)
		p.awaitReceipt("accepted")

		got := s.sampleRecords(t, url.Values{"user_id": {fmt.Sprint(user.ID)}})
		if len(got) != 1 || got[0].String() != tc.want {
			t.Errorf("the records are %v, want %s", got, tc.want)
		}
	}
}

func TestMorningOfTheDemoHasCardsAndPhonesWithPositions(t *testing.T) {
	t.Parallel()
	requireBrowser(t)
	s := startDemo(t, harness.DemoOptions{Nodes: 1})
	defer s.Close()
	must(t, s.admin.Call(within(t, 20*time.Second), http.MethodPost, "/demo/morning/start", "", nil, nil))

	must(t, api.Await(within(t, 2*time.Minute), func() error {
		count := make(map[string]int)
		for _, e := range s.sampleRecords(t, url.Values{}) {
			count[e.String()]++
			isPhone := sample.UsesPhone(e.UserID)
			isLocated := e.Latitude != nil && e.Accuracy != nil
			if isPhone != (e.Evidence.By == "self") || isPhone != (isLocated || e.LocationError != "") {
				t.Fatalf("user %d has the record %s", e.UserID, e)
			}
		}
		if count["device unknown"] == 0 || count["self inside"] == 0 {
			return fmt.Errorf("the records are %v", count)
		}
		return nil
	}))
}
