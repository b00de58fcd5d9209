package world

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// AddPupil creates a pupil who joins a class on a day.
func (s School) AddPupil(name string, class int, since string) {
	s.T.Helper()
	id := s.Must(AdminID, "POST /users", fmt.Sprintf(`{"name":%q,"role":"student"}`, name)).At("id")
	s.Must(AdminID, fmt.Sprintf("POST /groups/%d/join", class), fmt.Sprintf(`{"users":[%v],"since":%q}`, id, since))
}

var (
	personRow = regexp.MustCompile(`(?s)<tr><td class="tick">.*?name="pick\.(\d+)".*?</tr>`)
	LackLink  = regexp.MustCompile(`<a class="button warn" href="([^"]*)"[^>]*>(\d+) without a (\w+)`)
)

// Listed returns the words of each row of the list of people, by id.
func (s School) Listed(query string) map[string]string {
	s.T.Helper()
	rows := make(map[string]string)
	for _, m := range personRow.FindAllStringSubmatch(s.Page(AdminID, "/admin/people?"+query), -1) {
		rows[m[1]] = WordsOf(m[0])
	}
	return rows
}

// Members returns all members or teachers of a group.
func (w *World) Members(group uint64, part store.Part) (all []uint64) {
	w.T.Helper()
	if err := w.Node.Machine.State().View(func(tx *store.ReadTx) error {
		for {
			after := uint64(0)
			if len(all) > 0 {
				after = all[len(all)-1]
			}
			page := tx.People(group, part, after, store.MaxPage)
			all = append(all, page...)
			if len(page) < store.MaxPage {
				return nil
			}
		}
	}); err != nil {
		w.T.Fatal(err)
	}
	return all
}

// IDList returns the ids from … to as JSON.
func IDList(from, to int) string {
	var b strings.Builder
	for id := from; id <= to; id++ {
		fmt.Fprintf(&b, ",%d", id)
	}
	return "[" + strings.TrimPrefix(b.String(), ",") + "]"
}

func (w *World) PutIdentifier(user int, kind, value string) Reply {
	w.T.Helper()
	return w.Do(AdminID, "PUT", fmt.Sprintf("/api/v1/users/%d/identifiers/%s", user, kind), fmt.Sprintf(`{"value":%q}`, value))
}

// Came checks Ani in.
func Came(day, clock string) Step {
	return func(s School) {
		s.SetClock(day, clock)
		s.Must(DeviceID, "POST /checkins", `{"user_id":3,"type":"in"}`)
	}
}

// GroupHours gives a group its own sessions on all days.
func GroupHours(group int, sessions string) Step {
	return func(s School) {
		week := strings.Repeat(sessions+",", 6) + sessions
		id := s.Must(AdminID, "POST /schedules", `{"name":"Lain","since":"2026-11-01","week":[`+week+`]}`).At("id")
		const assign = `{"to":"group","group_id":%d,"schedule_id":%v,"since":"2026-11-01"}`
		s.Must(AdminID, "POST /assignments", fmt.Sprintf(assign, group, id))
	}
}

// Day returns the local day so many days from now.
func (w *World) Day(ahead attendance.Day) string {
	today, _ := attendance.DefaultParams().Zone.Day(attendance.MillisOf(w.Clock.Now()))
	return (today + ahead).String()
}

// WantMembers checks the members of the first groups, so many days from now.
func (w *World) WantMembers(ahead attendance.Day, lists ...string) {
	w.T.Helper()
	for i, want := range lists {
		r := w.Get(AdminID, fmt.Sprintf("/api/v1/groups/%d?date=%s", i+1, w.Day(ahead)))
		if got := fmt.Sprint(r.At("members")); got != want {
			w.T.Errorf("group %d on day %+d: %s, want %s", i+1, int(ahead), got, want)
		}
	}
}

