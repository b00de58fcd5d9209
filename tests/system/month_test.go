package system_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/texts/texttest"
	"github.com/hadir-school/hadir/tests/timeshift"
)

// The school has two classes. Bayu has none, and Sri is the principal.
const (
	dewi, yusuf = "Dewi Anggraini", "Yusuf Hakim"
	bayu, sri   = "Bayu Prakoso", "Sri Wahyuni"

	fourthSize, fifthSize = 28, 6
	newPupil              = "Murid Baru"

	maxRollTaps = 4
)

// The days on which something happens, counted from the first school day.
const (
	offlineDay   = 2
	illDay       = 5 // and the next
	newPupilDay  = 10
	latecomerDay = 12
	forgottenDay = 14
)

// TestSchoolWithoutAGateLivesAMonthByTheGuide follows docs/school/first-week.md, homeroom.md and principal.md on
// phones. It notes where each person really was, and compares that with the pages of each day and the signed sheets.
func TestSchoolWithoutAGateLivesAMonthByTheGuide(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	m := &schoolMonth{
		schoolYear: newSchoolYear(t), phones: make(map[string]*phone),
		truth: make(map[string]string), staffTruth: make(map[string]string),
	}

	// The month lies ahead, so that the browser keeps its cookies.
	first := time.Date(timeshift.FutureYear(time.Now()), time.February, 1, 0, 0, 0, 0, time.FixedZone("WIB", 7*3600))
	for day := first; day.Month() == time.February; day = day.AddDate(0, 0, 1) {
		if day.Weekday() != time.Saturday && day.Weekday() != time.Sunday {
			m.days = append(m.days, day)
		}
	}
	m.startAt(m.days[0].AddDate(0, 0, -2).Add(10 * time.Hour))
	m.setUp()

	for m.today = range m.days {
		m.liveDay()
	}
	m.startAt(first.AddDate(0, 1, 0).Add(6 * time.Hour))
	m.closeMonth()
	m.wantStaffCodes()
	m.wantNamesToLeave()
}

// schoolMonth is a school without a gate, with the phones of its staff.
type schoolMonth struct {
	*schoolYear
	phones map[string]*phone // by the name of the owner
	days   []time.Time       // with school
	today  int               // index in days

	truth      map[string]string // the attendance codes of the school days so far, by pupil
	staffTruth map[string]string // the codes of the teachers, by name and date
}

// phone is the browser of a teacher.
type phone struct {
	visitor
	login, password string
}

func pupilOf(class, i int) string { return fmt.Sprintf("Siswa %d-%02d", class, i+1) }

func (m *schoolMonth) setUp() {
	v := m.admin
	v.setUpSchool(awaitMatch(m.t, m.server.Stdout, `http://\S+`)[0], "no")
	v.follow(`a[href$="/setup/enter"]`)
	v.follow("#step-hours a.main")
	v.follow(`form[action="/admin/schedule"] button.main`)

	m.next("/admin/people/import")
	file := "nama,nis,kelas\n"
	for class, size := range map[int]int{4: fourthSize, 5: fifthSize} {
		for i := range size {
			file += fmt.Sprintf("%s,%d,Kelas %d\n", pupilOf(class, i), 260000+100*class+i, class)
			m.truth[pupilOf(class, i)] = ""
		}
	}
	m.importPeople(file)

	m.next("/admin/people/import")
	file = "Daftar Guru\nNama,NUPTK\n"
	for i, name := range []string{dewi, yusuf, bayu, sri} {
		file += fmt.Sprintf("%s,99990000000020%02d\n", name, i)
	}
	m.importPeople(file)
	v.follow(`a[href$="/slips"]`)
	m.handOutSlips()

	v.follow("a.brand")
	v.choose(".classtable tbody tr:nth-child(1) select", dewi)
	v.choose(".classtable tbody tr:nth-child(2) select", yusuf)
	v.follow("#save-heads")
	m.next("/admin/duties")
	v.choose("#vacancies .field:nth-child(1) select", sri)
	v.follow("#vacancies button.main")

	v.open(m.base + "/admin/first-day")
	v.pickDay("#counts_from", m.days[0])
	v.follow("button.main")
}

func (m *schoolMonth) importPeople(file string) {
	m.admin.upload("#file", file)
	m.admin.follow("button.main")
	m.admin.follow(".report button.main")
	m.admin.await("document.querySelector('.report') && !document.querySelector('.report button.main')")
}

