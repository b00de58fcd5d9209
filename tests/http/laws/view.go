package laws

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// kind says what a row describes.
type kind string

const (
	code       kind = "code"
	note       kind = "note"
	request    kind = "request" // a note that is not approved
	correction kind = "correction"
	checkIn    kind = "check-in"
	rollCall   kind = "roll call"
	lesson     kind = "lesson"
	hours      kind = "hours"
	duty       kind = "duty"
	totals     kind = "earlier totals"
	guardian   kind = "guardian"
	photo      kind = "photo"
	account    kind = "account"
	password   kind = "password"
	card       kind = "printed card"
	group      kind = "group"
	membership kind = "membership"
	report     kind = "report"    // the sheet of a group and a month
	revisions  kind = "revisions" // of such a sheet
	setting    kind = "setting"
)

// row names one value in the school. Fields that do not apply are zero. A row has no id, so two schools with different
// histories can be compared.
type row struct {
	kind          kind
	person, group uint64
	day           attendance.Day
}

func (r row) String() string {
	text := string(r.kind)
	if r.person != 0 {
		text += fmt.Sprint(" of person ", r.person)
	}
	if r.group != 0 {
		text += fmt.Sprint(" in group ", r.group)
	}
	if r.day != 0 {
		text += " on " + r.day.String()
	}
	return text
}

// view is all that can be known about the school at one moment. It does not change.
type view struct {
	index uint64 // of the last log entry
	today attendance.Day
	rows  map[row][]string // sorted

	items       map[kind][]item
	users       map[uint64]attendance.User
	groups      map[uint64]attendance.Group
	memberships []store.Membership
}

// item is an element of a list in the JSON API.
type item map[string]any

func (x item) text(name string) string { s, _ := x[name].(string); return s }

func (x item) number(name string) uint64 { n, _ := x[name].(float64); return uint64(n) }

// days returns the days that the item covers; none if it has no date.
func (x item) days() (days attendance.DaySet) {
	first := cmp.Or(x.text("date"), x.text("first"), x.text("timestamp"))
	if first == "" {
		return nil
	}
	last := dayOf(cmp.Or(x.text("date"), x.text("last"), first))
	days = days.With(attendance.DayRange{Since: dayOf(first), Until: last + 1})

	gaps, _ := x["gaps"].([]any)
	for _, gap := range gaps {
		fields, _ := gap.(map[string]any)
		for _, p := range item(fields).days() {
			days = days.Without(p)
		}
	}
	return days
}

// dayOf returns the day of a date, or of a time in the school's zone.
func dayOf(text string) attendance.Day {
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		text = at.In(zone).Format(time.DateOnly)
	}
	day, err := attendance.ParseDay(text)
	if err != nil {
		panic(err) // The contract tests ensure that the API sends dates.
	}
	return day
}

// lists has the lists that a view reads. The rows of a daily list are split by day.
var lists = []struct {
	kind    kind
	path    string
	isDaily bool
}{
	{note, "/notes?" + observedQuery, true},
	{correction, "/corrections?" + observedQuery, true},
	{checkIn, "/attendances?" + observedQuery, true},
	{rollCall, "/roll-calls?" + observedQuery, true},
	{lesson, "/lessons?" + observedQuery, true},
	{hours, "/special-days?" + observedQuery, true},
	{duty, "/duties?", false},
	{totals, "/earlier-totals?", false},
	{group, "/groups?", false},
	{setting, "/assignments?", false},
	{setting, "/schedules?", false},
}

// view returns the present state of the school. It asks the API, as an administrator does, and reads from the store
// only what the API does not list.
func (s *site) view() *view {
	if s.latest != nil && s.latest.index == s.node.Applied() {
		return s.latest
	}
	v := &view{
		index: s.node.Applied(), today: s.today(), rows: make(map[row][]string), items: make(map[kind][]item),
		users: make(map[uint64]attendance.User), groups: make(map[uint64]attendance.Group),
	}
	s.read(v.addStored)

	token := s.adminToken()
	for _, l := range lists {
		for _, x := range list[item](s, token, l.path) {
			v.addItem(l.kind, x, l.isDaily)
		}
	}
	for id, u := range v.users {
		if isPupilAtStart(id) && !u.Removed {
			for _, x := range list[item](s, token, fmt.Sprint("/guardians?user_id=", id)) {
				v.addItem(guardian, x, false)
			}
		}
	}
	v.addCodes(list[personDay](s, token, "/days?"+observedQuery))
	for _, month := range observedMonths {
		v.addSheets(list[sheet](s, token, "/recap?month="+month))
	}

	for _, values := range v.rows {
		slices.Sort(values)
	}
	s.latest = v
	return v
}

