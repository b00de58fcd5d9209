package world

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi"
)

// NewUntoldSchool returns a school on Monday at 08:05. Ani's message is held, the gateway has refused Budi's number,
// and Citra's message is held in the class without a teacher.
func NewUntoldSchool(t *testing.T, before ...attendance.Body) School {
	t.Helper()
	s := NewSchool(t)
	s.SetClock(Monday, "08:05")
	s.CallRolls(1, Monday, Monday, AniID, BudiID)
	s.CallRolls(2, Monday, Monday, CitraID)
	for _, body := range before {
		s.Node.SetUp(t, body)
	}

	for _, pupil := range []uint64{AniID, BudiID, CitraID} {
		s.AddGuardian(pupil, AnisPhone)
	}
	s.AddNotice(Monday, AniID, attendance.NoticeWaiting, "")
	s.AddNotice(Monday, BudiID, attendance.NoticeFailed, "number")
	s.AddNotice(Monday, CitraID, attendance.NoticeWaiting, "")
	return s
}

// KeepsOpenItems is what the sender of this release stores before its first notice.
var KeepsOpenItems = attendance.PutItem{Name: "open_notices", Value: []byte("1")}

func (s School) WantStatuses(who int, want ...string) {
	s.T.Helper()
	var got []string
	for _, item := range s.Must(who, "GET /notices/pupils", "").Doc["items"].([]any) {
		got = append(got, fmt.Sprint(Object(item)["name"], " ", Object(item)["status"]))
	}
	if !slices.Equal(got, want) {
		s.T.Errorf("the statuses are %q, want %q", got, want)
	}
}

func AnswerAbout(pupil int, act string) string {
	return fmt.Sprintf(`{"user_id":%d,"date":%q,"act":%q}`, pupil, Monday, act)
}

// GatewayForm sets a gateway on loopback that is not marked as private, so no request can reach it.
const GatewayForm = "url=http://127.0.0.1:1/&body=to%3D{phone}%26text%3D{text}&pause_seconds=5&language=id"

// The mother of Ani, as it is typed, and the parts of it that must stay private.
const (
	AnisMother   = `{"user_id":3,"relation":"mother","name":" Wagiyem ","phone":"0800-1111-2233"}`
	MothersName  = "Wagiyem"
	MothersPhone = "2233"
)

var contactLink = regexp.MustCompile(
	`href="(https://wa\.me/[^"]*)" target="_blank" rel="noreferrer"|href="(tel:[^"]*|/people/\d+/guardians)"`)

// Contacts returns the targets of the buttons that contact guardians, one a line.
func (s School) Contacts(who int, path string) string {
	s.T.Helper()
	var targets []string
	for _, m := range contactLink.FindAllStringSubmatch(s.Page(who, path), -1) {
		target, err := url.PathUnescape(html.UnescapeString(m[1] + m[2]))
		if err != nil {
			s.T.Fatal(err)
		}
		targets = append(targets, target)
	}
	return strings.Join(targets, "\n")
}

const (
	LinkPath   = "/api/v1/users/{user}/guardian-link"
	AnisPhone  = "6281234567890"
	AnisPage   = "/family/3"
	AnisReport = AnisPage + "/report"
)

var AnisLink = attendance.Link{UserID: AniID, Change: attendance.LinkIssued, Secret: "0123456789abcdefghjkmnpqrs"}

func (w *World) AddGuardian(pupil uint64, phone attendance.PhoneNumber) {
	w.T.Helper()
	w.Node.SetUp(w.T, attendance.PutFact{Content: attendance.Guardian{UserID: pupil, Name: "Wagiyem", Phone: phone}})
}

// Parent is the browser of a guardian, in English.
type Parent struct {
	School
	Client *http.Client
}

// NewFamily returns a school on Monday at 09:00, and a device that has opened Ani's link.
func NewFamily(t *testing.T, options ...func(*httpapi.Config)) (School, Parent) {
	t.Helper()
	s := NewSchool(t, options...)
	s.AddGuardian(AniID, AnisPhone)
	s.Node.SetUp(t, attendance.PutFact{Content: AnisLink})
	s.SetClock(Monday, "09:00")
	mother := s.NewParent()
	mother.Try(AnisLink.Code(), "7890", http.StatusOK, "Ani X-1")
	return s, mother
}

func (s School) NewParent() Parent {
	p := Parent{s, s.Browser()}
	GetPage(s.World, p.Client, "/?lang=en")
	return p
}

// Has checks the status and some words of a page, and returns its markup.
func (p Parent) Has(r Reply, status int, words ...string) string {
	p.T.Helper()
	p.Want(r, status, "")
	WantParts(p.T, WordsOf(string(r.Bytes)), words...)
	return string(r.Bytes)
}

func (p Parent) Open(path string, status int, words ...string) string {
	p.T.Helper()
	r, _ := GetPage(p.World, p.Client, path)
	return p.Has(r, status, words...)
}

func (p Parent) Post(path, body string, status int, words ...string) string {
	p.T.Helper()
	fields, err := url.ParseQuery(body)
	if err != nil {
		p.T.Fatal(err)
	}
	r, _ := PostPage(p.World, p.Client, path, fields)
	return p.Has(r, status, words...)
}

func (p Parent) Try(code, digits string, status int, words ...string) string {
	p.T.Helper()
	return p.Post("/family", "k="+code+"&digits="+digits, status, words...)
}

// CodeIn returns the code of the link in a response of the API.
func CodeIn(r Reply) string {
	_, code, _ := strings.Cut(fmt.Sprint(r.At("url")), "/family?k=")
	return code
}

// AddNotice stores a notice about an absence, as the leader does. Node 2 leads and does not answer, so one that waits
// is held.
func (s School) AddNotice(date string, pupil uint64, state attendance.NoticeState, fault string) {
	s.T.Helper()
	day, err := attendance.ParseDay(date)
	if err != nil {
		s.T.Fatal(err)
	}
	key := attendance.NoticeKey{UserID: pupil, Day: day, Session: 1, About: attendance.Absent, Phone: "6281234567890"}
	s.Node.SetUp(s.T, attendance.PutFact{Content: attendance.Notice{
		NoticeKey: key, GroupID: uint64(GroupOf[int(pupil)]), Code: key.About, State: state, Fault: fault,
		Due: attendance.MillisOf(s.Clock.Now()), Expires: attendance.MillisOf(day.Time()) + 7*3_600_000,
	}})
}

func (s School) WantNotices(who int, query string, want ...string) {
	s.T.Helper()
	r := s.Must(who, "GET /notices"+query, "")
	var got []string
	for _, item := range r.Doc["items"].([]any) {
		n := Object(item)
		got = append(got, fmt.Sprint(n["id"], " ", n["name"], " ", n["state"]))
	}
	if !slices.Equal(got, want) || strings.Contains(string(r.Bytes), "7890") {
		s.T.Errorf("%s has %s, want %q", query, r.Bytes, want)
	}
}
