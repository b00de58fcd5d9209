package checkins_test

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
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
	"github.com/hadir-school/hadir/ui"
)

var (
	recordRow    = regexp.MustCompile(`(?s)<tr id="event-(\d+)">(.*?)</tr>`)
	rowsPosition = regexp.MustCompile(`<span hidden data-epoch="([^"]+)" data-seq="(\d+)"`)
)

// wantRecordRows checks the text of each row in the table of check-ins.
func wantRecordRows(s world.School, who int, path string, want ...string) {
	s.T.Helper()
	var got []string
	for _, row := range recordRow.FindAllStringSubmatch(s.Page(who, path), -1) {
		got = append(got, world.WordsOf(row[2]))
	}
	if !slices.Equal(got, want) {
		s.T.Errorf("%s has the rows\n%q, want\n%q", path, got, want)
	}
}

// newBusyCampus returns a school in which Ani has checked in twice, Budi far away, and Citra at the gate.
func newBusyCampus(t *testing.T) world.School {
	t.Helper()
	s := world.NewCampus(t)
	s.Must(world.AniID, "POST /checkins", `{"type":"in",`+world.AtSchool+`}`)
	s.Clock.Advance(3 * time.Second)
	s.Want(s.Send(world.AniID, "POST /checkins", `{"type":"in","location_error":"denied"}`), http.StatusConflict, "")
	s.Clock.Advance(time.Second)
	s.Must(world.BudiID, "POST /checkins", `{"type":"in",`+world.InBed+`}`)
	s.GiveCard(world.CitraID, "0012345678")
	s.Must(world.DeviceID, "POST /checkins", `{"type":"in","card":"0012345678"}`)
	return s
}

func keepOneServer(s world.School) {
	s.Node.Set(func(n *world.FakeNode) { n.EditStatus = func(c *cluster.Status) { c.Nodes = c.Nodes[:1] } })
}

func TestRecordsShowNodeLocationAndResult(t *testing.T) {
	t.Parallel()
	s := newBusyCampus(t)
	wantRecordRows(s, world.AdminID, "/records",
		"06:50:04 Citra X-2 n1 gate card Arrived",
		"06:50:04 Budi X-1 n1 ▲ 1 km away phone, ± 30 m Arrived",
		"06:50:03 Ani X-1 n1 Not shared phone Duplicate first at 06:50:00 via n1",
		"06:50:00 Ani X-1 n1 At school phone, ± 12 m Arrived")
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/records/totals")),
		"Received by n1 3 n2 0 n3 0 3 recorded today · 1 duplicate rejected", "● 1 at school ▲ 1 outside 1 at the gate")

	file := string(s.Must(world.AdminID, "GET /attendances?format=csv", "").Bytes)
	if rows := strings.Count(file, "\r\n") - 1; rows != 3 {
		t.Errorf("the file has %d rows, want the 3 records", rows)
	}
}

func TestFiltersApplyToDuplicates(t *testing.T) {
	t.Parallel()
	s := newBusyCampus(t)
	for query, want := range map[string]bool{
		"q=ani": true, "user_id=3": true, "type=in": true, "node_id=n1": true, "date=" + world.Tuesday: true,
		"q=budi": false, "user_id=4": false, "type=out": false, "node_id=n2": false, "date=" + world.Monday: false,
	} {
		if got := strings.Contains(s.Page(world.AdminID, "/records?"+query), ">Duplicate<"); got != want {
			t.Errorf("%s lists the duplicate: %t, want %t", query, got, want)
		}
	}
}

func TestListsOfferAFilterByNode(t *testing.T) {
	t.Parallel()
	s := newBusyCampus(t)
	for _, path := range []string{"/records", "/admin/audit"} {
		world.WantParts(t, s.Page(world.AdminID, path), `name="node_id"`, `<option value="n1">`, `<option value="n3">`)
		world.WantParts(t, s.Page(world.AdminID, path+"?node_id=n1"), `<option value="n1" selected>`, ">Ani<")
		world.WantAbsent(t, s.Page(world.AdminID, path+"?node_id=n2"), ">Ani<")
	}
	world.WantParts(t, s.Page(world.TeacherID, "/records/totals"), `href="/records?node_id=n2"`)
	world.WantParts(t, s.Page(world.TeacherID, "/records?node_id=n2"), "<details open>", "No records match")

	s.Node.Set(func(n *world.FakeNode) { n.EditStatus = func(s *cluster.Status) { s.Nodes = s.Nodes[:1] } })
	world.WantAbsent(t, s.Page(world.AdminID, "/records")+s.Page(world.AdminID, "/admin/audit"), `name="node_id"`)
}

