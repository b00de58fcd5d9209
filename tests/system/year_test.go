package system_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/released"
	"github.com/hadir-school/hadir/tests/system/harness"
	"github.com/hadir-school/hadir/tests/timeshift"
)

// The school has the years VII to IX, each with the classes A to D.
const (
	yearClasses  = 12
	yearTeachers = 25
	classSize    = 33
	gradeSize    = 4 * classSize
)

// These bound the clicks and filled fields of the administrator.
const (
	maxSetupActions   = 71 // includes opening and printing a second part of the cards
	maxNewYearActions = 23
)

// TestSchoolLivesAYearByTheGuide follows docs/school/first-week.md and school-year.md in a browser. Between the days
// the server restarts with a later clock. Only a pupil whose card was on a printed page can check in.
func TestSchoolLivesAYearByTheGuide(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	y := newSchoolYear(t)

	// The first day is Wednesday, 31 January. The next school year begins on Monday, 16 July.
	zone, year := time.FixedZone("WIB", 7*3600), timeshift.FutureYear(time.Now())
	february := time.Date(year, time.February, 1, 0, 0, 0, 0, zone)
	first := february.AddDate(0, 0, -1)
	july := time.Date(year, time.July, 16, 0, 0, 0, 0, zone)

	y.startAt(first.AddDate(0, 0, -7).Add(10 * time.Hour))
	y.setUp(first)
	y.wantActions("the setup", maxSetupActions)

	y.liveMorning(first, 3*gradeSize, 0)
	y.startAt(february.Add(6 * time.Hour))
	y.closeLastMonth()
	t.Logf("closing the month: %d actions", y.actions)
	y.actions = 0

	y.startAt(july.AddDate(0, 0, -21).Add(10 * time.Hour))
	y.goHome()
	y.prepareYear(july)
	y.liveMorning(july, 3*gradeSize+1, gradeSize-1)
	y.wantActions("the new year", maxNewYearActions)

	y.goHome()
	y.admin.await("!document.querySelector('#checklist, #cardless, #classless, [id^=lapse-]')")
}

// schoolYear is a school on one server, with its administrator and its kiosk.
type schoolYear struct {
	t                  *testing.T
	program, dir, base string
	env                []string
	server             *harness.Proc
	shift              time.Duration // of the server's clock

	browser      *chromium.Browser
	admin, kiosk visitor
	actions      int
	printed      []string // the names on all printed cards
}

func newSchoolYear(t *testing.T) *schoolYear {
	t.Helper()
	requireBrowser(t)
	port, err := ports.Free(3)
	must(t, err)
	y := &schoolYear{t: t, program: released.Current(t), dir: t.TempDir(), base: "https://" + ports.Loopback(port)}
	y.env = []string{
		"HADIR_HTTP_ADDR=" + ports.Loopback(port), "HADIR_PEER_ADDR=" + ports.Loopback(port+1),
		"HADIR_GOSSIP_ADDR=" + ports.Loopback(port+2), "HADIR_TRUST_CLOCK=true",
	}

	y.browser, err = chromium.Start(chromedp.IgnoreCertErrors)
	must(t, err)
	t.Cleanup(y.browser.Close)
	y.admin = newVisitor(t, y.browser, chromium.Desktop, &y.actions)
	y.kiosk = newVisitor(t, y.browser, chromium.Desktop, &y.actions)
	return y
}

func (y *schoolYear) stop() {
	y.t.Helper()
	if y.server == nil || y.server.Ended() {
		return
	}
	must(y.t, y.server.Signal(syscall.SIGTERM))
	_, err := y.server.Wait(within(y.t, time.Minute))
	must(y.t, err)
}

// startAt starts the server anew, with its clock at a time.
func (y *schoolYear) startAt(at time.Time) {
	y.t.Helper()
	y.stop()
	y.shift = time.Until(at)
	args := []string{"-C", y.dir, "-u", "JOURNAL_STREAM", "-u", "INVOCATION_ID", y.program, "serve"}
	server, err := harness.Start("serve", "env", args, append(slices.Clip(y.env), timeshift.Env(y.shift)))
	must(y.t, err)
	y.t.Cleanup(server.Kill)

	isFirst := y.server == nil
	y.server = server
	awaitMatch(y.t, server.Stderr, "waiting for the setup|node is up")
	if !isFirst {
		y.awaitReady()
	}
}

// awaitReady waits until the server can decide.
func (y *schoolYear) awaitReady() {
	y.t.Helper()
	must(y.t, api.Await(within(y.t, time.Minute), func() error {
		isReady, err := chromium.Eval[bool](y.admin.Page, `fetch("/readyz?decide").then((r) => r.ok)`)
		if err == nil && !isReady {
			err = errors.New("the server is not ready")
		}
		return err
	}))
}

