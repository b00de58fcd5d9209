package http_test

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/gateway/gatewaytest"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/stream"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/site/health"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/school/site/hosting"
	"github.com/hadir-school/hadir/tests/http/world"
)

const hostedSignIn = "__Host-hadir_session"

// hostedAreas has the beginnings of the paths that a hosted school has. Add a new one only if its routes neither show
// nor change anything of the machine. Otherwise mark them with AboutMachine.
const hostedAreas = `
/ /account /admin /admin/aside /admin/audit /admin/backups /admin/backups/file /admin/backups/now
/admin/backups/servers /admin/backups/sheet /admin/barcodes /admin/bells /admin/calendar /admin/cards
/admin/checklist /admin/data /admin/duties /admin/first-day /admin/gateway /admin/groups /admin/hours /admin/imports
/admin/journal /admin/leavers /admin/letterhead
/admin/limits /admin/links /admin/machine-files /admin/machines /admin/new-rules
/admin/not-taken /admin/params /admin/people /admin/places /admin/promotion /admin/queue
/admin/restored /admin/schedule /admin/settings /admin/time /admin/today /admin/tokens /agenda /api
/api/v1/assignments /api/v1/earlier-totals /api/v1/events
/api/v1/at-risk /api/v1/attendances /api/v1/backup /api/v1/bells /api/v1/checkins /api/v1/closings
/api/v1/corrections /api/v1/days /api/v1/duties /api/v1/gateway /api/v1/groups /api/v1/guardians /api/v1/healthz
/api/v1/imports /api/v1/jobs /api/v1/journal /api/v1/lessons /api/v1/logs /api/v1/machines /api/v1/note-batches
/api/v1/notes /api/v1/notices /api/v1/openapi.json /api/v1/outages /api/v1/places /api/v1/readyz /api/v1/recap
/api/v1/reports /api/v1/reviews /api/v1/roll-calls /api/v1/schedules /api/v1/session /api/v1/sessions
/api/v1/settings /api/v1/special-days /api/v1/stats /api/v1/stream /api/v1/stream-ticket /api/v1/timesheets
/api/v1/tokens /api/v1/users /api/v1/weeks /assets /at-risk /check-in /class-lists /dashboard /desk /doubts /family
/gate /groups /guide /healthz /history /kiosk /lessons /manifest.webmanifest /me /meetings /month-end /note-batches
/notes /offline /people /pulse /pupils /readyz /recap /records /reviews /sign-in /sign-out /sw.js /teaching
/timesheets /today /undo /wall /weeks`

// areaOf returns the first segment of a path, or the first below /admin, /admin/backups or /api/v1.
var areaOf = regexp.MustCompile(`^(/api/v1|/admin/backups|/admin)?(/[^/]*)?`).FindString

func TestHostedSchoolHasOnlyKnownAreas(t *testing.T) {
	t.Parallel()
	var found []string
	for _, r := range world.New(t).Hosted(world.Smp1).API.Routes() {
		found = append(found, areaOf(r.Path))
	}
	slices.Sort(found)
	known := strings.Fields(hostedAreas)
	for _, area := range slices.Compact(found) {
		if !slices.Contains(known, area) {
			t.Errorf("a hosted school has %s: add it to hostedAreas, or mark its routes with AboutMachine", area)
		}
	}
	for _, area := range known {
		if !slices.Contains(found, area) {
			t.Errorf("a hosted school lacks %s", area)
		}
	}
}

var anyVariable = regexp.MustCompile(`\{[^/]*}`)