// handOutSlips signs each teacher in on a phone, where she chooses her own password.
func (m *schoolMonth) handOutSlips() {
	const read = `[...document.querySelectorAll(".passwordslip")].map((slip) =>
		[slip.querySelector("strong"), ...slip.querySelectorAll("dd")].map((part) => part.textContent))`
	slips, err := chromium.Eval[[][]string](m.admin.Page, read)
	m.admin.check(err)

	for _, slip := range slips {
		p := &phone{newVisitor(m.t, m.browser, chromium.Phone, new(int)), slip[1], slip[2]}
		m.phones[slip[0]] = p
		m.openAddress(slip[0])
		p.password = "lampu dan papan tulis hijau"
		p.fill("#password", p.password)
		p.fill("#repeated_password", p.password)
		p.follow("button.main")
	}
}

// openAddress opens the school's address on a phone with the school's time, and signs in if that is needed.
func (m *schoolMonth) openAddress(name string) *phone {
	m.t.Helper()
	p := m.phones[name]
	p.check(p.ShiftClock(m.shift))
	p.open(m.base + "/?lang=en")

	if p.has("#login") {
		p.fill("#login", p.login)
		p.fill("#password", p.password)
		p.follow("button.main")
	}
	*p.clicks = 0
	return p
}

// at starts the server at a time of today. The phones are in their pockets meanwhile.
func (m *schoolMonth) at(hour, minute time.Duration) {
	m.t.Helper()
	for _, p := range m.phones {
		p.open("about:blank")
	}
	m.startAt(m.days[m.today].Add(hour*time.Hour + minute*time.Minute))
}

func (m *schoolMonth) liveDay() {
	for pupil := range m.truth {
		m.truth[pupil] += "H"
	}
	if m.today == illDay {
		m.nameStandIn()
	}

	m.at(7, 12)
	m.openAddress(sri).wantText("#summary", "2 rolls not taken yet")
	m.phones[sri].wantNoGate()
	m.checkIn(sri)
	if m.today != illDay && m.today != illDay+1 {
		m.checkIn(bayu)
	}
	if m.today != forgottenDay {
		m.takeRoll(yusuf, "", "")
	}

	missing := pupilOf(4, 3*m.today%fourthSize)
	switch m.today {
	case offlineDay:
		m.takeRollOffline(missing)
	case illDay, illDay + 1:
		m.openAddress(dewi).wantText("main", bayu+" is covering for you today")
		m.openAddress(bayu).wantText("main", "You are covering for "+dewi)
		m.takeRoll(bayu, missing, "excused")
		m.noteTeacher(dewi, "sick")
	case illDay + 2:
		m.openAddress(bayu).await(`!document.body.innerText.includes("Kelas 4")`)
		m.takeRoll(dewi, missing, "absent")
	case newPupilDay:
		m.takeRoll(dewi, missing, "sick")
		m.admitPupil()
	case latecomerDay:
		m.takeRoll(dewi, missing, "absent")
		m.at(7, 45)
		m.openAddress(dewi).click(".people [name=user_id]")
		m.phones[dewi].wantText(".result", fmt.Sprintf("%d of %[1]d present", fourthSize+1))
		m.note(missing, "T")
	default:
		m.takeRoll(dewi, missing, "sick")
	}
	m.wantOverview()
}

// checkIn is the one tap of a teacher who has no roll call to take.
func (m *schoolMonth) checkIn(teacher string) {
	m.t.Helper()
	m.openAddress(teacher).follow(`form[action="/check-in"] button`)
	m.noteTeacher(teacher, "late") // School has begun at 07:00.
}

func (m *schoolMonth) noteTeacher(teacher, code string) {
	m.staffTruth[teacher+" "+m.days[m.today].Format(time.DateOnly)] = code
}

// note sets where a pupil really was today.
func (m *schoolMonth) note(pupil, letter string) {
	m.truth[pupil] = m.truth[pupil][:len(m.truth[pupil])-1] + letter
}

func (m *schoolMonth) takeRoll(teacher, missing, why string) {
	m.t.Helper()
	p := m.openAddress(teacher)
	p.wantText(".roll", "Roll not taken yet")
	p.wantNoGate()
	m.tapRoll(teacher, missing, why)
	p.wantText(".result", "Taken 07:1")
}

