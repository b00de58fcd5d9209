package demo

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/node/sample"
)

var sampleSchool = sync.OnceValues(func() (*sample.School, error) { return sample.New(0) })

// room is an audience before a fake load balancer. The sign-in token of each person is their email address.
type room struct {
	audienceRoutes
	t      *testing.T
	school *sample.School

	mu        sync.Mutex
	lists     map[string]string // the items of each list, by path
	events    []string
	refused   []string // logins and tokens
	forwarded []*http.Request
}

func newRoom(t *testing.T) *room {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	school, err := sampleSchool()
	if err != nil {
		t.Fatal(err)
	}
	site, err := newSite(log)
	if err != nil {
		t.Fatal(err)
	}

	var users []string
	for i, u := range school.Users {
		users = append(users, fmt.Sprintf(`{"id":%d,"email":%q,"role":%q,"active":true}`, i+1, u.Email, u.Role))
	}
	r := &room{t: t, school: school, lists: map[string]string{"/api/v1/users": strings.Join(users, ",")}}
	balancer := httptest.NewServer(http.HandlerFunc(r.serveBalancer))
	t.Cleanup(balancer.Close)
	r.audienceRoutes = audienceRoutes{newAudience("192.0.2.15:8200", balancer.URL, school, log), site}
	t.Cleanup(r.close)
	return r
}

func (r *room) serveBalancer(w http.ResponseWriter, req *http.Request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if req.Header.Get(page.AudienceHeader) != "" {
		r.forwarded = append(r.forwarded, req)
		http.SetCookie(w, &http.Cookie{Name: signInCookie, Value: "extended"})
		http.SetCookie(w, &http.Cookie{Name: langCookie, Value: "en"})
		return
	}

	login := struct{ Email string }{tokenOf(req)}
	if err := json.NewDecoder(req.Body).Decode(&login); err != nil && req.Method == http.MethodPost {
		r.t.Error(err)
	}
	switch {
	case slices.Contains(r.refused, login.Email):
		writeProblem(w, http.StatusUnauthorized, "unauthenticated", "")
	case req.URL.Path == "/api/v1/session":
		writeJSON(w, map[string]any{"token": login.Email, "user": api.User{ID: 1}})
	case req.URL.Path == "/api/v1/logs":
		after, _ := strconv.Atoi(req.FormValue("after")) // 0 without the parameter
		fmt.Fprintf(w, `{"items":[%s]}`, strings.Join(r.events[after:], ","))
	default:
		fmt.Fprintf(w, `{"items":[%s]}`, r.lists[req.URL.Path])
	}
}

// send sends a request from a phone, which is "" without a cookie. header has names and values in turn.
func (r *room) send(phone, method, target string, header ...string) *httptest.ResponseRecorder {
	w, req := httptest.NewRecorder(), httptest.NewRequest(method, target, http.NoBody)
	req.Header.Set("Accept-Language", "en")
	for pair := range slices.Chunk(header, 2) {
		req.Header.Add(pair[0], pair[1])
	}
	if phone != "" {
		req.Header.Add("Cookie", phoneCookie+"="+phone)
	}
	r.ServeHTTP(w, req)
	return w
}

// open opens a page, and checks its status and that its Location or its body contains a text.
func (r *room) open(phone, target string, status int, text string) {
	r.t.Helper()
	w := r.send(phone, "GET", target, "Accept", "text/html")
	if got := w.Header().Get("Location") + w.Body.String(); w.Code != status || !strings.Contains(got, text) {
		r.t.Errorf("%s on phone %q: %d %s, want %d with %q", target, phone, w.Code, got, status, text)
	}
}

// scan opens the link, and returns the phone's pupil.
func (r *room) scan(phone string) uint64 {
	r.t.Helper()
	r.open(phone, "/"+r.code, http.StatusSeeOther, checkInPath)
	s, _ := r.joined(phone)
	return s.pupil.ID
}

// takeForwarded returns the requests of phones that the load balancer has received since the last call.
func (r *room) takeForwarded() []*http.Request {
	r.mu.Lock()
	defer r.mu.Unlock()
	all := r.forwarded
	r.forwarded = nil
	return all
}

func (r *room) change(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
}

func (r *room) email(user uint64) string { return r.school.Users[user-1].Email }

func TestEachPhoneKeepsItsOwnPupilUntilTheDemoIsFull(t *testing.T) {
	r := newRoom(t)
	got := make([]uint64, maxPhones)
	var wg sync.WaitGroup
	for i := range maxPhones {
		wg.Go(func() { got[i] = r.scan(fmt.Sprint(i)) })
		wg.Go(func() { r.scan(fmt.Sprint(i)) }) // A camera may open a link twice.
	}
	wg.Wait()

	r.open("late", "/"+r.code, http.StatusConflict, "room for 150 phones")
	if again := r.scan("7"); again != got[7] {
		t.Errorf("a second scan gave pupil %d instead of %d", again, got[7])
	}
	slices.Sort(got)
	if want := slices.Sorted(slices.Values(r.pupils)); !slices.Equal(slices.Compact(got), want) {
		t.Errorf("the phones have the pupils %v, want %v", got, want)
	}
}

