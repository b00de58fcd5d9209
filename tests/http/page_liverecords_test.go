package http_test

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/texts/texttest"
	"github.com/hadir-school/hadir/ui"
)

var (
	recordRow    = regexp.MustCompile(`(?s)<tr id="event-(\d+)">(.*?)</tr>`)
	rowsPosition = regexp.MustCompile(`<span hidden data-epoch="([^"]+)" data-seq="(\d+)"`)
)

// wantRecordRows checks the text of each row in the table of check-ins.
func (s school) wantRecordRows(who int, path string, want ...string) {
	s.t.Helper()
	var got []string
	for _, row := range recordRow.FindAllStringSubmatch(s.page(who, path), -1) {
		got = append(got, wordsOf(row[2]))
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("%s has the rows\n%q, want\n%q", path, got, want)
	}
}

// newBusyCampus returns a school in which Ani has checked in twice, Budi far away, and Citra at the gate.
func newBusyCampus(t *testing.T) school {
	t.Helper()
	s := newCampus(t)
	s.must(aniID, "POST /checkins", `{"type":"in",`+atSchool+`}`)
	s.clock.Advance(3 * time.Second)
	s.want(s.send(aniID, "POST /checkins", `{"type":"in","location_error":"denied"}`), http.StatusConflict, "")
	s.clock.Advance(time.Second)
	s.must(budiID, "POST /checkins", `{"type":"in",`+inBed+`}`)
	s.giveCard(citraID, "0012345678")
	s.must(deviceID, "POST /checkins", `{"type":"in","card":"0012345678"}`)
	return s
}

func (s school) keepOneServer() {
	s.node.set(func(n *fakeNode) { n.status = func(c *cluster.Status) { c.Nodes = c.Nodes[:1] } })
}

func TestRecordsShowNodeLocationAndResult(t *testing.T) {
	t.Parallel()
	s := newBusyCampus(t)
	s.wantRecordRows(adminID, "/records",
		"06:50:04 Citra X-2 n1 gate card Arrived",
		"06:50:04 Budi X-1 n1 ▲ 1 km away phone, ± 30 m Arrived",
		"06:50:03 Ani X-1 n1 Not shared phone Duplicate first at 06:50:00 via n1",
		"06:50:00 Ani X-1 n1 At school phone, ± 12 m Arrived")
	wantParts(t, wordsOf(s.page(adminID, "/records/totals")),
		"Received by n1 3 n2 0 n3 0 3 recorded today · 1 duplicate rejected", "● 1 at school ▲ 1 outside 1 at the gate")

	file := string(s.must(adminID, "GET /attendances?format=csv", "").body)
	if rows := strings.Count(file, "\r\n") - 1; rows != 3 {
		t.Errorf("the file has %d rows, want the 3 records", rows)
	}
}

func TestFiltersApplyToDuplicates(t *testing.T) {
	t.Parallel()
	s := newBusyCampus(t)
	for query, want := range map[string]bool{
		"q=ani": true, "user_id=3": true, "type=in": true, "node_id=n1": true, "date=" + tuesday: true,
		"q=budi": false, "user_id=4": false, "type=out": false, "node_id=n2": false, "date=" + monday: false,
	} {
		if got := strings.Contains(s.page(adminID, "/records?"+query), ">Duplicate<"); got != want {
			t.Errorf("%s lists the duplicate: %t, want %t", query, got, want)
		}
	}
}

func TestListsOfferAFilterByNode(t *testing.T) {
	t.Parallel()
	s := newBusyCampus(t)
	for _, path := range []string{"/records", "/admin/audit"} {
		wantParts(t, s.page(adminID, path), `name="node_id"`, `<option value="n1">`, `<option value="n3">`)
		wantParts(t, s.page(adminID, path+"?node_id=n1"), `<option value="n1" selected>`, ">Ani<")
		wantAbsent(t, s.page(adminID, path+"?node_id=n2"), ">Ani<")
	}
	wantParts(t, s.page(teacherID, "/records/totals"), `href="/records?node_id=n2"`)
	wantParts(t, s.page(teacherID, "/records?node_id=n2"), "<details open>", "No records match")

	s.node.set(func(n *fakeNode) { n.status = func(s *cluster.Status) { s.Nodes = s.Nodes[:1] } })
	wantAbsent(t, s.page(adminID, "/records")+s.page(adminID, "/admin/audit"), `name="node_id"`)
}