func TestTeacherSeesOwnClassWithoutDuplicates(t *testing.T) {
	t.Parallel()
	s := newBusyCampus(t)
	wantRecordRows(s, world.TeacherID, "/records",
		"06:50:04 Budi X-1 n1 ▲ 1 km away phone, ± 30 m Arrived",
		"06:50:00 Ani X-1 n1 At school phone, ± 12 m Arrived")
	totals := world.WordsOf(s.Page(world.TeacherID, "/records/totals"))
	world.WantParts(t, totals, "n1 2 n2 0 n3 0 2 recorded today", "1 at school")
	world.WantAbsent(t, totals, texttest.Phrase(t, "records.rejected", "duplicate"),
		texttest.Phrase(t, "records.at_gate", "at the gate"))
}

func TestPrincipalSeesNoCoordinatesOfOtherClasses(t *testing.T) {
	t.Parallel()
	s := world.NewCampus(t)
	s.Must(world.AdminID, "POST /duties", `{"user_id":2,"kind":"principal","first":"`+world.Tuesday+`"}`)
	s.Must(world.CitraID, "POST /checkins", `{"type":"in",`+world.InBed+`}`)
	wantRecordRows(s, world.TeacherID, "/records", "06:50:00 Citra X-2 n1 ▲ Outside the area phone Arrived")
	for _, path := range []string{"/records", "/records/totals"} {
		world.WantAbsent(t, s.Page(world.TeacherID, path), `id="where"`, " km")
	}
}

func TestPlotHasOnlyThePositionsThatTheViewerMayRead(t *testing.T) {
	t.Parallel()
	s := world.NewCampus(t)
	s.Must(world.CitraID, "POST /checkins", `{"type":"in",`+world.InParis+`}`)
	world.WantParts(t, s.Page(world.AdminID, "/records/totals"), `class="outside"`, ">11,585 km<")
	world.WantAbsent(t, s.Page(world.TeacherID, "/records/totals"), `class="outside"`, " km")

	user := fmt.Sprint("/users/", world.CitraID)
	s.Must(world.AdminID, "PATCH "+user, `{"active":false}`)
	s.Must(world.AdminID, "POST "+user+"/erase", "")
	world.WantAbsent(t, s.Page(world.AdminID, "/records"), `class="outside"`, " km", "Citra")
}

// The night of class X-1 runs from Monday 22:00 to Tuesday 06:00. The table has Monday's rows under their own date.
func TestTotalsCountOnlyTheCalendarDayDuringANight(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /places", world.Campus)
	s.AssignHours(`"group_id":1`, "22:00", "06:00")
	s.SetClock(world.Monday, "21:55")
	s.Must(world.AniID, "POST /checkins", `{"type":"in",`+world.InBed+`}`)
	s.Want(s.Send(world.AniID, "POST /checkins", `{"type":"in"}`), http.StatusConflict, "")
	s.SetClock(world.Tuesday, "00:30")
	s.Must(world.BudiID, "POST /checkins", `{"type":"in",`+world.AtSchool+`}`)

	world.WantParts(t, s.Page(world.AdminID, "/records"), ">Duplicate<")
	totals := world.WordsOf(s.Page(world.AdminID, "/records/totals"))
	world.WantParts(t, totals, "1 recorded today")
	world.WantAbsent(t, totals, texttest.Phrase(t, "records.rejected", "duplicate"),
		texttest.Phrase(t, "records.outside", "outside"), " km")
}

func TestSchoolWithoutAnAreaGetsALinkToTheSetting(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AniID, "POST /checkins", `{"type":"in",`+world.AtSchool+`}`)
	page := s.Page(world.AdminID, "/records")
	world.WantParts(t, page, `id="no-area"`, `href="/admin/places"`, "Location recorded")
	world.WantAbsent(t, page, `id="where"`)
	world.WantAbsent(t, s.Page(world.TeacherID, "/records"), `id="no-area"`)
}