// goHome opens the school's address, and signs in if the session has ended. That is no part of a task.
func (y *schoolYear) goHome() {
	y.t.Helper()
	v := y.admin
	v.clicks = new(int)
	v.open(y.base + "/")
	if v.has("#login") {
		v.fill("#login", firstAdmin)
		v.fill("#password", firstPassword)
		v.follow("button.main")
	}
}

func (y *schoolYear) wantActions(task string, most int) {
	y.t.Helper()
	y.t.Logf("%s: %d actions", task, y.actions)
	if y.actions > most {
		y.t.Errorf("%s takes more than %d actions", task, most)
	}
	y.actions = 0
}

// next follows the row that names the next step, which must lead to a path.
func (y *schoolYear) next(path string) {
	y.t.Helper()
	y.admin.follow(fmt.Sprintf("#next-step a[href^=%q]", path))
}

func (y *schoolYear) setUp(first time.Time) {
	v := y.admin
	v.setUpSchool(awaitMatch(y.t, y.server.Stdout, `http://\S+`)[0], "yes")
	v.follow(`a[href$="/setup/enter?sheet"]`)
	v.fill("#current_password", firstPassword)
	v.follow("button.main")
	v.print()
	v.follow(`main a[href="/admin"]`)

	v.follow("#step-hours a.main")
	v.follow(`form[action="/admin/schedule"] button.main`)
	y.next("/admin/people/import")
	y.importPupils(0, "VII", "VIII", "IX")
	y.next("/admin/people/import")
	y.importTeachers()
	y.chooseTeachers()

	y.next("/admin/calendar")
	y.importHolidays(first.AddDate(0, 2, 0), first.AddDate(0, 2, 4))
	y.next("/admin/cards")
	y.printCards()
	y.next("/admin/tokens")
	v.pair(y.kiosk)

	v.follow("a.brand")
	v.follow(`[name=aside][value=backup]`)
	v.pickDay("#counts_from", first)
	v.follow("#step-counting button.main")
	v.await("!document.querySelector('#checklist')")
}

// importPupils imports four classes for each of some years, in the layout of Dapodik. The pupils are numbered from n.
func (y *schoolYear) importPupils(n int, years ...string) {
	var file strings.Builder
	file.WriteString("Nama,NIPD,HP,Rombel Saat Ini\n")
	for _, year := range years {
		for i := range gradeSize {
			fmt.Fprintf(&file, "Siswa %d,%d,0800%08d,%s %c\n", n, 260000+n, n, year, 'A'+i/classSize)
			n++
		}
	}

	v := y.admin
	v.upload("#file", file.String())
	v.follow("button.main")
	v.click(`[name=phone_owner][value=mother]`)
	v.follow(".report button.main")
	v.follow(".report button.main")
}

func teacherName(i int) string { return fmt.Sprint("Guru ", i) }

// importTeachers ends on the first page, after it has printed the password slips.
func (y *schoolYear) importTeachers() {
	var file strings.Builder
	file.WriteString("Daftar Guru\nNama,NUPTK\n")
	for i := range yearTeachers {
		fmt.Fprintf(&file, "%s,99990000000020%02d\n", teacherName(i), i)
	}

	v := y.admin
	v.upload("#file", file.String())
	v.follow("button.main")
	v.follow(".report button.main")
	v.follow(`a[href$="/slips"]`)
	v.print()
	v.follow("a.brand")
}

// chooseTeachers picks the homeroom teacher of each class on the first page, and then fills all duties.
func (y *schoolYear) chooseTeachers() {
	v := y.admin
	for i := range yearClasses {
		v.choose(fmt.Sprintf(".classtable tbody tr:nth-child(%d) select", i+1), teacherName(i))
	}
	v.follow("#save-heads")

	y.next("/admin/duties")
	const duties = 7 // These are the principal, the counsellor, and five days at the front desk.
	for i := range duties {
		v.choose(fmt.Sprintf("#vacancies .field:nth-child(%d) select", i+1), teacherName(yearClasses+i))
	}
	v.follow("#vacancies button.main")
}

// importHolidays imports the days off from one day to another, and some single ones.
func (y *schoolYear) importHolidays(from, to time.Time, single ...time.Time) {
	file := "tanggal,sampai,nama\n"
	file += fmt.Sprintf("%s,%s,Libur sekolah\n", from.Format(time.DateOnly), to.Format(time.DateOnly))
	for _, day := range single {
		file += day.Format(time.DateOnly) + ",,Libur nasional\n"
	}

	y.admin.upload("#calendar", file)
	y.admin.follow(`form[action="/admin/calendar/preview"] button`)
	y.admin.follow(`form[action="/admin/calendar/import"] button.main`)
}