func TestJoiningNeedsTheCurrentCodeAndACookie(t *testing.T) {
	r := newRoom(t)
	r.open("a", "/"+newRoom(t).code, http.StatusNotFound, "scan the QR code again")
	r.open("a", "/", http.StatusUnauthorized, "Scan the QR code")
	r.open("", "/"+strings.ToUpper(r.code)+"?lang=id", http.StatusSeeOther, "/"+r.code+"?cookie=set&lang=id")
	r.open("", "/"+r.code+"?cookie=set", http.StatusForbidden, "Cookies are blocked")
	if n := r.report().Phones; n != 0 {
		t.Errorf("%d phones have joined", n)
	}

	cookies := r.send("", "GET", "/"+r.code).Result().Cookies()
	if len(cookies) != 1 || !cookies[0].HttpOnly {
		t.Fatalf("cookies = %v, want one that scripts cannot read", cookies)
	}
	r.scan(cookies[0].Value)
	r.open(cookies[0].Value, "/?lang=id", http.StatusSeeOther, "/check-in?lang=id")
}

func TestPhonesFirstGetPupilsWhoHaveNotCheckedIn(t *testing.T) {
	r := newRoom(t)
	p := r.pupils
	r.change(func() {
		now := time.Now().Format(time.RFC3339)
		r.lists["/api/v1/attendances"] = fmt.Sprintf(`{"user_id":%d,"timestamp":%q}`, p[0], now)
		r.lists["/api/v1/days"] = fmt.Sprintf(`{"user_id":%d,"sessions":[{"code":"sick"}]}`, p[1])
		r.refused = []string{r.email(p[2])}
	})
	if got := r.scan("a"); got != p[3] {
		t.Errorf("the first phone has pupil %d, want %d", got, p[3])
	}
}

func TestPhoneWhoseSignInHasEndedGetsAnotherPupil(t *testing.T) {
	r := newRoom(t)
	first := r.scan("a")
	r.change(func() { r.refused = []string{r.email(first)} })
	r.open("a", "/", http.StatusUnauthorized, "Scan the QR code")
	if r.scan("a") == first {
		t.Errorf("the phone still has pupil %d", first)
	}
}

func TestRateLimitCountsEachPhoneAtOneAddress(t *testing.T) {
	r := newRoom(t)
	r.scan("noisy")
	r.scan("quiet")
	noisy, _ := r.joined("noisy")
	noisy.limiter.SetLimit(0) // No time passes.
	for range phoneBurst {
		r.open("noisy", checkInPath, http.StatusOK, "")
	}
	r.open("noisy", checkInPath, http.StatusTooManyRequests, "Too many requests")
	r.open("quiet", checkInPath, http.StatusOK, "")
}

func TestMorningAndPagesNeverUseThePupilsOfTheAudience(t *testing.T) {
	r := newRoom(t)
	m := NewMorning(MorningConfig{Balancer: r.balancer.Base, Accounts: r.school.Accounts, SetAside: r.setAside()})
	defer m.Close()
	people, err := m.simulatedPeople(t.Context(), r.balancer)
	if err != nil {
		t.Fatal(err)
	}
	if slices.ContainsFunc(people, func(u api.User) bool { return slices.Contains(r.pupils, u.ID) }) {
		t.Error("the demo may check in a pupil of the audience")
	}
	if want := len(r.school.Users) - len(r.school.Accounts) - maxPhones; len(people) != want {
		t.Errorf("the demo may check in %d people, want %d", len(people), want)
	}
}

func TestReportCountsEachDecisionAboutTheAudienceOnce(t *testing.T) {
	r := newRoom(t)
	read := func(a *audience) (report AudienceReport) {
		w := httptest.NewRecorder()
		audienceReporter{a, audienceCommand}.ServeHTTP(w, httptest.NewRequest("GET", audiencePath, http.NoBody))
		if err := json.NewDecoder(w.Body).Decode(&report); err != nil || w.Code != http.StatusOK {
			t.Fatal(w.Code, err)
		}
		return report
	}
	decide := func(user uint64, decision string) {
		const event = `{"seq":%d,"user_id":%d,"type":"attendance.%s","data":{%s}}`
		decision, data, _ := strings.Cut(decision, " ")
		r.change(func() { r.events = append(r.events, fmt.Sprintf(event, len(r.events)+1, user, decision, data)) })
	}
	if got := read(nil); got.Link != "" || got.Command != audienceCommand {
		t.Errorf("report without an audience: %+v", got)
	}

	a, b := r.scan("a"), r.scan("b")
	decide(a, "accepted")
	decide(2, "accepted")
	read(r.audience)
	decide(a, "duplicate")
	decide(a, `duplicate "copy_of":1`)
	decide(b, "accepted")
	decide(b, "rejected")
	got := read(r.audience)
	if got.Phones != 2 || got.Accepted != 2 || got.Duplicate != 1 {
		t.Errorf("%d phones, %d accepted and %d duplicates, want 2, 2 and 1", got.Phones, got.Accepted, got.Duplicate)
	}
	if got.Link != "http://192.0.2.15:8200/"+r.code || got.QRPath == "" {
		t.Errorf("link %s has the QR code %q", got.Link, got.QRPath)
	}
}

func TestTakenAddressOfTheAudienceIsNamed(t *testing.T) {
	l, host, err := listenForAudience("127.0.0.1:0", 0)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	_, _, err = listenForAudience(host, 0)
	if err == nil || !strings.Contains(err.Error(), host+" for the audience is taken") {
		t.Errorf("error = %v", err)
	}
}
