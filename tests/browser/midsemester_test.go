package browser_test

import (
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/released"
	"github.com/hadir-school/hadir/tests/system/harness"
	"github.com/hadir-school/hadir/tests/timeshift"
)

// registerRow is what really happened to a pupil, with one attendance code for each school day: H, S, I or A.
type registerRow struct {
	name, class, nisn string
	onPaper, inHadir  string // the three weeks before the school starts with hadir, and its first two days
}

// absences are the columns of the report card.
var absences = []struct{ letter, code string }{{"S", "sick"}, {"I", "excused"}, {"A", "absent"}}

// classRegister contains a namesake in another class, whom the second list must not confuse with the first pupil.
var classRegister = []registerRow{
	{"Ani Contoh", "7A", "0099000001", "HSSHH HHHHH HHSHH", "SH"},
	{"Budi Contoh", "7A", "0099000002", "HHHHA IHHHH HAHHH", "AI"},
	{"Citra Contoh", "7A", "0099000003", "HHHHH HHHHH HHHHH", "HS"},
	{"Dewi Contoh", "7A", "0099000004", "HHHHH HHIIH HHHHH", "HH"},
	{"Eko Contoh", "7A", "0099000005", "HHHHH HHHHH HHHHH", "HH"},
	{"Ani Contoh", "7B", "0099000006", "", ""},
}

func TestSchoolThatStartsInMidSemesterPrintsATrueReportCard(t *testing.T) {
	t.Parallel()
	requireBrowser(t)
	needs.Programs(t, "pdftotext", "pdftotext")
	s := newLateSchool(t)

	monday := time.Date(timeshift.FutureYear(time.Now()), time.January, 22, 0, 0, 0, 0, time.FixedZone("WIB", 7*3600))
	names, numbers := "NO,NAMA,KELAS\n", "Nama,NISN,Rombel Saat Ini\n"
	for i, row := range classRegister {
		names += fmt.Sprintf("%d,%s,%s\n", i+1, row.name, row.class)
		numbers += fmt.Sprintf("%s,%s,%s\n", row.name, row.nisn, row.class)
	}

	s.startAt(monday.Add(7*time.Hour + 10*time.Minute))
	s.setUp()
	s.importList(names, "6 new pupils", "they cannot sign in yet")
	s.countFrom(monday)
	class := s.classID("7A")
	s.takeRoll(class, 0)

	s.startAt(monday.AddDate(0, 0, 1).Add(15 * time.Hour))
	s.signIn(lateAdmin)
	s.importList(numbers, "6 updated", "by the name alone")
	s.wantEachPupilOnce()
	s.takeRoll(class, 1)

	const date = "2 Jan 2006"
	period := "Counted only from " + monday.Format(date)
	s.open(fmt.Sprintf("/recap?view=report_card&group_id=%d&from=%d-01-01&to=%[2]d-06-30", class, monday.Year()))
	s.wantPrinted(func(row registerRow) string { return row.inHadir }, period)

	s.follow("#coverage a.main")
	s.copyPaperRegister()
	included := "Includes totals from the paper register until " + monday.AddDate(0, 0, -1).Format(date)
	text := s.wantPrinted(func(row registerRow) string { return row.onPaper + row.inHadir }, included)
	if strings.Contains(text, period) {
		t.Errorf("the complete report card still says %q", period)
	}
}

var lateAdmin = person{Name: "Admin", Email: "admin@sekolah.example", Password: "tiga layang-layang biru"}

// lateSchool is one server with a shifted clock, and its administrator's tab.
type lateSchool struct {
	*tab
	program string
	args    []string
	server  *harness.Proc
}

func newLateSchool(t *testing.T) *lateSchool {
	t.Helper()
	return newEmptyServer(t, newSetupBrowser(t), released.Current(t), "127.0.0.1")
}

// newSetupBrowser starts a browser that accepts every certificate, because a new school signs its own.
func newSetupBrowser(t *testing.T) *chromium.Browser {
	t.Helper()
	b, err := chromium.Start(chromedp.IgnoreCertErrors)
	must(t, err)
	t.Cleanup(b.Close)
	return b
}