// AddPupils adds pupils, and returns their ids as a JSON array.
func (s School) AddPupils(active bool, names ...string) string {
	s.T.Helper()
	var added []string
	for _, name := range names {
		r := s.Must(AdminID, "POST /users", fmt.Sprintf(`{"name":%q,"role":"student","active":%t}`, name, active))
		added = append(added, fmt.Sprint(r.Doc["id"]))
	}
	return "[" + strings.Join(added, ",") + "]"
}

// WantOrder checks that a text has some parts in an order.
func WantOrder(t *testing.T, what, text string, parts ...string) {
	t.Helper()
	text = html.UnescapeString(text)
	last := -1
	for _, part := range parts {
		at := strings.Index(text, part)
		if at <= last {
			t.Errorf("%s: %q is missing or too early; want %q", what, part, parts)
			return
		}
		last = at
	}
}

// MakeSlip resets a user's password, and returns what the slip shows.
func (s School) MakeSlip(who int, user any) (login, password string) {
	s.T.Helper()
	r := s.Form(who, fmt.Sprint("/people/", user, "/password"), "", http.StatusOK)
	values := regexp.MustCompile(`<dd>(.*?)</dd>`).FindAllStringSubmatch(string(r.Bytes), -1)
	if len(values) != 2 || r.Header.Get("Cache-Control") != "no-store" {
		s.T.Fatalf("want one slip that is not cached: %v %s", r.Header, r.Bytes)
	}
	return values[0][1], values[1][1]
}

const (
	SelectionPath = "/admin/people/selection"
	MovePath      = "/admin/people/move"
)

// Posted returns the English page with which a form responds.
func (s School) Posted(path, body string, status int) string {
	s.T.Helper()
	return s.WantPage(s.EnglishForm(path, body), status)
}

// WantPupilsOn checks the members of a class on a day.
func (s School) WantPupilsOn(class uint64, date string, want ...uint64) {
	s.T.Helper()
	day, err := attendance.ParseDay(date)
	if err != nil {
		s.T.Fatal(err)
	}
	var people map[store.Part][]uint64
	if err := s.Node.Machine.State().View(func(tx *store.ReadTx) (err error) {
		people, err = tx.PeopleDuring(class, day.Only())
		return err
	}); err != nil {
		s.T.Fatal(err)
	}
	if got := people[store.Member]; !slices.Equal(got, want) {
		s.T.Errorf("class %d has %v on %s, want %v", class, got, date, want)
	}
}

// NewThreeYears returns a world with three classes: the first has the pupils 3 and 4, and the second has 5.
func NewThreeYears(t *testing.T, second, third string) *World {
	w := New(t)
	w.Node.SetUpAll(t, attendance.PutGroup{GroupID: 2, Name: second},
		attendance.PutGroup{Name: third, Kind: attendance.Class})
	return w
}

// Promote sends a promotion for so many days from now. more has further fields, each after a comma.
func (w *World) Promote(from, to int, ahead attendance.Day, more string) Reply {
	body := fmt.Sprintf(`{"from":%d,"to":%d,"on":%q%s}`, from, to, w.Day(ahead), more)
	return w.Do(AdminID, "POST", "/api/v1/groups/promote", body)
}

// StoredUser returns a user from the state.
func (w *World) StoredUser(id uint64) (u attendance.User) {
	w.T.Helper()
	if err := w.Node.Machine.State().View(func(tx *store.ReadTx) (err error) {
		u, err = tx.User(id)
		return err
	}); err != nil {
		w.T.Fatal(err)
	}
	return u
}

// AddStudents adds students until there is a number of people.
func (n *FakeNode) AddStudents(t testing.TB, people int) {
	t.Helper()
	next := 0
	if err := n.Machine.State().View(func(tx *store.ReadTx) error {
		next = int(tx.Meta().NextUser)
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	var bodies []attendance.Body
	for ; next <= people; next++ {
		bodies = append(bodies, attendance.PutUser{
			Name: fmt.Sprint("Person ", next), Email: fmt.Sprintf("p%d@sekolah.test", next), Role: attendance.Student, Active: new(true),
		})
	}
	for some := range slices.Chunk(bodies, attendance.MaxCommands) {
		n.SetUpAll(t, some...)
	}
}