// list returns all items of a list, whose path has a query.
func list[T any](s *site, token, path string) (all []T) {
	if !strings.HasPrefix(path, "/recap") {
		path += "&limit=200"
	}
	for cursor := ""; ; {
		var page struct {
			Items []T    `json:"items"`
			Next  string `json:"next_cursor"`
		}
		response := s.send(s.api, token, "GET "+path+cursor, "")
		if response.Code != http.StatusOK {
			s.t.Fatalf("GET %s: %s", path, response.Body)
		}
		s.must(json.Unmarshal(response.Body.Bytes(), &page))
		all = append(all, page.Items...)
		if page.Next == "" {
			return all
		}
		cursor = "&cursor=" + url.QueryEscape(page.Next)
	}
}

// listed returns the item with an id; nil if there is none.
func (v *view) listed(k kind, id uint64) item {
	if i := slices.IndexFunc(v.items[k], func(x item) bool { return x.number("id") == id }); i >= 0 {
		return v.items[k][i]
	}
	return nil
}

func (v *view) add(r row, value string) { v.rows[r] = append(v.rows[r], value) }

func (v *view) addItem(k kind, x item, isDaily bool) {
	v.items[k] = append(v.items[k], x)
	if k == group {
		v.add(row{kind: group, group: x.number("id")}, x.content("members", "teachers", "member_count"))
		return
	}
	if k == note && x.text("state") != "approved" {
		k = request
	}
	r := row{kind: k, person: x.number("user_id"), group: x.number("group_id")}
	if !isDaily {
		v.add(r, x.content())
		return
	}

	content := x.content("first", "last", "gaps", "date", "marks", "is_roll")
	for _, p := range x.days().Within(observed) {
		for r.day = p.Since; r.day < p.Until; r.day++ {
			v.add(r, content)
		}
	}
}

// content returns the item as text, without its history, its empty fields and some other fields.
func (x item) content(without ...string) string {
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(x)) {
		if slices.Contains(historyFields, name) || slices.Contains(without, name) || x[name] == nil || x[name] == "" {
			continue
		}
		fmt.Fprintf(&text, "%s=%v ", name, x[name])
	}
	return text.String()
}

type personDay struct {
	UserID   uint64          `json:"user_id"`
	Date     string          `json:"date"`
	Sessions json.RawMessage `json:"sessions"`
}

func (v *view) addCodes(days []personDay) {
	for _, d := range days {
		v.add(row{kind: code, person: d.UserID, day: dayOf(d.Date)}, string(d.Sessions))
	}
}

type sheet struct {
	GroupID   uint64 `json:"group_id"`
	From      string `json:"from"`
	Revision  int    `json:"revision"`
	Revisions []struct {
		Revision    int    `json:"revision"`
		Fingerprint string `json:"fingerprint"`
	} `json:"revisions"`
	Rows []struct {
		UserID uint64          `json:"user_id"`
		Days   json.RawMessage `json:"days"`
		Totals json.RawMessage `json:"totals"`
	} `json:"rows"`
}

// signed is the value of a report's own row while the report equals its last revision.
const signed = "signed"

func (v *view) addSheets(sheets []sheet) {
	for _, x := range sheets {
		month := dayOf(x.From).Month().Since
		for _, line := range x.Rows {
			v.add(row{report, line.UserID, x.GroupID, month}, string(line.Days)+string(line.Totals))
		}
		if x.Revision > 0 {
			v.add(row{report, 0, x.GroupID, month}, signed)
		}
		for _, r := range x.Revisions {
			v.add(row{revisions, 0, x.GroupID, month}, fmt.Sprint(r.Revision, " ", r.Fingerprint))
		}
	}
}

