package http_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/longtest"
)

// TestUndoneMistakesLeaveNoTrace lets two schools live the same random days. One of them makes a mistake of each kind,
// and undoes it at once or days later. After each undo and a further day, both give every viewer the same responses.
func TestUndoneMistakesLeaveNoTrace(t *testing.T) {
	t.Parallel()
	runs := 1
	if longtest.Enabled(t) {
		runs = 40
	}
	for run := range runs {
		t.Run(fmt.Sprint(run), func(t *testing.T) {
			t.Parallel()
			seed := sha256.Sum256(fmt.Append(nil, os.Getenv("HADIR_SEED"), "/", run))
			p := newSchoolPair(t, rand.New(rand.NewChaCha8(seed)))

			kinds := slices.Sorted(maps.Keys(mistakes))
			p.Shuffle(len(kinds), func(i, j int) { kinds[i], kinds[j] = kinds[j], kinds[i] })
			for _, kind := range kinds {
				p.mistakeAndUndo(kind)
			}
		})
	}
}

// A mistake changes the erring school with one press, and returns the people whom it concerns.
var mistakes = map[string]func(*schoolPair) []int{
	"roll call":   (*schoolPair).wrongRollCall,
	"check-in":    (*schoolPair).wrongCheckIn,
	"correction":  (*schoolPair).wrongCorrection,
	"group leave": (*schoolPair).wrongGroupLeave,
	"departure":   (*schoolPair).wrongDeparture,
	"departures":  (*schoolPair).wrongDepartures,
	"import":      (*schoolPair).wrongImport,
	"removal":     (*schoolPair).wrongRemoval,
}

// The pair adds a teacher and some pupils to the sample school.
const (
	pairTeacher = world.GoneID + 1 + iota // is the homeroom teacher of X-2, and has the front desk
	pairFirstPupil
	pairPupils = 8
)

// schoolPair is a school that makes mistakes, and one that does not.
type schoolPair struct {
	*rand.Rand
	t            *testing.T
	erring, twin *office
	classes      map[int][]int // pupils by group
	first, today attendance.Day
	called       map[string]bool // the roll calls that exist, by class and day
}

func newSchoolPair(t *testing.T, r *rand.Rand) *schoolPair {
	t.Helper()
	first, err := attendance.ParseDay(world.Monday)
	if err != nil {
		t.Fatal(err)
	}
	p := &schoolPair{
		Rand: r, t: t, erring: &office{}, twin: &office{}, first: first, today: first,
		classes: map[int][]int{1: {world.AniID, world.BudiID}, 2: {world.CitraID}}, called: make(map[string]bool),
	}
	p.erring.School, p.erring.importer = newImportingSchool(t)
	p.twin.School, p.twin.importer = newImportingSchool(t)

	p.both(world.AdminID, "POST /users", `{"name":"Piket","role":"teacher"}`)
	p.both(world.AdminID, "POST /groups/2/join", `{"users":[%d],"as_teachers":true,"since":"2026-11-01"}`, pairTeacher)
	p.both(world.AdminID, "POST /duties", `{"user_id":%d,"kind":"front_desk","first":%q,"last":"2027-06-30"}`,
		pairTeacher, world.Monday)
	for id := pairFirstPupil; id < pairFirstPupil+pairPupils; id++ {
		class := 1 + id%2
		p.classes[class] = append(p.classes[class], id)
		p.both(world.AdminID, "POST /users", `{"name":%q,"role":"student","identifiers":[{"kind":"nis","value":"%d"}]}`,
			pairName(id), 1000+id)
		p.both(world.AdminID, fmt.Sprintf("POST /groups/%d/join", class), `{"users":[%d],"since":"2026-11-01"}`, id)
		p.both(world.AdminID, "POST /guardians", `{"user_id":%d,"name":"Ibu","phone":"0812345600%02d"}`, id, id)
	}
	p.liveDay(nil)
	return p
}

