package world

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/school/bulk"
)

const (
	BulkClassSize = 100
	BulkClasses   = bulk.MaxInRequest/BulkClassSize + 1
)

// NewBulkSchool returns a school whose school-wide changes need a job, on the day after November.
func NewBulkSchool(t *testing.T) School {
	t.Helper()
	s := NewSchool(t)
	for class := range uint64(BulkClasses) {
		var bodies []attendance.Body
		join := attendance.Join{GroupID: 3 + class, DayRange: (FirstOfNovember + 1).Onwards()}
		for i := range uint64(BulkClassSize) {
			id := FirstPupil + class*BulkClassSize + i
			bodies = append(bodies, attendance.PutUser{
				Name: fmt.Sprint("Siswa ", id), Email: fmt.Sprint(id, "@sekolah.test"), Role: attendance.Student,
				Active: new(true),
			})
			join.Users = append(join.Users, id)
		}
		group := attendance.PutGroup{Name: fmt.Sprint("XI-", class+1), Kind: attendance.Class}
		s.Node.SetUpAll(t, append(bodies, group, join)...)
	}
	s.SetClock("2026-12-01", "06:00")
	s.Token[AdminID], s.Token[TeacherID] = "", ""
	return s
}

// RunBulk sends a form that starts a job, runs that job, and returns the URL of its page.
func RunBulk(t *testing.T, s School, user int, path, form string) string {
	t.Helper()
	to := s.Form(user, path, form, http.StatusSeeOther).Header.Get("Location")
	waiting := s.Get(user, to)
	if waiting.Header.Get("Refresh") != "1" || !strings.Contains(string(waiting.Bytes), "<progress") {
		t.Fatalf("%s is no progress page", to)
	}

	queue := s.Config.Jobs.(*FakeJobs)
	queue.API = func() *httpapi.API { return s.API }
	if err := queue.Work(t.Context()); err != nil {
		t.Fatal(err)
	}
	return to
}

var (
	nextPartLink  = regexp.MustCompile(`href="([^"]+)" rel="next"`)
	BulkPupilName = regexp.MustCompile(`>Siswa \d+<`)
)

func NextPartOf(page string) string {
	match := nextPartLink.FindStringSubmatch(page)
	if match == nil {
		return ""
	}
	return html.UnescapeString(match[1])
}

func WithoutDemo(c *httpapi.Config) { c.Demo, c.Accounts = nil, nil }

var StepPattern = regexp.MustCompile(`id="step-(\w+)" data-state="(\w+)"`)

// Steps returns the state of each step on a page of the administrator.
func (w *World) Steps(path string) map[string]string {
	w.T.Helper()
	states := make(map[string]string)
	for _, m := range StepPattern.FindAllStringSubmatch(w.WantPage(w.Get(AdminID, path), http.StatusOK), -1) {
		states[m[1]] = m[2]
	}
	return states
}

// LogoForm returns the body of the form that uploads a logo, with a typed address.
func LogoForm(file string) string {
	return "--grenze\r\nContent-Disposition: form-data; name=address\r\n\r\nJl. Mawar 7\r\n" +
		"--grenze\r\nContent-Disposition: form-data; name=logo; filename=a\r\n\r\n" + file + "\r\n--grenze--\r\n"
}

func (w *World) UploadLogo(file string) Reply {
	w.T.Helper()
	return w.Do(AdminID, "POST", "/admin/letterhead", LogoForm(file), "Content-Type", UploadMedia)
}

// SettingsForm returns a form for the present settings, with another window and without the limits of retention.
func (w *World) SettingsForm() string {
	w.T.Helper()
	page := w.WantPage(w.Get(AdminID, "/admin/params"), http.StatusOK)
	return ParamsForm + "&seen=" + SeenField.FindStringSubmatch(page)[1]
}