// newEmptyServer prepares a server at a loopback address, and does not start it.
func newEmptyServer(t *testing.T, b *chromium.Browser, program, host string) *lateSchool {
	t.Helper()
	port, err := ports.Free(3)
	must(t, err)
	address := func(i int) string { return net.JoinHostPort(host, strconv.Itoa(port+i)) }
	return &lateSchool{
		tab:     newTab(t, newDevice(t, b, chromium.Desktop), "https://"+address(0)),
		program: program,
		args: []string{
			"serve", "--data-dir", t.TempDir(), "--http-addr", address(0),
			"--peer-addr", address(1), "--gossip-addr", address(2),
		},
	}
}

// startAt starts the server anew. Its clock and the browser's clock then show a time.
func (s *lateSchool) startAt(at time.Time) {
	s.t.Helper()
	isRestart := s.server != nil
	if isRestart {
		must(s.t, s.server.Signal(syscall.SIGTERM))
		_, err := s.server.Wait(within(s.t, time.Minute))
		must(s.t, err)
	}

	shift := time.Until(at)
	server, err := harness.Start("serve", s.program, s.args, []string{"HADIR_TRUST_CLOCK=true", timeshift.Env(shift)})
	must(s.t, err)
	s.t.Cleanup(func() {
		server.Kill()
		if s.t.Failed() {
			s.t.Log(server.Stderr)
		}
	})
	s.server = server
	must(s.t, s.ShiftClock(shift))
	if !isRestart {
		return
	}

	must(s.t, api.Await(within(s.t, time.Minute), func() error {
		isReady, err := chromium.Eval[bool](s.Page, `fetch("/readyz?decide").then((r) => r.ok)`)
		if err == nil && !isReady {
			return errors.New("the server is not ready")
		}
		return err
	}))
}

// follow clicks a link or a button, and waits for the next page.
func (s *lateSchool) follow(selector string) {
	s.t.Helper()
	s.await(fmt.Sprintf(`document.readyState === "complete" && document.querySelector(%q)`, selector))
	value[bool](s.tab, "window.isLeft = true")
	s.click(selector)
	s.await(`!window.isLeft && document.readyState === "complete"`)
}

// openSetup opens the link that an empty server prints.
func (s *lateSchool) openSetup() {
	link, err := s.server.Stdout.Await(within(s.t, time.Minute), regexp.MustCompile(`http://\S+/setup\?\S+`))
	must(s.t, err)
	_, err = s.Open(link[0])
	must(s.t, err)
}

// setUp creates a school without a gate, and accepts the proposed school hours.
func (s *lateSchool) setUp() {
	s.openSetup()
	s.follow(`a[href="/setup/new"]`)
	s.click("#gate [value=no]")
	s.click("#staff_attendance [value=no]")
	for selector, text := range map[string]string{
		"#school": "SMP Contoh", "#name": lateAdmin.Name, "#email": lateAdmin.Email,
		"#password": lateAdmin.Password, "#again": lateAdmin.Password,
	} {
		must(s.t, s.Type(selector, text))
	}
	value[string](s.tab, `document.querySelector("[name=zone]").value = "Asia/Jakarta"`)
	s.follow("button.main")
	s.follow(`a[href$="/setup/enter"]`)

	s.open("/admin?lang=en")
	s.follow("#step-hours a.main")
	s.follow(`form[action="/admin/schedule"] button.main`)
}

// importList checks a file, compares the totals and a warning of the preview, and applies the file.
func (s *lateSchool) importList(file, totals, warning string) {
	s.t.Helper()
	s.open("/admin/people/import")
	value[bool](s.tab, fmt.Sprintf(`{
		const chosen = new DataTransfer();
		chosen.items.add(new File([%q], "pupils.csv"));
		document.querySelector("#file").files = chosen.files;
		true
	}`, file))
	s.follow("button.main")

	s.awaitText(".refusals", warning)
	if got := strings.Join(strings.Fields(s.text("#totals")), " "); got != totals {
		s.fail(fmt.Sprintf("the preview counts %q, want %q", got, totals))
	}
	s.follow(".report button.main")
	s.awaitText("main", "Imported")
}