// pairName returns a name that resembles no other.
func pairName(id int) string {
	names := strings.Fields("Dewi Eko Fitri Galih Hana Indra Joko Kirana Lukman Maya Nanda")
	return names[id-pairFirstPupil]
}

// both sends a request to both schools.
func (p *schoolPair) both(who int, request, format string, args ...any) {
	p.t.Helper()
	p.erring.Must(who, request, fmt.Sprintf(format, args...))
	p.twin.Must(who, request, fmt.Sprintf(format, args...))
}

// err sends a request to the erring school alone.
func (p *schoolPair) err(request, format string, args ...any) {
	p.t.Helper()
	body := fmt.Sprintf(format, args...)
	p.t.Log(p.today, request, body)
	p.erring.Must(world.AdminID, request, body)
}

// at sets the clocks, and gives everybody a new session.
func (p *schoolPair) at(clock string) {
	for _, o := range []*office{p.erring, p.twin} {
		o.SetClock(p.today.String(), clock)
		o.Node.SetUp(p.t, attendance.BeginDay{})
		for id := world.AdminID; id < pairFirstPupil+pairPupils; id++ {
			epoch := o.StoredUser(uint64(id)).SignInEpoch
			o.Token[id] = world.SignToken(bytes.Repeat([]byte{7}, 32), uint64(id), epoch, 0,
				o.Clock.Now().AddDate(0, 0, 1))
		}
	}
}

func anyOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func (p *schoolPair) pupils() []int { return slices.Concat(p.classes[1], p.classes[2]) }

// recentDay returns today or one of the last days, but no Sunday.
func (p *schoolPair) recentDay() attendance.Day {
	day := max(p.first, p.today-attendance.Day(p.IntN(4)))
	if (day-p.first)%7 == 6 {
		day--
	}
	return day
}

// marks returns the JSON of a random roll call. It has at least one mark.
func (p *schoolPair) marks(class int) string {
	var marks []string
	for i, id := range p.classes[class] {
		if i == 0 || p.IntN(4) > 0 {
			code := anyOf(p.Rand, "present", "present", "present", "late", "absent", "sick", "excused")
			marks = append(marks, fmt.Sprintf(`{"user_id":%d,"code":%q}`, id, code))
		}
	}
	return strings.Join(marks, ",")
}

// liveDay lives the morning of the next school day. It enters nothing about the people in except, whom a mistake that
// still stands may keep from checking in.
func (p *schoolPair) liveDay(except []int) {
	p.today++
	if (p.today-p.first)%7 == 6 {
		p.today++
	}
	isExcepted := func(id int) bool { return slices.Contains(except, id) }
	pupils := slices.DeleteFunc(p.pupils(), isExcepted)
	arrive := func(clock string, oneIn int) {
		p.at(clock)
		pupils = slices.DeleteFunc(pupils, func(id int) bool {
			comes := p.IntN(oneIn) == 0
			if comes {
				p.both(world.DeviceID, "POST /checkins", `{"user_id":%d,"type":"in"}`, id)
			}
			return comes
		})
	}

	arrive("06:50", 2)
	arrive("07:20", 3)
	for class := 1; class <= len(p.classes); class++ {
		if p.IntN(2) == 0 && !slices.ContainsFunc(p.classes[class], isExcepted) {
			p.both(world.AdminID, "POST /roll-calls", `{"group_id":%d,"date":%q,"marks":[%s]}`,
				class, p.today, p.marks(class))
			p.called[fmt.Sprint(class, p.today)] = true
		}
	}
	p.at("09:00")
	for _, id := range pupils {
		switch p.IntN(4) {
		case 0:
			p.both(world.AdminID, "POST /notes", `{"user_id":%d,"first":%q,"last":%q,"code":"sick"}`, id, p.today,
				p.today+1)
		case 1:
			p.both(world.AdminID, "POST /corrections", `{"user_id":%d,"date":%q,"code":"excused","reason":"x"}`, id,
				p.today)
		}
	}
}

