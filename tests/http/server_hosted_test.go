package http_test

import (
	"bytes"
	"context"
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
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/stream"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/health"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/school/site/hosting"
	"github.com/hadir-school/hadir/store"
)

var smp1 = hosting.Hosting{URL: "https://smp1.absen.example.org", Operator: "Pak Dedi, 0811 222"}

const hostedSignIn = "__Host-hadir_session"

// hosted returns the school of a world as an operator runs it after a move. Its backups report an error.
func (w *world) hosted(h hosting.Hosting) *world {
	w.t.Helper()
	keeper := &fakeKeeper{reports: []backup.Report{{
		Node: "n1", Dir: "/srv/smp1/copies", Key: store.Fingerprint{1},
		Result: backup.Result{Good: w.clock.Now(), SameDisk: true, Fault: backup.ErrFull, Detail: "write /srv/smp1"},
		Files:  []backup.File{{Name: backupName, At: clocktest.Start, Size: 8, Key: store.Fingerprint{1}}},
		Disks:  []backup.Disk{{Dir: "/media/USB", Free: 16e9}},
	}}}
	w.node.set(func(n *fakeNode) { n.status = keepOneServer })

	c := w.config
	c.Hosting, c.Metrics = h, nil
	c.Demo, c.Accounts = nil, nil
	c.Watcher, c.Backups = newWatch(w.node), newBackups(keeper)
	c.Address = domain.Service{Keys: itemKeys, Report: func() domain.Served { return domain.Served{Proxy: h.URL} }}
	api, err := httpapi.New(c)
	if err != nil {
		w.t.Fatal(err)
	}
	server := httptest.NewServer(api)
	w.t.Cleanup(server.Close)
	w.t.Cleanup(func() { api.Close(context.Background()) })

	moved := *w
	moved.token = make(map[int]string)
	for user, token := range w.token { // A hosted school ends the sessions whose passwords were not checked.
		key := bytes.Repeat([]byte{7}, 32)
		if claims, ok := access.OpenToken(token, key); ok {
			if claims.ID, err = access.NewSignInID(c.Rand, access.SignInFlags{}); err != nil {
				w.t.Fatal(err)
			}
			moved.token[user] = claims.Sign(key)
		}
	}
	moved.api, moved.config = api, c
	moved.url, moved.transport = server.URL, server.Client().Transport
	return &moved
}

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
	for _, r := range newWorld(t).hosted(smp1).api.Routes() {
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
func (w *world) visit(route auth.Route, header ...string) *httptest.ResponseRecorder {
	target := w.config.Hosting.URL + anyVariable.ReplaceAllString(route.Path, "3")
	r := httptest.NewRequestWithContext(w.t.Context(), route.Method, target, nil)
	for pair := range slices.Chunk(header, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	response := httptest.NewRecorder()
	w.api.ServeHTTP(response, r)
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

	body := strings.ToLower(withoutIDs(response.Body.String()))
	for _, word := range ofTheMachine {
		isHistory := path == "/admin/audit" && word == "domain" // The school had one before it moved in.
		if i := strings.Index(body, word); i >= 0 && !isHistory {
			t.Errorf("%s shows the machine: %q", path, body[max(0, i-60):min(len(body), i+60)])
		}
	}
}

func TestNoRouteShowsAHostedSchoolItsMachine(t *testing.T) {
	t.Parallel()
	own := newWorld(t)
	w := own.hosted(smp1)
	w.node.set(func(n *fakeNode) { n.status = withFullDisk })
	asAdmin := []string{"Cookie", hostedSignIn + "=" + w.tokenOf(adminID), "Accept-Language", "en"}

	var lacked int
	for _, route := range own.api.Routes() {
		if route.Rescue { // It would end the session.
			continue
		}
		w.clock.Advance(time.Second)
		response := w.visit(route, asAdmin...)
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
	w.englishPage("/admin", smp1.Operator)
	if lacked == 0 {
		t.Error("no route is about the machine")
	}
}

func withFullDisk(s *cluster.Status) {
	keepOneServer(s)
	s.Nodes[0].DiskLow, s.Nodes[0].DiskFree = true, 16e9
}

func TestCredentialsOfAnotherSchoolOpenNoRoute(t *testing.T) {
	t.Parallel()
	neighbour := newWorld(t)
	neighbour.node.setUp(t, attendance.RotateSecret{Name: "session", Value: bytes.Repeat([]byte{8}, 32)})
	signedIn := neighbour.tokenOf(adminID)
	script := school{neighbour}.must(adminID, "POST /tokens", `{"name":"Skrip","scope":"api"}`).at("token").(string)
	w := newWorld(t).hosted(smp1)

	for name, header := range map[string][]string{
		"cookie":  {"Cookie", hostedSignIn + "=" + signedIn},
		"session": {"Authorization", "Bearer " + signedIn},
		"token":   {"Authorization", "Bearer " + script},
		// A neighbour can set a cookie for the whole domain, but none with the prefix.
		"planted cookie": {"Cookie", "hadir_session=" + w.tokenOf(adminID)},
	} {
		for _, route := range w.api.Routes() {
			if route.Access.Public() {
				continue
			}
			response := w.visit(route, header...)
			isRefused := response.Code == http.StatusUnauthorized || leadsToSignIn(response.Header())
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
	w := newWorld(t).hosted(smp1)
	set := w.signIn(emails[adminID], testPassword).Cookies()[0]
	if set.Name != hostedSignIn || !set.Secure || set.Path != "/" || set.Domain != "" {
		t.Fatalf("cookie: %v", set)
	}
	cookie := hostedSignIn + "=" + set.Value

	for _, route := range w.api.Routes() {
		if route.Method == http.MethodGet && route.Path != "/api/v1/stream" {
			continue
		}
		for _, site := range []string{"same-site", ""} { // An old browser sends only the origin.
			response := w.visit(route, "Cookie", cookie, "Origin", neighbour, "Sec-Fetch-Site", site)
			if response.Code != http.StatusForbidden {
				t.Errorf("%s %s from %q: %d", route.Method, route.Path, site, response.Code)
			}
		}
	}
	own := auth.Route{Method: http.MethodPost, Path: "/admin/backups/now"}
	to := w.visit(own, "Cookie", cookie, "Origin", smp1.URL, "Content-Type", formMedia).Header().Get("Location")
	if !strings.HasPrefix(to, "/admin/backups") {
		t.Errorf("the school's own form leads to %q", to)
	}
}

func TestCookieOfAHostedScreenCountsOnlyOnItsPage(t *testing.T) {
	t.Parallel()
	s := school{newWorld(t).hosted(smp1)}
	code := s.must(adminID, "POST /tokens", `{"name":"Lobi","scope":"display"}`).at("pairing_code")
	paired := s.form(0, "/wall", fmt.Sprint("code=", code), http.StatusSeeOther).Cookies()[0]
	if paired.Name != "__Host-hadir_display.wall" || paired.Path != "/" {
		t.Fatalf("cookie: %v", paired)
	}

	both := paired.Name + "=" + paired.Value + "; " + hostedSignIn + "=" + s.tokenOf(adminID)
	wantNone(t, s.wantPage(s.do(0, "GET", "/wall", "", "Cookie", both), http.StatusOK), `name="code"`)
	s.wantPage(s.do(0, "GET", "/admin", "", "Cookie", both), http.StatusOK)
}

func TestProblemOfTheMachineGoesToTheOperator(t *testing.T) {
	t.Parallel()
	w := newWorld(t).hosted(smp1)
	w.englishPage("/admin", `data-warning="operator"`, `data-warning="no_sheet"`)
	w.config.Backups.Keeper.(*fakeKeeper).set(nil)
	w.markSheetPrinted()
	wantNone(t, w.englishPage("/admin", "All is well"), "data-warning")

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
		w.node.set(func(n *fakeNode) { n.status = func(s *cluster.Status) { keepOneServer(s); c.fault(s) } })
		page := w.englishPage("/admin", `data-warning="`+c.seen+`"`, smp1.Operator)
		if n := strings.Count(page, "data-warning"); n != 1 {
			t.Errorf("%s: the school sees %d findings", c.key, n)
		}

		all, err := w.api.OperatorFindings(t.Context())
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
	own, _ := withKeeper(t)
	w := own.hosted(smp1)
	w.englishPage("/admin/backups", "makes backups automatically", "after the last copied backup", smp1.Operator,
		`action="/admin/backups/now"`, backupName, `href="/admin/backups/sheet"`, "There is a problem with the backups")
	file := w.englishForm("/admin/backups/file", "node=n1&file="+backupName)
	if file.StatusCode != http.StatusOK || !strings.Contains(file.Header.Get("Content-Disposition"), backupName) {
		t.Errorf("download: %d %v", file.StatusCode, file.Header)
	}
}

func TestHostedSchoolIsPublicAtItsURL(t *testing.T) {
	t.Parallel()
	own := newWorld(t)
	own.setHome(forMembers)
	own.storePassword(adminID, "admin@sekolah.test")
	own.want(own.signIn(emails[adminID], "admin@sekolah.test"), http.StatusOK, "")

	s := school{own.hosted(smp1)}
	s.want(s.signIn(emails[adminID], "admin@sekolah.test"), http.StatusUnauthorized, "unauthenticated")
	refused := s.form(0, "/sign-in", "login=admin@sekolah.test&password=admin@sekolah.test", http.StatusUnauthorized)
	wantParts(t, string(refused.body), "<details open>", smp1.Operator)

	own.storePassword(adminID, testPassword)
	slip := string(s.must(adminID, fmt.Sprintf("POST /users/%d/guardian-link", aniID), "").body)
	wantParts(t, slip, smp1.URL+"/family?k=")
}

func TestHostedCheckInNeedsProof(t *testing.T) {
	t.Parallel()
	wantProofOfOwnCheckIns(t, school{newSchool(t).hosted(smp1)})
}

func TestCheckInAtAPublicServerNeedsProof(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setHome(publicServer)
	wantProofOfOwnCheckIns(t, s)
}

func TestProofIsNeededAsSoonAsTheServerIsPublic(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(aniID, "POST /checkins", arrive)
	s.setHome(publicServer)
	s.want(s.send(budiID, "POST /checkins", arrive), http.StatusForbidden, "unproven_place")
	s.setHome(home.Settings{})
	s.must(budiID, "POST /checkins", arrive)
}

func TestHomeWarnsWhileAPublicServerRefusesEveryPhone(t *testing.T) {
	t.Parallel()
	const warning = `data-warning="no_proof"`
	for _, remedy := range []func(school){
		func(s school) { s.gateScreen() },
		func(s school) {
			s.must(adminID, "POST /places", `{"name":"Sekolah","latitude":-6.2,"longitude":106.8,"radius_m":100}`)
		},
	} {
		s := newSchool(t)
		wantNone(t, s.page(adminID, "/admin"), warning)
		s.setHome(publicServer)
		wantParts(t, s.page(adminID, "/admin"), warning, `href="/admin/places"`)
		remedy(s)
		wantNone(t, s.page(adminID, "/admin"), warning)
	}
}

// wantProofOfOwnCheckIns checks the rules of a server that cannot distinguish school from home.
func wantProofOfOwnCheckIns(t *testing.T, s school) {
	t.Helper()
	s.setClock(monday, "09:50")
	s.wantWords(aniID, "/check-in", "You can check in only at school. Ask the admin")
	s.wantWords(adminID, "/admin/places", "checks in only inside an area", "no proof of being at", "!still counts")
	s.must(adminID, "POST /places", `{"name":"Sekolah","latitude":-6.2,"longitude":106.8,"radius_m":100}`)
	at := func(latitude string) string {
		return `{"type":"in","latitude":` + latitude + `,"longitude":106.8,"accuracy_m":10}`
	}
	claim := fmt.Sprintf(`{"type":"in","offline":true,"client_time":%q}`, local(monday, "09:40"))
	for _, who := range []int{aniID, teacherID, adminID} {
		for _, body := range []string{arrive, leaves, claim, at("-6.3")} {
			s.want(s.send(who, "POST /checkins", body), http.StatusForbidden, "unproven_place")
		}
	}
	wantNone(t, string(s.must(adminID, "GET /attendances", "").body), `"user_id"`)

	s.must(aniID, "POST /checkins", at("-6.2"))
	s.must(teacherID, "POST /checkins", `{"type":"in","user_id":4}`) // She vouches for her pupil, as in a roll call.
	_, scan := s.gateScreen()
	s.must(citraID, "POST /checkins", arrive, newPhone(t)(scan())...)
}

func TestPrivateGatewayNeedsTheOperator(t *testing.T) {
	t.Parallel()
	own, gateway := newWorld(t), gatewaytest.New(t)
	ticked := notices.Settings{Language: notices.English, Gateway: gateway.Endpoint}
	put, err := notices.SettingsItem(itemKeys).Put(ticked)
	if err != nil {
		t.Fatal(err)
	}
	own.node.setUp(t, put)
	const trial = `{"phone":"081234567890"}`

	refused := school{own.hosted(smp1)}.must(adminID, "POST /gateway/trial", trial)
	if refused.at("fault") != "private" || len(gateway.Taken()) != 0 || bytes.Contains(refused.body, []byte("127.")) {
		t.Errorf("the school's own tick counts: %s", refused.body)
	}
	allowed := smp1
	allowed.AllowsPrivateGateway = true
	school{own.hosted(allowed)}.must(adminID, "POST /gateway/trial", trial)
	if len(gateway.Taken()) != 1 {
		t.Errorf("the gateway has taken %v", gateway.Taken())
	}
}

func TestMachinesNeedTheOperator(t *testing.T) {
	t.Parallel()
	own, opened := newWorld(t), smp1
	opened.HasMachines = true
	school{own}.form(adminID, "/admin/machines", "serial=ABC123&name=Lobi&direction=schedule", http.StatusSeeOther)

	for h, want := range map[hosting.Hosting]struct {
		hint   string
		status int
	}{
		smp1:   {"ask the operator: " + smp1.Operator, http.StatusNotFound},
		opened: {"enter smp1.absen.example.org and the port 80", http.StatusOK},
	} {
		w := own.hosted(h)
		w.englishPage("/admin/tokens?scope=machine", want.hint)
		response := httptest.NewRecorder()
		w.api.ServeMachine(response, httptest.NewRequest(http.MethodGet, "/iclock/cdata?SN=ABC123&options=all", nil))
		if response.Code != want.status {
			t.Errorf("with machines %v: %d %s", h.HasMachines, response.Code, response.Body)
		}
	}
}

func TestHostedStreamHasNoFrameAboutTheMachine(t *testing.T) {
	t.Parallel()
	w := newWorld(t).hosted(smp1)
	w.subscribe(adminID, "topics=facts,cluster,queue,presence").next("hello")
	for _, topic := range []stream.Topic{stream.Facts, stream.Cluster, stream.Queue, stream.Presence} {
		if isUnused := w.api.Hub().DropUnused(topic); isUnused == (topic == stream.Facts) {
			t.Errorf("%s is unused: %v", topic, isUnused)
		}
	}
}

func TestHostedJobErrorNamesOnlyTheOperator(t *testing.T) {
	t.Parallel()
	own := newWorld(t)
	for w, isConcealed := range map[*world]bool{own: false, own.hosted(smp1): true} {
		_, err := w.api.RunJob(t.Context(), jobID, jobs.Task{Kind: "report", Owner: 999})
		if !errors.Is(err, cluster.ErrBehind) {
			t.Fatalf("error: %v", err)
		}
		hasCause := strings.Contains(err.Error(), cluster.ErrBehind.Error())
		if hasCause == isConcealed || strings.Contains(err.Error(), smp1.Operator) != isConcealed {
			t.Errorf("hosted %v: %v", isConcealed, err)
		}
	}
}