func (s *lateSchool) countFrom(day time.Time) {
	s.open("/admin/first-day")
	value[string](s.tab, fmt.Sprintf(`document.querySelector("#counts_from").value = %q`, day.Format(time.DateOnly)))
	s.follow("button.main")
}

// items returns a list of the API, as the administrator's browser reads it.
func items[T any](s *lateSchool, path string) []T {
	s.t.Helper()
	return value[[]T](s.tab, fmt.Sprintf(`fetch(%q).then((r) => r.json()).then((page) => page.items)`, "/api/v1"+path))
}

func (s *lateSchool) classID(name string) uint64 {
	s.t.Helper()
	for _, group := range items[person](s, "/groups") {
		if group.Name == name {
			return group.ID
		}
	}
	s.t.Fatalf("the class %s does not exist", name)
	return 0
}

// wantEachPupilOnce compares all accounts of pupils with the register.
func (s *lateSchool) wantEachPupilOnce() {
	s.t.Helper()
	type user struct {
		Name        string
		Identifiers []struct{ Value string }
	}
	var got, want []string
	for _, u := range items[user](s, "/users?role=student") {
		got = append(got, fmt.Sprint(u.Name, " ", u.Identifiers))
	}
	for _, row := range classRegister {
		want = append(want, fmt.Sprintf("%s [{%s}]", row.name, row.nisn))
	}

	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		s.t.Errorf("pupils:\n got %q\nwant %q", got, want)
	}
}

// rowsOf7A returns the pupils whose report card the test prints.
func rowsOf7A() []registerRow {
	return slices.DeleteFunc(slices.Clone(classRegister), func(row registerRow) bool { return row.class != "7A" })
}

// takeRoll takes today's roll call, which is one of the days inHadir.
func (s *lateSchool) takeRoll(class uint64, day int) {
	s.t.Helper()
	const findSeat = `"#" + [...document.querySelectorAll(".seat")].find((seat) => seat.innerText.includes(%q)).id`
	s.open(fmt.Sprintf("/groups/%d/roll-call", class))
	s.clickWhenLoaded(".foot [name=all]")
	for _, row := range rowsOf7A() {
		for _, a := range absences {
			if row.inHadir[day:day+1] != a.letter {
				continue
			}
			seat := value[string](s.tab, fmt.Sprintf(findSeat, row.name))
			s.click(seat + " .here")
			s.click(fmt.Sprintf("%s [value=%s]", seat, a.code))
		}
	}
	s.follow(".foot .save")
}

// copyPaperRegister types the days onPaper into the open form for earlier totals, and saves it.
func (s *lateSchool) copyPaperRegister() {
	for _, row := range rowsOf7A() {
		for _, a := range absences {
			if days := strings.Count(row.onPaper, a.letter); days > 0 {
				must(s.t, s.Type(fmt.Sprintf("[aria-label^=%q][data-code=%s]", row.name, a.code), fmt.Sprint(days)))
			}
		}
	}
	s.follow(".earlier button.main")
}

// wantPrinted prints the open report card, and returns its text. The card must contain a note, and for each pupil the
// counts of the attendance codes that days returns.
func (s *lateSchool) wantPrinted(days func(registerRow) string, note string) string {
	s.t.Helper()
	pdf, err := s.PDF()
	must(s.t, err)
	text := strings.Join(pagesOf(s.t, pdf), " ")

	var table []string
	for i, row := range rowsOf7A() {
		table = append(table, fmt.Sprint(i+1), row.nisn, row.name)
		for _, a := range absences {
			table = append(table, fmt.Sprint(strings.Count(days(row), a.letter)))
		}
	}
	for _, want := range []string{note, strings.Join(table, " ")} {
		if !strings.Contains(text, want) {
			s.t.Errorf("the printed report card lacks %q:\n%s", want, text)
		}
	}
	return text
}
