package world

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/home"
)

const PhoneAgent = "Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/131.0.0.0 Mobile Safari/537.36"

func PasswordForm(current, next, repeated string) string {
	return url.Values{"current_password": {current}, "password": {next}, "repeated_password": {repeated}}.Encode()
}

// IsValid reports whether a token is that of a sign-in.
func (w *World) IsValid(token any) bool {
	w.T.Helper()
	return w.Do(0, "GET", "/api/v1/session", "", "Authorization", fmt.Sprint("Bearer ", token)).StatusCode == http.StatusOK
}

// AwaitSignIns waits until an administrator sees n sign-ins of Ani, and returns them.
func (w *World) AwaitSignIns(t *testing.T, n int) (items []any) {
	t.Helper()
	Await(t, fmt.Sprint(n, " sessions"), func() bool {
		items, _ = w.Get(AdminID, "/api/v1/users/3/sessions").Doc["items"].([]any)
		return len(items) == n
	})
	return items
}

const (
	LongLeave    = `"first":"2026-12-15","last":"2027-01-14"`
	DecemberOfX1 = "/recap?group_id=1&month=2026-12"
)

// NewAPIToken creates the token of ScriptID, and returns its path.
func (w *World) NewAPIToken() string {
	w.T.Helper()
	r := w.Do(AdminID, "POST", "/api/v1/tokens", `{"name":"nightly","scope":"api"}`)
	w.Want(r, http.StatusCreated, "")
	w.Token[ScriptID] = fmt.Sprint(r.At("token"))
	return fmt.Sprint("/api/v1/tokens/", r.At("id"))
}

// NewTeacherID is the user of AddTeacher.
const NewTeacherID = 7

// AddTeacher puts a second teacher in charge of a group from a day on.
func (s School) AddTeacher(group int, since string) {
	s.T.Helper()
	s.Node.SetUp(s.T, attendance.PutUser{Name: "Baru", Email: "baru@x.id", Role: attendance.Teacher, Active: new(true)})
	s.Token[NewTeacherID] = SignToken(bytes.Repeat([]byte{7}, 32), NewTeacherID, 0, 0, s.Clock.Now().AddDate(0, 0, 29))
	s.Must(AdminID, fmt.Sprintf("POST /groups/%d/join", group),
		fmt.Sprintf(`{"users":[7],"as_teachers":true,"since":%q}`, since))
}

// Reveals reports whether a request succeeds, and its response has a text.
func (s School) Reveals(who int, request, body, text string) bool {
	s.T.Helper()
	method, path, _ := strings.Cut(request, " ")
	r := s.Do(who, method, path, body, "Accept-Language", "en")
	if r.StatusCode/100 != 2 && r.StatusCode != http.StatusForbidden {
		s.T.Fatalf("%s: %s", request, r.Bytes)
	}
	return r.StatusCode/100 == 2 && bytes.Contains(r.Bytes, []byte(text))
}

const (
	TeacherNIP  = "198503122010012015"
	SoundPhrase = "guru suka kopi tubruk"
)

var PublicServer = home.Settings{IsDirect: true}

// StorePassword stores a password as an earlier release or hadir user passwd --local has done.
func (w *World) StorePassword(user uint64, text string) {
	w.T.Helper()
	hash, err := TestCost.Hash(rand.Reader, text)
	if err != nil {
		w.T.Fatal(err)
	}
	w.Node.SetUp(w.T, attendance.SetPassword{UserID: user, PasswordHash: hash})
}

// Guesses sends n wrong passwords, and returns how many were checked.
func (w *World) Guesses(n int, login string, header ...string) (checked int) {
	w.T.Helper()
	for range n {
		if w.SignIn(login, "wrong", header...).StatusCode == http.StatusUnauthorized {
			checked++
		}
	}
	return checked
}

// RouteInfo is a row of the route table.
type RouteInfo struct {
	auth.Route
	Subject string
	Reach   map[string]string // by kind of caller
}

// Public reports whether the route needs no sign-in.
func (r RouteInfo) Public() bool { return r.Access.Public() }

func (w *World) Routes() (table []RouteInfo) {
	for _, r := range w.API.Routes() {
		info := RouteInfo{Route: r, Subject: r.Access.Subject.String(), Reach: make(map[string]string)}
		for kind := range access.Kinds {
			info.Reach[kind.String()] = r.Access.Reach[kind].String()
		}
		table = append(table, info)
	}
	return table
}

// Devices, as users of the harness: of each scope one for all people, and one for a group.
const (
	DeviceID       = -1
	GroupDeviceID  = -2
	DisplayID      = -3
	GroupDisplayID = -4
	KioskID        = -5
	GateID         = -6
)

