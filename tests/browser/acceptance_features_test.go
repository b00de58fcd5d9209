package browser_test

// This file has the acceptance tests of the six core features.

import (
	"fmt"
	"math"
	"net/http"
	"strconv"
	"strings"
	"testing"
)

// Each check-in must be accepted, and its record must have the location or the reason why there is none.
func TestAcceptanceCheckInAndOutRecordLocationAndTime(t *testing.T) {
	d := sharedDeployment(t)
	records := d.livePage(t, d.nginx.URL, "/records")
	latitude, longitude := d.school.Latitude, d.school.Longitude

	for _, tc := range []struct {
		name        string
		at          *position
		state, text string // before the check-in
		location    string // on the records page
	}{
		{"granted", &position{latitude, longitude, 12}, "found", "12 m", "At school phone, ± 12 m"},
		{"denied", nil, "failed", "allow it in the browser", "Not shared"},
		{"inexact", &position{latitude, longitude, 2000}, "poor", "2 km", "phone, ± 2"},
		{"far away", &position{latitude + 0.05, longitude, 20}, "found", "20 m", "km away phone, ± 20 m"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			user := d.student(t)
			p := d.phoneAt(t, d.nginx.URL, user, tc.at)
			p.await(placeState + " === '" + tc.state + "'")
			if got := p.text(".place"); !strings.Contains(got, tc.text) {
				t.Errorf("text about the location: %q", got)
			}
			p.click(checkInButton)
			p.awaitReceipt("accepted")

			r := onlyRecord(t, d.demo, user)
			checkLocation(t, r, tc.at)
			p.await(shows("#receipt h2", "Arrived "+r.FirstSeenAt.In(zone).Format("15:04")))
			records.in(t).awaitRow(user, clockOf(r.Timestamp), tc.location, "Arrived")
		})
	}

	t.Run("check-out", func(t *testing.T) {
		user, _ := d.arrive(t, d.nginx.URL)
		p := d.phone(t, d.nginx.URL, user)
		p.click("[data-kind=out] button")
		p.awaitReceipt("accepted")

		r := d.records(t, user)[0]
		if r.Type != "out" {
			t.Fatalf("the newest record is %+v", r)
		}
		checkLocation(t, r, &position{latitude, longitude, 12})
		p.await(shows("#receipt h2", "Left "+r.FirstSeenAt.In(zone).Format("15:04")))
		records.in(t).awaitRow(user, clockOf(r.Timestamp), "At school", "Left")
	})
	records.await("document.querySelector('#where svg')?.checkVisibility()")
}

// checkLocation compares a record with the position of the phone, which is nil if the user has declined to share it.
func checkLocation(t *testing.T, r record, at *position) {
	t.Helper()
	if at == nil {
		if r.Latitude != nil || r.LocationError != "denied" {
			t.Errorf("record: %+v", r)
		}
		return
	}
	if r.Latitude == nil || r.Longitude == nil || r.Accuracy == nil || r.LocationError != "" {
		t.Fatalf("record: %+v", r)
	}
	if math.Abs(*r.Latitude-at.Latitude) > 1e-6 || math.Abs(*r.Longitude-at.Longitude) > 1e-6 ||
		*r.Accuracy != at.accuracy {
		t.Errorf("the record has %v, %v ± %v m, want %+v", *r.Latitude, *r.Longitude, *r.Accuracy, *at)
	}
}

func TestAcceptanceDashboardListsTodaysCheckInsLive(t *testing.T) {
	d := sharedDeployment(t)
	dashboard := d.livePage(t, d.nginx.URL, "/dashboard")
	records := d.livePage(t, d.nginx.URL, "/records")
	before := value[int](dashboard, filledCells)

	const arrivals = 6 // one more than the dashboard lists
	for range arrivals {
		user, r := d.arrive(t, d.nginx.URL)
		dashboard.await(shows("#arrivals li:first-child", user.Name))
		records.await(shows(rowsOf(user)+":first-child", user.Name, clockOf(r.Timestamp), r.Node, "Arrived"))
	}
	dashboard.await(fmt.Sprintf("%s === %d", filledCells, before+arrivals))
	dashboard.await(listedArrivals + " === 5")
}