func TestTeacherSeesOwnClassWithoutDuplicates(t *testing.T) {
	t.Parallel()
	s := newBusyCampus(t)
	s.wantRecordRows(teacherID, "/records",
		"06:50:04 Budi X-1 n1 ▲ 1 km away phone, ± 30 m Arrived",
		"06:50:00 Ani X-1 n1 At school phone, ± 12 m Arrived")
	totals := wordsOf(s.page(teacherID, "/records/totals"))
	wantParts(t, totals, "n1 2 n2 0 n3 0 2 recorded today", "1 at school")
	wantAbsent(t, totals, texttest.Phrase(t, "records.rejected", "duplicate"),
		texttest.Phrase(t, "records.at_gate", "at the gate"))
}

func TestPrincipalSeesNoCoordinatesOfOtherClasses(t *testing.T) {
	t.Parallel()
	s := newCampus(t)
	s.must(adminID, "POST /duties", `{"user_id":2,"kind":"principal","first":"`+tuesday+`"}`)
	s.must(citraID, "POST /checkins", `{"type":"in",`+inBed+`}`)
	s.wantRecordRows(teacherID, "/records", "06:50:00 Citra X-2 n1 ▲ Outside the area phone Arrived")
	for _, path := range []string{"/records", "/records/totals"} {
		wantAbsent(t, s.page(teacherID, path), `id="where"`, " km")
	}
}

func TestPlotHasOnlyThePositionsThatTheViewerMayRead(t *testing.T) {
	t.Parallel()
	s := newCampus(t)
	s.must(citraID, "POST /checkins", `{"type":"in",`+inParis+`}`)
	wantParts(t, s.page(adminID, "/records/totals"), `class="outside"`, ">11,585 km<")
	wantAbsent(t, s.page(teacherID, "/records/totals"), `class="outside"`, " km")

	user := fmt.Sprint("/users/", citraID)
	s.must(adminID, "PATCH "+user, `{"active":false}`)
	s.must(adminID, "POST "+user+"/erase", "")
	wantAbsent(t, s.page(adminID, "/records"), `class="outside"`, " km", "Citra")
}

// The night of class X-1 runs from Monday 22:00 to Tuesday 06:00. The table has Monday's rows under their own date.
func TestTotalsCountOnlyTheCalendarDayDuringANight(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /places", campus)
	s.assignHours(`"group_id":1`, "22:00", "06:00")
	s.setClock(monday, "21:55")
	s.must(aniID, "POST /checkins", `{"type":"in",`+inBed+`}`)
	s.want(s.send(aniID, "POST /checkins", `{"type":"in"}`), http.StatusConflict, "")
	s.setClock(tuesday, "00:30")
	s.must(budiID, "POST /checkins", `{"type":"in",`+atSchool+`}`)

	wantParts(t, s.page(adminID, "/records"), ">Duplicate<")
	totals := wordsOf(s.page(adminID, "/records/totals"))
	wantParts(t, totals, "1 recorded today")
	wantAbsent(t, totals, texttest.Phrase(t, "records.rejected", "duplicate"),
		texttest.Phrase(t, "records.outside", "outside"), " km")
}

func TestSchoolWithoutAnAreaGetsALinkToTheSetting(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(aniID, "POST /checkins", `{"type":"in",`+atSchool+`}`)
	page := s.page(adminID, "/records")
	wantParts(t, page, `id="no-area"`, `href="/admin/places"`, "Location recorded")
	wantAbsent(t, page, `id="where"`)
	wantAbsent(t, s.page(teacherID, "/records"), `id="no-area"`)
}

func TestSchoolWithOneServerSeesNoNodeNames(t *testing.T) {
	t.Parallel()
	s := newBusyCampus(t)
	wantParts(t, s.page(adminID, "/dashboard"), `>n1<`)

	s.keepOneServer()
	for _, path := range []string{"/records", "/dashboard"} {
		page := s.page(adminID, path)
		if ui.HasScripts() { // The attribute belongs to the sync indicator, which needs JavaScript.
			wantParts(t, page, "data-single-server")
		}
		wantAbsent(t, wordsOf(page), "n1", texttest.English(t, "records.received"))
	}
	wantParts(t, wordsOf(s.page(adminID, "/records")), "Duplicate first at 06:50:00", "3 recorded today")
}