func TestSchoolWithOneServerSeesNoNodeNames(t *testing.T) {
	t.Parallel()
	s := newBusyCampus(t)
	world.WantParts(t, s.Page(world.AdminID, "/dashboard"), `>n1<`)

	keepOneServer(s)
	for _, path := range []string{"/records", "/dashboard"} {
		page := s.Page(world.AdminID, path)
		if ui.HasScripts() { // The attribute belongs to the sync indicator, which needs JavaScript.
			world.WantParts(t, page, "data-single-server")
		}
		world.WantAbsent(t, world.WordsOf(page), "n1", texttest.English(t, "records.received"))
	}
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/records")), "Duplicate first at 06:50:00",
		"3 recorded today")
}

func TestRefreshOmitsTheRowsThatThePageHas(t *testing.T) {
	t.Parallel()
	s := world.NewCampus(t)
	first := s.Must(world.CitraID, "POST /checkins", `{"type":"in"}`).At("seq")
	second := s.Must(world.AniID, "POST /checkins", `{"type":"in"}`).At("seq")
	position := rowsPosition.FindStringSubmatch(s.Page(world.AdminID, "/records"))
	s.Must(world.BudiID, "POST /checkins", `{"type":"in"}`)

	const ani, budi = "06:50:00 Ani X-1 n1 No location phone Arrived", "06:50:00 Budi X-1 n1 No location phone Arrived"
	refresh := "/records/rows?epoch=" + position[1] + "&after=" + position[2]
	wantRecordRows(s, world.AdminID, refresh, budi)
	world.WantParts(t, s.Page(world.AdminID, refresh),
		fmt.Sprintf(`</tr><tr data-known="%v %v"></tr></tbody>`, second, first))
	wantRecordRows(s, world.AdminID, "/records/rows?epoch=before-a-restore&after="+position[2],
		budi, ani, "06:50:00 Citra X-2 n1 No location phone Arrived")
}

func TestOnlyTheFirstPageWithTodayIsLive(t *testing.T) {
	t.Parallel()
	s := newBusyCampus(t)
	world.WantParts(t, s.Page(world.AdminID, "/records?q=ani&from="+world.Monday),
		`data-poll="/records/rows?from=`+world.Monday+`&amp;q=ani"`)
	for _, query := range []string{"date=" + world.Monday, "from=2099-01-01", "cursor=1.1.1"} {
		world.WantAbsent(t, s.Page(world.AdminID, "/records?"+query), "data-live", `id="totals"`)
	}
}

func TestPagesListEachRecordAndDuplicateOnce(t *testing.T) {
	t.Parallel()
	s := world.NewCampus(t)
	var want []string
	for i := range 130 { // The first 70 include a run of more than one page of duplicates.
		if i >= 70 {
			s.Clock.Advance(3 * time.Minute)
		} else if i%2 == 0 {
			s.Clock.Advance(4 * time.Second)
		}
		r := s.Send(world.DeviceID, "POST /checkins", `{"type":"in","user_id":3}`)
		want = slices.Insert(want, 0, fmt.Sprint(r.At("seq")))
	}

	for _, first := range []string{"/records", "/records?user_id=3", "/records?q=ani"} {
		var got []string
		for path := first; path != ""; {
			page := s.Page(world.AdminID, path)
			rows := recordRow.FindAllStringSubmatch(page, -1)
			if len(rows) > 50 {
				t.Errorf("%s has %d rows", path, len(rows))
			}
			for _, row := range rows {
				got = append(got, row[1])
			}
			path = ""
			if link := world.OlderLink.FindStringSubmatch(page); link != nil {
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
	s := world.NewCampus(t)
	for range 7 {
		s.Clock.Advance(6 * time.Minute)
		s.Must(world.AniID, "POST /checkins", `{"type":"in"}`)
	}
	page := s.Page(world.AdminID, "/dashboard")
	world.WantParts(t, page, `<section class="card" id="arrivals">`, `href="/records"`)
	world.WantParts(t, world.WordsOf(page), "Latest check-ins All Ani 07:32:00 · self check-in n1 Arrived")
	if n := strings.Count(page, `<li id="arrival-`); n != 5 {
		t.Errorf("%d rows, want 5", n)
	}
}

func TestAdministratorsHomeRefreshesItsCounts(t *testing.T) {
	t.Parallel()
	s := world.NewCampus(t)
	world.WantParts(t, s.Page(world.AdminID, "/admin"), "data-live", `data-poll="/admin/today"`)
	s.Must(world.AniID, "POST /checkins", `{"type":"in"}`)
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin/today")), "1 on time", "As of 06:50")
}