// tapRoll takes the roll call that is open on a teacher's phone. All are there, except the missing one.
func (m *schoolMonth) tapRoll(teacher, missing, why string) {
	m.t.Helper()
	p := m.phones[teacher]
	p.click(".foot [name=all]")
	if missing != "" {
		seat := p.seatOf(missing)
		p.click(seat + " .here")
		p.click(fmt.Sprintf("%s [value=%s]", seat, why))
		m.note(missing, map[string]string{"sick": "S", "excused": "I", "absent": "A"}[why])
	}
	p.click(".foot .save")

	if *p.clicks > maxRollTaps {
		m.t.Errorf("the roll takes %d taps, want at most %d", *p.clicks, maxRollTaps)
	}
	m.noteTeacher(teacher, "present")
}

// takeRollOffline has a classroom in which the phone reaches no server. It is opened again at noon.
func (m *schoolMonth) takeRollOffline(missing string) {
	m.stop()
	p := m.openAddress(dewi)
	p.wantText("main", "The school's server is not responding")
	m.tapRoll(dewi, missing, "sick")
	p.wantText(".roll", "Not sent yet")

	m.at(12, 0)
	m.openAddress(sri).wantText("#summary", "1 of 2 rolls taken")
	m.openAddress(dewi).wantText(".result", "Taken 07:1")
	p.await(`document.querySelector("#unsent").hidden`)
}

// nameStandIn has Dewi report that she is ill for two school days.
func (m *schoolMonth) nameStandIn() {
	m.at(6, 15)
	p := m.openAddress(dewi)
	p.open(m.base + "/history/sick")
	p.onElement("[for=other-dates]", "el.click()")
	p.pickDay(".leavesheet #first", m.days[illDay])
	p.pickDay(".leavesheet #last", m.days[illDay+1])
	p.follow(".leavesheet button.main")

	p = m.openAddress(sri)
	p.wantText("#wanted", dewi+" reported sick today")
	p.follow("#wanted .choices a")
	p.onElement("label.row", fmt.Sprintf(
		`[...document.querySelectorAll("label.row")].find((row) => row.innerText.includes(%q)).click()`, bayu))
	p.follow("button.main")
}

// admitPupil has a pupil join the fourth class at ten, after its roll call.
func (m *schoolMonth) admitPupil() {
	m.at(10, 0)
	m.goHome()
	m.admin.open(m.base + "/admin/people/import")
	m.importPeople("nama,nis,kelas\n" + newPupil + ",269999,Kelas 4\n")
	m.truth[newPupil] = "H"
	m.openAddress(sri).wantText("#summary", "1 pupil not marked")

	p := m.openAddress(dewi)
	p.await(`!document.querySelector("#untaken")`) // The class is taken.
	p.follow(`.people a[href*="roll-call"]`)
	p.click(p.seatOf(newPupil) + " .here")
	p.click(".foot .save")
	p.wantText(".result", fmt.Sprintf("%d of %d present", fourthSize, fourthSize+1))
}

// wantOverview compares the principal's numbers with the truth.
func (m *schoolMonth) wantOverview() {
	m.t.Helper()
	came, due := 0, 0
	for pupil, letters := range m.truth {
		if m.today == forgottenDay && strings.HasPrefix(pupil, "Siswa 5") {
			continue
		}
		due++
		if strings.HasSuffix(letters, "H") || strings.HasSuffix(letters, "T") {
			came++
		}
	}

	p := m.openAddress(sri)
	p.wantText("#summary", fmt.Sprintf("%d of %d pupils are present", came, due))
	if hasShare := strings.Contains(p.text("#summary"), "%"); hasShare == (m.today == forgottenDay) {
		m.t.Errorf("day %d: a percentage needs all rolls, and the overview has %q", m.today, p.text("#summary"))
	}
}