// visit requests a route with 3 for each variable, and without a body. header has names and values in turn.
func visit(w *world.World, route auth.Route, header ...string) *httptest.ResponseRecorder {
	target := w.Config.Hosting.URL + anyVariable.ReplaceAllString(route.Path, "3")
	r := httptest.NewRequestWithContext(w.T.Context(), route.Method, target, nil)
	for pair := range slices.Chunk(header, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	response := httptest.NewRecorder()
	w.API.ServeHTTP(response, r)
	return response
}

// ofTheMachine has the ports, paths and disks of the fakes, and the words for what a hosted school lacks.
var ofTheMachine = []string{
	":7401", "192.168.", "/srv/", "/media/", " gb", "certificate", "tunnel", "domain", "wi-fi", " disk", "folder",
	"this pc",
}

// wantNoMachine checks a response. The manuals are the same for all schools.
func wantNoMachine(t testing.TB, path string, response *httptest.ResponseRecorder) {
	t.Helper()
	isManual := func(prefix string) bool { return strings.HasPrefix(path, prefix) }
	if slices.ContainsFunc([]string{"/guide", "/api/docs", "/api/v1/openapi.json", "/assets/", "/sw.js"}, isManual) {
		return
	}

	body := strings.ToLower(world.WithoutIDs(response.Body.String()))
	for _, word := range ofTheMachine {
		isHistory := path == "/admin/audit" && word == "domain" // The school had one before it moved in.
		if i := strings.Index(body, word); i >= 0 && !isHistory {
			t.Errorf("%s shows the machine: %q", path, body[max(0, i-60):min(len(body), i+60)])
		}
	}
}

func TestNoRouteShowsAHostedSchoolItsMachine(t *testing.T) {
	t.Parallel()
	own := world.New(t)
	w := own.Hosted(world.Smp1)
	w.Node.Set(func(n *world.FakeNode) { n.EditStatus = withFullDisk })
	asAdmin := []string{"Cookie", hostedSignIn + "=" + w.TokenOf(world.AdminID), "Accept-Language", "en"}

	var lacked int
	for _, route := range own.API.Routes() {
		if route.Rescue { // It would end the session.
			continue
		}
		w.Clock.Advance(time.Second)
		response := visit(w, route, asAdmin...)
		if response.Code == http.StatusTooManyRequests {
			t.Errorf("%s %s is limited", route.Method, route.Path)
		}
		wantNoMachine(t, route.Path, response)
		if route.OfMachine {
			lacked++
			if response.Code != http.StatusNotFound {
				t.Errorf("%s %s: %d", route.Method, route.Path, response.Code)
			}
		}
	}
	w.EnglishPage("/admin", world.Smp1.Operator)
	if lacked == 0 {
		t.Error("no route is about the machine")
	}
}

func withFullDisk(s *cluster.Status) {
	world.KeepOneServer(s)
	s.Nodes[0].DiskLow, s.Nodes[0].DiskFree = true, 16e9
}

func TestCredentialsOfAnotherSchoolOpenNoRoute(t *testing.T) {
	t.Parallel()
	neighbour := world.New(t)
	neighbour.Node.SetUp(t, attendance.RotateSecret{Name: "session", Value: bytes.Repeat([]byte{8}, 32)})
	signedIn := neighbour.TokenOf(world.AdminID)
	script := world.School{World: neighbour}.Must(world.AdminID, "POST /tokens", `{"name":"Skrip","scope":"api"}`).
		At("token").(string)
	w := world.New(t).Hosted(world.Smp1)

	for name, header := range map[string][]string{
		"cookie":  {"Cookie", hostedSignIn + "=" + signedIn},
		"session": {"Authorization", "Bearer " + signedIn},
		"token":   {"Authorization", "Bearer " + script},
		// A neighbour can set a cookie for the whole domain, but none with the prefix.
		"planted cookie": {"Cookie", "hadir_session=" + w.TokenOf(world.AdminID)},
	} {
		for _, route := range w.API.Routes() {
			if route.Access.Public() {
				continue
			}
			response := visit(w, route, header...)
			isRefused := response.Code == http.StatusUnauthorized || world.LeadsToSignIn(response.Header())
			if route.IsFamily() {
				isRefused = response.Code == http.StatusNotFound
			}
			if !isRefused {
				t.Errorf("%s: %s %s: %d", name, route.Method, route.Path, response.Code)
			}
		}
	}
}

func TestPagesOfANeighbourCannotUseTheCookie(t *testing.T) {
	t.Parallel()
	const neighbour = "https://smp2.absen.example.org"
	w := world.New(t).Hosted(world.Smp1)
	set := w.SignIn(world.Emails[world.AdminID], world.TestPassword).Cookies()[0]
	if set.Name != hostedSignIn || !set.Secure || set.Path != "/" || set.Domain != "" {
		t.Fatalf("cookie: %v", set)
	}
	cookie := hostedSignIn + "=" + set.Value

	for _, route := range w.API.Routes() {
		if route.Method == http.MethodGet && route.Path != "/api/v1/stream" {
			continue
		}
		for _, site := range []string{"same-site", ""} { // An old browser sends only the origin.
			response := visit(w, route, "Cookie", cookie, "Origin", neighbour, "Sec-Fetch-Site", site)
			if response.Code != http.StatusForbidden {
				t.Errorf("%s %s from %q: %d", route.Method, route.Path, site, response.Code)
			}
		}
	}
	own := auth.Route{Method: http.MethodPost, Path: "/admin/backups/now"}
	to := visit(w, own, "Cookie", cookie, "Origin", world.Smp1.URL, "Content-Type", world.FormMedia).Header().
		Get("Location")
	if !strings.HasPrefix(to, "/admin/backups") {
		t.Errorf("the school's own form leads to %q", to)
	}
}

func TestCookieOfAHostedScreenCountsOnlyOnItsPage(t *testing.T) {
	t.Parallel()
	s := world.School{World: world.New(t).Hosted(world.Smp1)}
	code := s.Must(world.AdminID, "POST /tokens", `{"name":"Lobi","scope":"display"}`).At("pairing_code")
	paired := s.Form(0, "/wall", fmt.Sprint("code=", code), http.StatusSeeOther).Cookies()[0]
	if paired.Name != "__Host-hadir_display.wall" || paired.Path != "/" {
		t.Fatalf("cookie: %v", paired)
	}

	both := paired.Name + "=" + paired.Value + "; " + hostedSignIn + "=" + s.TokenOf(world.AdminID)
	world.WantNone(t, s.WantPage(s.Do(0, "GET", "/wall", "", "Cookie", both), http.StatusOK), `name="code"`)
	s.WantPage(s.Do(0, "GET", "/admin", "", "Cookie", both), http.StatusOK)
}

func TestProblemOfTheMachineGoesToTheOperator(t *testing.T) {
	t.Parallel()
	w := world.New(t).Hosted(world.Smp1)
	w.EnglishPage("/admin", `data-warning="operator"`, `data-warning="no_sheet"`)
	w.Config.Backups.Keeper.(*world.FakeKeeper).Set(nil)
	w.MarkSheetPrinted()
	world.WantNone(t, w.EnglishPage("/admin", "All is well"), "data-warning")

	for _, c := range []struct {
		fault             func(*cluster.Status)
		key, seen, remedy string
		level             health.Level
	}{
		{withFullDisk, "disk_full", "operator_stopping", "journalctl -u hadir@NAME", health.Stopping},
		{func(s *cluster.Status) { s.Time.Doubt = "behind" }, "time_behind", "operator_stopping",
			"hadir host clock", health.Stopping},
		{func(s *cluster.Status) { s.Nodes[0].Damaged = true }, "damaged", "operator_grave", "restore --school",
			health.Grave},
		{func(s *cluster.Status) { s.Nodes[0].DiskFree, s.MinFree = 2, 1 }, "disk_low", "operator", "journalctl",
			health.Warning},
		{func(s *cluster.Status) { s.Nodes[0].LogWrite, s.Nodes[0].SlowDisk = time.Second, true }, "disk_slow",
			"operator", "on server n1. Find what else uses the disk", health.Warning},
	} {
		w.Node.Set(func(n *world.FakeNode) {
			n.EditStatus = func(s *cluster.Status) { world.KeepOneServer(s); c.fault(s) }
		})
		page := w.EnglishPage("/admin", `data-warning="`+c.seen+`"`, world.Smp1.Operator)
		if n := strings.Count(page, "data-warning"); n != 1 {
			t.Errorf("%s: the school sees %d findings", c.key, n)
		}

		all, err := w.API.OperatorFindings(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if len(all) != 1 || all[0].Key != c.key || all[0].Level != c.level || !strings.Contains(all[0].Text, c.remedy) {
			t.Errorf("%s: the operator sees %v", c.key, all)
		}
	}
}

func TestHostedSchoolKeepsWhatItNeedsToLeave(t *testing.T) {
	t.Parallel()
	own, _ := world.WithKeeper(t)
	w := own.Hosted(world.Smp1)
	w.EnglishPage("/admin/backups", "makes backups automatically", "after the last copied backup", world.Smp1.Operator,
		`action="/admin/backups/now"`, world.BackupName, `href="/admin/backups/sheet"`,
		"There is a problem with the backups")
	file := w.EnglishForm("/admin/backups/file", "node=n1&file="+world.BackupName)
	if file.StatusCode != http.StatusOK || !strings.Contains(file.Header.Get("Content-Disposition"), world.BackupName) {
		t.Errorf("download: %d %v", file.StatusCode, file.Header)
	}
}

func TestHostedSchoolIsPublicAtItsURL(t *testing.T) {
	t.Parallel()
	own := world.New(t)
	own.SetHome(world.ForMembers)
	own.StorePassword(world.AdminID, "admin@sekolah.test")
	own.Want(own.SignIn(world.Emails[world.AdminID], "admin@sekolah.test"), http.StatusOK, "")

	s := world.School{World: own.Hosted(world.Smp1)}
	s.Want(s.SignIn(world.Emails[world.AdminID], "admin@sekolah.test"), http.StatusUnauthorized, "unauthenticated")
	refused := s.Form(0, "/sign-in", "login=admin@sekolah.test&password=admin@sekolah.test", http.StatusUnauthorized)
	world.WantParts(t, string(refused.Bytes), "<details open>", world.Smp1.Operator)

	own.StorePassword(world.AdminID, world.TestPassword)
	slip := string(s.Must(world.AdminID, fmt.Sprintf("POST /users/%d/guardian-link", world.AniID), "").Bytes)
	world.WantParts(t, slip, world.Smp1.URL+"/family?k=")
}

func TestHostedCheckInNeedsProof(t *testing.T) {
	t.Parallel()
	wantProofOfOwnCheckIns(t, world.School{World: world.NewSchool(t).Hosted(world.Smp1)})
}

func TestCheckInAtAPublicServerNeedsProof(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetHome(world.PublicServer)
	wantProofOfOwnCheckIns(t, s)
}

func TestProofIsNeededAsSoonAsTheServerIsPublic(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AniID, "POST /checkins", world.Arrive)
	s.SetHome(world.PublicServer)
	s.Want(s.Send(world.BudiID, "POST /checkins", world.Arrive), http.StatusForbidden, "unproven_place")
	s.SetHome(home.Settings{})
	s.Must(world.BudiID, "POST /checkins", world.Arrive)
}

func TestHomeWarnsWhileAPublicServerRefusesEveryPhone(t *testing.T) {
	t.Parallel()
	const warning = `data-warning="no_proof"`
	for _, remedy := range []func(world.School){
		func(s world.School) { s.GateScreen() },
		func(s world.School) {
			s.Must(world.AdminID, "POST /places", `{"name":"Sekolah","latitude":-6.2,"longitude":106.8,"radius_m":100}`)
		},
	} {
		s := world.NewSchool(t)
		world.WantNone(t, s.Page(world.AdminID, "/admin"), warning)
		s.SetHome(world.PublicServer)
		world.WantParts(t, s.Page(world.AdminID, "/admin"), warning, `href="/admin/places"`)
		remedy(s)
		world.WantNone(t, s.Page(world.AdminID, "/admin"), warning)
	}
}

// wantProofOfOwnCheckIns checks the rules of a server that cannot distinguish school from home.
func wantProofOfOwnCheckIns(t *testing.T, s world.School) {
	t.Helper()
	s.SetClock(world.Monday, "09:50")
	s.WantWords(world.AniID, "/check-in", "You can check in only at school. Ask the admin")
	s.WantWords(world.AdminID, "/admin/places", "checks in only inside an area", "no proof of being at",
		"!still counts")
	s.Must(world.AdminID, "POST /places", `{"name":"Sekolah","latitude":-6.2,"longitude":106.8,"radius_m":100}`)
	at := func(latitude string) string {
		return `{"type":"in","latitude":` + latitude + `,"longitude":106.8,"accuracy_m":10}`
	}
	claim := fmt.Sprintf(`{"type":"in","offline":true,"client_time":%q}`, world.Local(world.Monday, "09:40"))
	for _, who := range []int{world.AniID, world.TeacherID, world.AdminID} {
		for _, body := range []string{world.Arrive, world.Leaves, claim, at("-6.3")} {
			s.Want(s.Send(who, "POST /checkins", body), http.StatusForbidden, "unproven_place")
		}
	}
	world.WantNone(t, string(s.Must(world.AdminID, "GET /attendances", "").Bytes), `"user_id"`)

	s.Must(world.AniID, "POST /checkins", at("-6.2"))
	// She vouches for her pupil, as in a roll call.
	s.Must(world.TeacherID, "POST /checkins", `{"type":"in","user_id":4}`)
	_, scan := s.GateScreen()
	s.Must(world.CitraID, "POST /checkins", world.Arrive, world.NewPhone(t)(scan())...)
}

func TestPrivateGatewayNeedsTheOperator(t *testing.T) {
	t.Parallel()
	own, gateway := world.New(t), gatewaytest.New(t)
	ticked := notices.Settings{Language: notices.English, Gateway: gateway.Endpoint}
	put, err := notices.SettingsItem(world.ItemKeys).Put(ticked)
	if err != nil {
		t.Fatal(err)
	}
	own.Node.SetUp(t, put)
	const trial = `{"phone":"081234567890"}`

	refused := world.School{World: own.Hosted(world.Smp1)}.Must(world.AdminID, "POST /gateway/trial", trial)
	if refused.At("fault") != "private" || len(gateway.Taken()) != 0 || bytes.Contains(refused.Bytes, []byte("127.")) {
		t.Errorf("the school's own tick counts: %s", refused.Bytes)
	}
	allowed := world.Smp1
	allowed.AllowsPrivateGateway = true
	world.School{World: own.Hosted(allowed)}.Must(world.AdminID, "POST /gateway/trial", trial)
	if len(gateway.Taken()) != 1 {
		t.Errorf("the gateway has taken %v", gateway.Taken())
	}
}

func TestMachinesNeedTheOperator(t *testing.T) {
	t.Parallel()
	own, opened := world.New(t), world.Smp1
	opened.HasMachines = true
	world.School{World: own}.Form(world.AdminID, "/admin/machines", "serial=ABC123&name=Lobi&direction=schedule",
		http.StatusSeeOther)

	for h, want := range map[hosting.Hosting]struct {
		hint   string
		status int
	}{
		world.Smp1: {"ask the operator: " + world.Smp1.Operator, http.StatusNotFound},
		opened:     {"enter smp1.absen.example.org and the port 80", http.StatusOK},
	} {
		w := own.Hosted(h)
		w.EnglishPage("/admin/tokens?scope=machine", want.hint)
		response := httptest.NewRecorder()
		w.API.ServeMachine(response, httptest.NewRequest(http.MethodGet, "/iclock/cdata?SN=ABC123&options=all", nil))
		if response.Code != want.status {
			t.Errorf("with machines %v: %d %s", h.HasMachines, response.Code, response.Body)
		}
	}
}

func TestHostedStreamHasNoFrameAboutTheMachine(t *testing.T) {
	t.Parallel()
	w := world.New(t).Hosted(world.Smp1)
	w.Subscribe(world.AdminID, "topics=facts,cluster,queue,presence").Next("hello")
	for _, topic := range []stream.Topic{stream.Facts, stream.Cluster, stream.Queue, stream.Presence} {
		if isUnused := w.API.Hub().DropUnused(topic); isUnused == (topic == stream.Facts) {
			t.Errorf("%s is unused: %v", topic, isUnused)
		}
	}
}

func TestHostedJobErrorNamesOnlyTheOperator(t *testing.T) {
	t.Parallel()
	own := world.New(t)
	for w, isConcealed := range map[*world.World]bool{own: false, own.Hosted(world.Smp1): true} {
		_, err := w.API.RunJob(t.Context(), world.JobID, jobs.Task{Kind: "report", Owner: 999})
		if !errors.Is(err, cluster.ErrBehind) {
			t.Fatalf("error: %v", err)
		}
		hasCause := strings.Contains(err.Error(), cluster.ErrBehind.Error())
		if hasCause == isConcealed || strings.Contains(err.Error(), world.Smp1.Operator) != isConcealed {
			t.Errorf("hosted %v: %v", isConcealed, err)
		}
	}
}