func TestRefreshOmitsTheRowsThatThePageHas(t *testing.T) {
	t.Parallel()
	s := newCampus(t)
	first := s.must(citraID, "POST /checkins", `{"type":"in"}`).at("seq")
	second := s.must(aniID, "POST /checkins", `{"type":"in"}`).at("seq")
	position := rowsPosition.FindStringSubmatch(s.page(adminID, "/records"))
	s.must(budiID, "POST /checkins", `{"type":"in"}`)

	const ani, budi = "06:50:00 Ani X-1 n1 No location phone Arrived", "06:50:00 Budi X-1 n1 No location phone Arrived"
	refresh := "/records/rows?epoch=" + position[1] + "&after=" + position[2]
	s.wantRecordRows(adminID, refresh, budi)
	wantParts(t, s.page(adminID, refresh), fmt.Sprintf(`</tr><tr data-known="%v %v"></tr></tbody>`, second, first))
	s.wantRecordRows(adminID, "/records/rows?epoch=before-a-restore&after="+position[2],
		budi, ani, "06:50:00 Citra X-2 n1 No location phone Arrived")
}

func TestOnlyTheFirstPageWithTodayIsLive(t *testing.T) {
	t.Parallel()
	s := newBusyCampus(t)
	wantParts(t, s.page(adminID, "/records?q=ani&from="+monday), `data-poll="/records/rows?from=`+monday+`&amp;q=ani"`)
	for _, query := range []string{"date=" + monday, "from=2099-01-01", "cursor=1.1.1"} {
		wantAbsent(t, s.page(adminID, "/records?"+query), "data-live", `id="totals"`)
	}
}

func TestPagesListEachRecordAndDuplicateOnce(t *testing.T) {
	t.Parallel()
	s := newCampus(t)
	var want []string
	for i := range 130 { // The first 70 include a run of more than one page of duplicates.
		if i >= 70 {
			s.clock.Advance(3 * time.Minute)
		} else if i%2 == 0 {
			s.clock.Advance(4 * time.Second)
		}
		r := s.send(deviceID, "POST /checkins", `{"type":"in","user_id":3}`)
		want = slices.Insert(want, 0, fmt.Sprint(r.at("seq")))
	}

	for _, first := range []string{"/records", "/records?user_id=3", "/records?q=ani"} {
		var got []string
		for path := first; path != ""; {
			page := s.page(adminID, path)
			rows := recordRow.FindAllStringSubmatch(page, -1)
			if len(rows) > 50 {
				t.Errorf("%s has %d rows", path, len(rows))
			}
			for _, row := range rows {
				got = append(got, row[1])
			}
			path = ""
			if link := olderLink.FindStringSubmatch(page); link != nil {
				path = html.UnescapeString(link[1])
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s lists the events\n%v, want\n%v", first, got, want)
		}
	}
}

func TestDashboardShowsTheFiveLatestCheckInsUnfolded(t *testing.T) {
	t.Parallel()
	s := newCampus(t)
	for range 7 {
		s.clock.Advance(6 * time.Minute)
		s.must(aniID, "POST /checkins", `{"type":"in"}`)
	}
	page := s.page(adminID, "/dashboard")
	wantParts(t, page, `<section class="card" id="arrivals">`, `href="/records"`)
	wantParts(t, wordsOf(page), "Latest check-ins All Ani 07:32:00 · self check-in n1 Arrived")
	if n := strings.Count(page, `<li id="arrival-`); n != 5 {
		t.Errorf("%d rows, want 5", n)
	}
}

func TestAdministratorsHomeRefreshesItsCounts(t *testing.T) {
	t.Parallel()
	s := newCampus(t)
	wantParts(t, s.page(adminID, "/admin"), "data-live", `data-poll="/admin/today"`)
	s.must(aniID, "POST /checkins", `{"type":"in"}`)
	wantParts(t, wordsOf(s.page(adminID, "/admin/today")), "1 on time", "As of 06:50")
}