func (v *view) addStored(tx *store.ReadTx) error {
	for u, err := range tx.UsersWithRemoved() {
		if err != nil {
			return err
		}
		if err := v.addUser(tx, u); err != nil {
			return err
		}
	}
	for id := uint64(1); id < tx.Meta().NextGroup; id++ {
		g, err := tx.AnyGroup(id) // It may be archived.
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return err
		}
		v.groups[id] = g
	}

	v.add(row{kind: setting}, fmt.Sprintf("%+v", tx.Params()))
	for _, name := range tx.ItemNames("") {
		x, err := tx.Item(name)
		if err != nil {
			return err
		}
		if len(x.Value) > 0 {
			v.add(row{kind: setting}, name+"="+strconv.Quote(string(x.Value)))
		}
	}
	return v.addPhotos(tx)
}

func (v *view) addUser(tx *store.ReadTx, u attendance.User) error {
	v.users[u.ID] = u
	memberships, err := tx.MembershipsOf(u.ID)
	if err != nil {
		return err
	}
	v.memberships = append(v.memberships, memberships...)
	if u.Removed {
		return nil // No list has a removed person. Her days in closed months still give their teachers rights.
	}

	v.add(row{kind: password, person: u.ID}, fmt.Sprintf("%.4x", sha256.Sum256([]byte(tx.PasswordHash(u.ID)))))
	v.add(row{kind: card, person: u.ID}, u.PrintedCard)
	u.CreatedAt, u.UpdatedAt, u.SignInEpoch = 0, 0, 0
	u.PrintedCard = ""
	v.add(row{kind: account, person: u.ID}, fmt.Sprintf("%+v", u))

	for _, m := range memberships {
		for _, p := range m.Days {
			v.add(row{kind: membership, person: u.ID, group: m.Group}, fmt.Sprintf("part %d: %s", m.Part, spell(p)))
		}
	}
	return nil
}

func spell(p attendance.DayRange) string {
	if p.Until == attendance.Forever {
		return "from " + p.Since.String()
	}
	return p.Since.String() + " to " + (p.Until - 1).String()
}

// addPhotos adds a row for each day of a photo's note. Its value is some bytes of the image, which serve as a marker.
func (v *view) addPhotos(tx *store.ReadTx) error {
	photos, err := tx.Photos()
	if err != nil {
		return err
	}
	for _, p := range photos {
		image, err := tx.PhotoImage(p.NoteID)
		if err != nil {
			return err
		}
		f, err := tx.Fact(attendance.NoteFact, p.NoteID)
		if err != nil {
			return err
		}
		n, _ := f.Content.(attendance.Note)
		for day := n.First; day <= n.Last && len(image) > 0; day++ {
			v.add(row{kind: photo, person: n.UserID, day: day}, string(image[len(image)-26:len(image)-2]))
		}
	}
	return nil
}

// changedRows returns the rows that differ between two views, in a fixed order.
func changedRows(a, b *view) (changed []row) {
	if a == b {
		return nil
	}
	for r, values := range a.rows {
		if !slices.Equal(values, b.rows[r]) {
			changed = append(changed, r)
		}
	}
	for r := range b.rows {
		if a.rows[r] == nil {
			changed = append(changed, r)
		}
	}
	slices.SortFunc(changed, func(x, y row) int {
		return cmp.Or(cmp.Compare(x.kind, y.kind), cmp.Compare(x.person, y.person), cmp.Compare(x.group, y.group),
			cmp.Compare(x.day, y.day))
	})
	return changed
}

// describe returns some rows with their values in two views.
func describe(rows []row, a, b *view) string {
	const shown = 4
	var text strings.Builder
	for _, r := range rows[:min(len(rows), shown)] {
		fmt.Fprintf(&text, "\n    %s\n      - %.400s\n      + %.400s", r, only(a.rows[r], b.rows[r]),
			only(b.rows[r], a.rows[r]))
	}
	if len(rows) > shown {
		fmt.Fprintf(&text, "\n    and %d more", len(rows)-shown)
	}
	return text.String()
}

// only returns the values that the others lack.
func only(values, others []string) string {
	values = slices.DeleteFunc(slices.Clone(values), func(value string) bool { return slices.Contains(others, value) })
	return strings.ToValidUTF8(strings.Join(values, "; "), "?")
}

// kindsOf returns the kinds of some sorted rows.
func kindsOf(rows []row) (kinds []kind) {
	for _, r := range rows {
		kinds = append(kinds, r.kind)
	}
	return slices.Compact(kinds)
}