func TestAcceptanceThreeNodesRunBehindOneLoadBalancer(t *testing.T) {
	d := sharedDeployment(t)
	p := d.adminPage(t, d.nginx.URL, "/cluster")
	p.await(verdict + " === 'healthy'")
	p.await(`[...document.querySelectorAll(".machine")].map((card) => card.dataset.role).sort().join() ===
		"follower,follower,leader"`)
	p.await(shows(".flow .end", "Balancer"))

	for _, node := range nodeNames {
		p.await(shows(card(node), node))
		got := value[string](p, fmt.Sprintf(`fetch("/n/%s/readyz").then(({ status, headers }) =>
			[status, headers.get("Server"), headers.get("X-Hadir-Node")].join(" "))`, node))
		if want := "200 nginx " + node; got != want {
			t.Errorf("status, server and node of the response are %q, want %q", got, want)
		}
	}
}

func TestAcceptanceSyncIndicatorShowsNodeAndLatency(t *testing.T) {
	d := sharedDeployment(t)
	p := d.adminPage(t, d.nginx.URL, "/dashboard")
	p.awaitLive()
	p.open("/records")
	p.awaitLive()

	eventually(t, func() error {
		user := d.student(t)
		phone := d.phone(t, d.nginx.URL, user)
		if err := phone.checkInAtOnce("accepted"); err != nil {
			return err
		}
		via := phone.awaitMatch("#receipt .via", `At school \(± 12 m\) · via (n\d) · `+latency)[0]
		// The two nodes differ if nginx has retried a slow request.
		if r := onlyRecord(t, d.demo, user); r.Node != via {
			return fmt.Errorf("the receipt names %s, and the record %s", via, r.Node)
		}
		p.await(shows(rowsOf(user)+" .node", via))
		return nil
	})
}

// The student presses the button ten times at once, and once more on a new page.
func TestAcceptanceRepeatedCheckInIsDetectedAndRejected(t *testing.T) {
	d := sharedDeployment(t)
	user := d.student(t)
	p := d.phone(t, d.nginx.URL, user)
	value[int](p, "Array.from({ length: 10 }, () => document.querySelector('"+checkInButton+"').click()).length")
	p.await(isDecided)

	p.open("/")
	p.awaitScript()
	p.click(checkInButton)
	p.awaitReceipt("duplicate")
	p.await(shows("#receipt h2", "Already recorded"))
	p.await(showsOneCheckIn)
	onlyRecord(t, d.demo, user)
}

func TestAcceptanceAdministratorSeesAllRecords(t *testing.T) {
	d := sharedDeployment(t)
	d.arrive(t, d.nginx.URL) // The page shows its count after the first arrival.
	d.heal(t)                // Every node must count that arrival.
	p := d.adminPage(t, d.nginx.URL, "/admin")
	p.forbidReload()
	before, err := strconv.Atoi(p.awaitMatch("#summary .headline", `.*?(\d+) of .*`)[0])
	must(t, err)
	student, _ := d.arrive(t, d.nginx.URL)
	p.awaitMatch("#summary .headline", fmt.Sprintf(`.*\b%d of .*`, before+1))

	var teachers struct{ Items []person }
	d.call(t, http.MethodGet, "/users?role=teacher", nil, &teachers)
	teacher := teachers.Items[0]
	d.decide(t, d.nginx.URL, teacher, "in")
	p = d.adminPage(t, d.nginx.URL, "/records")
	p.awaitRow(student, "Arrived")
	p.awaitRow(teacher)

	must(t, p.Type("[role=search] [name=q]", student.Name+"\r"))
	p.await(fmt.Sprintf("location.search.includes('q=') && !document.querySelector(%q)", rowsOf(teacher)))
	p.awaitRow(student, "Arrived")

	if status := d.phone(t, d.nginx.URL, student).open("/admin"); status != http.StatusForbidden {
		t.Errorf("a student gets the administrator's page with status %d", status)
	}
}