// closeMonth has the principal enter the forgotten roll call from paper, close the month, and read its sheets.
func (m *schoolMonth) closeMonth() {
	p := m.openAddress(sri)
	p.follow("#month-end a")
	p.wantText("#open", "Kelas 5")
	p.follow(`#open a[href*="roll-call"]`)
	p.click(".foot [name=all]")
	p.follow(".foot .save")

	p.await(`document.querySelector("#close") && !document.querySelector("#open")?.innerText.includes("Kelas 5")`)
	p.check(p.BeforeScripts("window.print = () => {}"))
	p.onElement("#close", "el.open = true")
	p.follow("#close button")
	p.wantText("main", "Revision 1")

	const read = `[...document.querySelectorAll(".recap tbody tr")].map((row) =>
		[...row.cells].map((c) => c.textContent))`
	rows, err := chromium.Eval[[][]string](p.Page, read)
	p.check(err)
	isLetter := regexp.MustCompile(`^[HTSIDA?]$`).MatchString
	for pupil, want := range m.truth {
		i := slices.IndexFunc(rows, func(row []string) bool { return slices.Contains(row, pupil) })
		if i < 0 {
			m.t.Fatalf("the sheets lack %s: %q", pupil, rows)
		}
		letters := slices.DeleteFunc(slices.Clone(rows[i]), func(cell string) bool { return !isLetter(cell) })
		if got := strings.Join(letters, ""); got != want {
			m.t.Errorf("%s has %s on the sheet, and was %s", pupil, got, want)
		}
	}
	if sheets := p.text("main"); strings.Contains(sheets, texttest.English(m.t, "sheet.draft")) ||
		!strings.Contains(sheets, yusuf) {
		m.t.Errorf("the sheets are drafts, or lack the staff: %s", sheets)
	}
}

// wantStaffCodes compares the teachers' attendance codes with the truth.
func (m *schoolMonth) wantStaffCodes() {
	const read = `(async () => {
		const get = async (path) => (await (await fetch("/api/v1/" + path)).json()).items;
		const codes = {};
		for (const { id, name } of await get("users?role=teacher")) {
			for (const day of await get("days?from=%s&to=%s&user_id=" + id)) {
				codes[name + " " + day.date] = day.sessions[0]?.code;
			}
		}
		return codes;
	})()`
	m.goHome()
	from, to := m.days[0].Format(time.DateOnly), m.days[len(m.days)-1].Format(time.DateOnly)
	codes, err := chromium.Eval[map[string]string](m.admin.Page, fmt.Sprintf(read, from, to))
	m.admin.check(err)

	for day, want := range m.staffTruth {
		if codes[day] != want {
			m.t.Errorf("%s is %q, want %s", day, codes[day], want)
		}
	}
}

// wantNamesToLeave checks that Dewi's phone drops her class after seven days, and Yusuf's when he signs out.
func (m *schoolMonth) wantNamesToLeave() {
	const hasNames = `JSON.stringify(localStorage).includes("Siswa")`
	p := m.openAddress(yusuf)
	p.await(hasNames)
	p.open(m.base + "/me")
	p.follow("[data-sign-out]")
	p.await("!" + hasNames)

	m.openAddress(dewi).await(hasNames)
	m.phones[dewi].open("about:blank")
	m.stop()
	m.shift += 7*24*time.Hour + time.Minute
	m.openAddress(dewi).wantText("main", "This phone has no roll for this session")
	m.phones[dewi].await("!" + hasNames)
}

// wantText waits until an element has some words.
func (p *phone) wantText(selector, words string) {
	p.t.Helper()
	const has = `document.querySelector(%q)?.innerText.replace(/\s+/g, " ").includes(%q)`
	p.await(fmt.Sprintf(has, selector, words))
}

// wantNoGate fails if the page takes a class that is not taken for one that has not come.
func (p *phone) wantNoGate() {
	p.t.Helper()
	gateWords := regexp.MustCompile("(?i)" + strings.Join([]string{
		texttest.Phrase(p.t, "tallied.not_yet", "not here yet"),
		texttest.Phrase(p.t, "board.quiet", "No one has arrived"),
		texttest.English(p.t, "tallied.absent", `\d`),
	}, "|"))
	if text := p.text("main"); gateWords.MatchString(text) {
		p.t.Errorf("before the roll, a page has: %s", text)
	}
}

// seatOf returns the selector of a pupil's row in the roll call.
func (p *phone) seatOf(name string) string {
	p.t.Helper()
	const find = `[...document.querySelectorAll(".seat")].find((seat) => seat.innerText.includes(%q)).id`
	id, err := chromium.Eval[string](p.Page, fmt.Sprintf(find, name))
	p.check(err)
	return "#" + id
}