// printCards prints every part of the missing cards, from the page of cards.
func (y *schoolYear) printCards() {
	const nextPart = "#parts a[rel=next]"
	v := y.admin
	v.follow("main button.main")
	y.printPart()
	for v.has(nextPart) {
		v.follow(nextPart)
		y.printPart()
	}
}

// printPart prints the cards on the page, and records their holders.
func (y *schoolYear) printPart() {
	v := y.admin
	v.print()

	const holders = `[...document.querySelectorAll(".idcard .holder")].map((p) => p.textContent)`
	names, err := chromium.Eval[[]string](v.Page, holders)
	v.check(err)
	y.printed = append(y.printed, names...)
}

// prepareYear follows the checklist in June. A pupil of the last year repeats it.
func (y *schoolYear) prepareYear(first time.Time) {
	v := y.admin
	v.follow("#step-promotion a.main")
	v.pickDay("#on", first)
	v.fill("#who", fmt.Sprint(260000+2*gradeSize))
	v.follow(`form[action="/admin/promotion"] button.main`)

	y.next("/admin/people/import")
	y.importPupils(3*gradeSize, "VII")
	y.next("/admin/cards")
	y.printCards()
	y.next("/admin/groups")
	v.follow("#save-heads")
	y.next("/admin/calendar")
	y.importHolidays(first.AddDate(0, 0, -14), first.AddDate(0, 0, -1), first.AddDate(0, 0, 36))
}

// liveMorning shows each printed card at 06:30, and checks at 10:00 that all pupils are present. The graduates stay at
// home, because their accounts have ended on the day before.
func (y *schoolYear) liveMorning(day time.Time, pupils, graduates int) {
	y.t.Helper()
	y.stop()
	cards, leavers := y.printedCodes(day.AddDate(0, 0, -1))
	if leavers != graduates {
		y.t.Fatalf("%d accounts end before %s, want %d", leavers, day.Format(time.DateOnly), graduates)
	}
	y.startAt(day.Add(6*time.Hour + 30*time.Minute))

	const read = `fetch("/kiosk/cards", {
		method: "POST", headers: { "Content-Type": "application/json" },
		body: JSON.stringify({ type: "in", card: %q, client_time: %q }),
	}).then(async (r) => (r.ok ? "" : r.text()))`
	for _, card := range cards {
		now := time.Now().Add(y.shift).Format(time.RFC3339)
		refusal, err := chromium.Eval[string](y.kiosk.Page, fmt.Sprintf(read, card, now))
		y.kiosk.check(err)
		if refusal != "" {
			y.t.Fatalf("the kiosk refuses a printed card: %s", refusal)
		}
	}

	y.startAt(day.Add(10 * time.Hour))
	y.goHome()
	today := y.admin.text("#summary .headline") + " " + y.admin.text("#summary .chips .present")
	n := fmt.Sprint(pupils)
	want := []string{"100", n, n, n} // These are the share, who came of how many, and who was on time.
	if !slices.Equal(regexp.MustCompile(`\d+`).FindAllString(today, -1), want) {
		y.t.Errorf("%s: %q, want all %d pupils at school", day.Format(time.DateOnly), today, pupils)
	}
	y.admin.await("!document.querySelector('#summary .absent, #summary .unknown')")
}

// printedCodes returns the codes on the printed cards. Pages have them only as pictures, so it reads them from the
// files of the stopped server. It leaves out the people whose accounts end with lastDay, and counts them.
func (y *schoolYear) printedCodes(lastDay time.Time) (codes []string, leavers int) {
	y.t.Helper()
	state, err := store.OpenState(filepath.Join(y.dir, "data", "state.db"), store.Options{})
	must(y.t, err)
	defer func() { must(y.t, state.Close()) }()

	must(y.t, state.View(func(tx *store.ReadTx) error {
		for id := uint64(1); id < tx.Meta().NextUser; id++ {
			u, err := tx.User(id)
			if err != nil {
				return err
			}
			if u.LastDay.String() == lastDay.Format(time.DateOnly) {
				leavers++
				continue
			}
			if slices.Contains(y.printed, u.Name) {
				codes = append(codes, u.PrintedCard)
			}
		}
		return nil
	}))
	return codes, leavers
}

// closeLastMonth closes January for all classes, on 1 February.
func (y *schoolYear) closeLastMonth() {
	y.goHome()
	v := y.admin
	v.follow("#month-end a")
	v.click("#close summary") // The form is folded, because the teachers have not checked out.
	v.follow("#close button")
	v.await("document.querySelector('.done')")
}