func (p *schoolPair) mistakeAndUndo(kind string) {
	p.at("09:30")
	before := p.erring.StoredMeta().Seq
	people := mistakes[kind](p)
	seq := p.erring.StoredMeta().Seq
	if seq == before {
		p.t.Fatalf("the wrong %s has stored nothing", kind)
	}

	for range p.IntN(3) {
		p.liveDay(people)
	}
	p.at("10:00")
	p.err(fmt.Sprintf("POST /events/%d/undo", seq), "{}")
	p.compare("after the undo of the " + kind)

	p.liveDay(nil)
	p.at("16:00")
	p.compare("a day after the undo of the " + kind)
	p.liveDay(nil)
}

// world.WrongRollCall saves a roll call that should not exist, once or twice.
func (p *schoolPair) wrongRollCall() []int {
	class, day := 1+p.IntN(2), p.recentDay()
	for p.called[fmt.Sprint(class, day)] {
		p.liveDay(nil)
		p.at("09:30")
		class, day = 1+p.IntN(2), p.recentDay()
	}
	for range 1 + p.IntN(2) {
		p.err("POST /roll-calls", `{"group_id":%d,"date":%q,"marks":[%s]}`, class, day, p.marks(class))
	}
	return nil
}

func (p *schoolPair) wrongCheckIn() []int {
	p.err("POST /checkins", `{"user_id":%d,"type":%q}`, anyOf(p.Rand, p.pupils()...), anyOf(p.Rand, "in", "out"))
	return nil
}

func (p *schoolPair) wrongCorrection() []int {
	change := anyOf(p.Rand, `"in":"06:40"`, `"out":"09:10"`, `"code":"absent"`)
	p.err("POST /corrections", `{"user_id":%d,"date":%q,%s,"reason":"x"}`,
		anyOf(p.Rand, p.pupils()...), p.recentDay(), change)
	return nil
}

func (p *schoolPair) wrongGroupLeave() []int {
	class := 1 + p.IntN(2)
	p.err("POST /note-batches", `{"group_ids":[%d],"first":%q,"last":%q,"code":"on_duty"}`,
		class, p.recentDay(), p.today+attendance.Day(p.IntN(5)))
	return p.classes[class] // Their leave would change what a roll call stores.
}

// lastDay returns a day of the last or the next days.
func (p *schoolPair) lastDay() attendance.Day { return p.recentDay() + attendance.Day(p.IntN(4)) }

func (p *schoolPair) wrongDeparture() []int {
	id, last := anyOf(p.Rand, anyOf(p.Rand, p.pupils()...), world.TeacherID, pairTeacher), p.lastDay()
	p.t.Log(p.today, id, "leaves after", last)
	page := p.erring.submit(p.erring.fill(p.erring.open(fmt.Sprint("/admin/people/", id)), "last_day", last), "active")
	if len(page.Texts("past")) > 0 {
		question, _ := page.Form("past_since")
		p.erring.submit(question, "")
	}
	return []int{id}
}

var pastSinceField = regexp.MustCompile(`name="past_since" value="([^"]+)"`)

func (p *schoolPair) wrongDepartures() []int {
	people, last := []int{anyOf(p.Rand, p.classes[1]...), anyOf(p.Rand, p.classes[2]...)}, p.lastDay()
	p.t.Log(p.today, people, "leave after", last)
	form := fmt.Sprintf("last_day=%s&pick.%d=on&pick.%d=on", last, people[0], people[1])
	page := p.erring.Posted("/admin/people/leavers", form, http.StatusOK)
	if since := pastSinceField.FindStringSubmatch(page); since != nil {
		p.erring.Posted("/admin/people/leavers", form+"&past_since="+since[1], http.StatusOK)
	}
	return people
}