// ScriptID is an API token of the administrator, as a user of the harness.
const ScriptID = -7

// GroupOf is the class of each person, and the one that the teacher teaches.
var GroupOf = map[int]int{TeacherID: 1, AniID: 1, BudiID: 1, CitraID: 2}

const FormMedia = "application/x-www-form-urlencoded"

const LinksPage = "/groups/1/links"

// LeadsToSignIn reports whether the header of a response redirects to the sign-in page.
func LeadsToSignIn(h http.Header) bool {
	to, err := url.Parse(h.Get("Location"))
	return err == nil && to.Host == "" && to.Path == "/" && !to.Query().Has("did")
}

// The staff of a small school, beside the teacher of X-1. Lina teaches X-2.
const (
	TheHeadmistress = GoneID + 1 + iota
	TheSubstitute
	TheOtherTeacher
)

// The days of the tests about stand-ins: from Tuesday to Friday.
const (
	Jan12, Jan13 = "2027-01-12", "2027-01-13"
	Jan14, Jan15 = "2027-01-14", "2027-01-15"
)

// NewSmallSchool returns a school with a principal on Wednesday 13 January at 07:20. Its staff is group 3.
func NewSmallSchool(t *testing.T, hasWiderRights bool) School {
	t.Helper()
	s := NewSchool(t)
	for _, name := range []string{"Sri", "Bayu", "Lina"} {
		s.Node.SetUp(t, attendance.PutUser{Name: name, Role: attendance.Teacher, Active: new(true)})
	}
	s.Node.SetUp(t, settings.WiderPermissions.Put(hasWiderRights))
	s.Must(AdminID, "POST /duties", `{"user_id":7,"kind":"principal","first":"2026-11-01","last":"2027-06-30"}`)
	s.Must(AdminID, "POST /groups", `{"name":"Guru","kind":"department","members":[2,7,8,9]}`)
	s.Must(AdminID, "POST /groups/2/join", `{"users":[9],"as_teachers":true,"since":"2026-11-01"}`)

	s.SetClock(Jan13, "07:20")
	for _, id := range []int{AdminID, TeacherID, AniID, TheHeadmistress, TheSubstitute, TheOtherTeacher} {
		s.Token[id] = SignToken(bytes.Repeat([]byte{7}, 32), uint64(id), 0, 0, s.Clock.Now().AddDate(0, 0, 29))
	}
	return s
}

// NameBayu makes Bayu the stand-in of X-1.
func (s School) NameBayu(who int, fields string) Reply {
	s.T.Helper()
	return s.Send(who, "POST /duties", `{"user_id":8,"kind":"stand_in","group_id":1,`+fields+`}`)
}

// IsDone reports whether a request has succeeded. A failure must be for lack of permissions, or for a closed month.
func (s School) IsDone(r Reply) bool {
	s.T.Helper()
	if r.StatusCode >= 400 && r.StatusCode != http.StatusForbidden && r.StatusCode != http.StatusConflict {
		s.T.Errorf("status %d: %s", r.StatusCode, WordsOf(string(r.Bytes)))
	}
	return r.StatusCode < 400
}

// WantRepairs checks which days of Ani a user can change: an x for each day that can be. Each way has the same result.
func (s School) WantRepairs(who int, want string, days ...string) {
	s.T.Helper()
	api := func(request, body string) func(string) bool {
		return func(day string) bool { return s.IsDone(s.Send(who, request, fmt.Sprintf(body, day))) }
	}
	for name, may := range map[string]func(day string) bool{
		"roll":       api("POST /roll-calls", `{"group_id":1,"date":%q,"all_present":true}`),
		"correction": api("POST /corrections", `{"user_id":3,"date":%q,"code":"present","reason":"x"}`),
		"note":       api("POST /notes", `{"user_id":3,"first":%q,"code":"sick"}`),
		"page of the roll": func(day string) bool {
			r := s.Get(who, RollOfClass+"?date="+day)
			return s.IsDone(r) && strings.Contains(string(r.Bytes), `<form class="roll`)
		},
		"page of the day": func(day string) bool {
			r := s.Get(who, "/people/3/days/"+day)
			return s.IsDone(r) && strings.Contains(string(r.Bytes), day+`/corrections"`)
		},
		"button": func(day string) bool {
			return s.IsDone(s.Do(who, "POST", "/people/3/notes", "code=sick&first="+day, "Content-Type", FormMedia))
		},
	} {
		got := ""
		for _, day := range days {
			got += map[bool]string{true: "x", false: "."}[may(day)]
		}
		if got != want {
			s.T.Errorf("user %d, %s of %v: got %s, want %s", who, name, days, got, want)
		}
	}
}