// wrongImport imports a list that moves, renames and adds pupils, and may lack one.
func (p *schoolPair) wrongImport() []int {
	file := "name,nis,class,HP Ibu\n"
	for id := pairFirstPupil + 1; id < pairFirstPupil+pairPupils+3; id++ {
		name := pairName(id) + anyOf(p.Rand, "", "", " Putri")
		file += fmt.Sprintf("%s,%d,X-%d,0812345699%02d\n", name, 1000+id, 1+p.IntN(3), id)
	}
	const format = "on=%s&deactivate_missing=%t&replace_phones=true&confirm=first_days"
	query := fmt.Sprintf(format, p.recentDay(), p.IntN(2) == 0)
	query += "&matches=" + url.QueryEscape(`{"*":"new"}`)
	p.t.Log(p.today, query, file)
	if report := p.erring.importer.Finish(p.erring.importer.Send(file, query)); report.Created != 3 {
		p.t.Fatalf("the import: %s", world.Outcomes(report))
	}
	return p.pupils()
}

func (p *schoolPair) wrongRemoval() []int {
	id := anyOf(p.Rand, anyOf(p.Rand, p.pupils()...), pairTeacher)
	p.err(fmt.Sprintf("POST /users/%d/remove", id), "{}")
	return []int{id}
}

// reports returns the paths that are compared.
func (p *schoolPair) reports() []string {
	period := fmt.Sprintf("from=%s&to=%s", p.first, p.today)
	paths := []string{
		"/stats/today", "/presence", "/users", "/groups", "/duties", "/guardians?user_id=9", "/reviews",
		fmt.Sprintf("/attendances?limit=200&from=%s&to=%s", p.today-10, p.today),
		"/at-risk?all=true&" + period, "/weeks?" + period, "/timesheets?" + period,
		"/recap?" + period, "/recap?view=report_card&" + period, "/recap?month=" + monthName(p.today.Month()),
	}
	for class := 1; class <= len(p.classes); class++ {
		paths = append(paths,
			fmt.Sprint("/groups/", class),
			fmt.Sprintf("/days?group_id=%d&%s", class, period),
			fmt.Sprintf("/days?group_id=%d&date=%s", class, p.today+2),
			fmt.Sprintf("/roll-calls?group_id=%d&%s", class, period),
			fmt.Sprintf("/users/%d", p.classes[class][2]))
	}
	return paths
}

// compare demands the same status and content from both schools, for each report and viewer.
func (p *schoolPair) compare(when string) {
	p.t.Helper()
	p.at(p.erring.Clock.Now().In(world.JakartaZone).Format("15:04"))
	for _, viewer := range []int{world.AdminID, world.TeacherID, pairTeacher, world.AniID} {
		for _, path := range p.reports() {
			got, want := p.erring.Send(viewer, "GET "+path, ""), p.twin.Send(viewer, "GET "+path, "")
			if viewer == world.AdminID && want.StatusCode != http.StatusOK {
				p.t.Fatalf("%s: %s", path, want.Bytes)
			}
			if diff := cmp.Diff(p.contentOf(want), p.contentOf(got)); diff != "" {
				p.t.Fatalf("%s, %s: %s differs for user %d (-twin +erring):\n%s", p.today, when, path, viewer, diff)
			}
		}
	}
}

// historyFields depend on the number of events, which an undo does not hide, or on the moment of the set-up.
var historyFields = []string{"seq", "id", "index", "types", "created_at", "updated_at", "instance"}

// contentOf returns the status and the document of a response, without historyFields.
func (p *schoolPair) contentOf(r world.Reply) string {
	p.t.Helper()
	deleteFields(r.Doc, historyFields)
	text, err := json.MarshalIndent(r.Doc, "", " ")
	if err != nil {
		p.t.Fatal(err)
	}
	return fmt.Sprintf("%d %s", r.StatusCode, text)
}

func deleteFields(doc any, names []string) {
	switch v := doc.(type) {
	case map[string]any:
		maps.DeleteFunc(v, func(name string, _ any) bool { return slices.Contains(names, name) })
		for _, field := range v {
			deleteFields(field, names)
		}
	case []any:
		for _, item := range v {
			deleteFields(item, names)
		}
	}
}
