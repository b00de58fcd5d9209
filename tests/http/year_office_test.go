package http_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/tests/http/presstest"
	"github.com/hadir-school/hadir/tests/http/world"
)

// office is an administrator who enters a generated year through the pages' forms.
type office struct {
	world.School
	*rand.Rand
	importer world.ImportWorld
	truth    *trueYear
	today    attendance.Day
	classIDs map[string]uint64
	signed   map[attendance.DayRange]map[string]string // fingerprints, by closed month and class
}

func newImportingSchool(t *testing.T) (world.School, world.ImportWorld) {
	t.Helper()
	jobs := &world.FakeJobs{}
	s := world.NewSchool(t, func(c *httpapi.Config) { c.Jobs = jobs })
	jobs.API = func() *httpapi.API { return s.API }
	return s, world.ImportWorld{World: s.World, Jobs: jobs}
}

func (o *office) visitor() presstest.Browser {
	return presstest.NewBrowser(o.API, &http.Cookie{Name: "hadir_session", Value: o.Token[world.AdminID]})
}

func (o *office) open(path string) presstest.Page {
	o.T.Helper()
	page, err := o.visitor().Open(o.T.Context(), path)
	if err != nil || page.Status != http.StatusOK {
		o.T.Fatalf("%s: %s: %d %v", o.today, path, page.Status, err)
	}
	return page
}

// fill returns the form that has the first of some fields, with their values. pairs has names and values in turn.
func (o *office) fill(page presstest.Page, pairs ...any) presstest.Form {
	o.T.Helper()
	form, ok := page.Form(fmt.Sprint(pairs[0]))
	if !ok {
		o.T.Fatalf("%s: no form has the field %s: %s", o.today, pairs[0], page.Texts("main"))
	}
	for i := 0; i+1 < len(pairs); i += 2 {
		if err := form.Set(fmt.Sprint(pairs[i]), fmt.Sprint(pairs[i+1])); err != nil {
			o.T.Fatal(err)
		}
	}
	return form
}

func (o *office) submit(form presstest.Form, button string) presstest.Page {
	o.T.Helper()
	page, err := o.visitor().Press(o.T.Context(), form, button)
	if err != nil {
		o.T.Fatal(err)
	}
	if page.Status >= http.StatusBadRequest {
		o.T.Fatalf("%s: %d %s", o.today, page.Status, page.Texts("main"))
	}
	return page
}

var childName = regexp.MustCompile(`Anak \w+`)

// decide compares the page that follows a form with the true effect of a change. It then confirms or cancels the
// change. finish completes a confirmed change, and may be nil.
func (o *office) decide(page presstest.Page, changed *trueYear, mayCancel bool, finish func()) {
	o.T.Helper()
	question := strings.Join(page.Texts("past"), " ")
	_, children := o.truth.differences(changed, attendance.DayRange{Since: wholeYear.Since, Until: o.today})
	if named := childName.FindAllString(question, -1); !slices.Equal(named, children) {
		o.T.Fatalf("%s: the page announces changes for %v, want %v", o.today, named, children)
	}
	if question != "" && mayCancel && o.IntN(4) == 0 {
		o.T.Log("cancelled")
		return
	}

	var reopened map[attendance.DayRange][]string
	if question != "" {
		reopened = o.confirmMonths(o.fill(page, "past_since"), question, changed)
	}
	if finish != nil {
		finish()
	}
	o.truth = changed
	for month, classes := range reopened {
		o.closeMonth(month, classes)
	}
}

// confirmMonths selects the closed months, which must be those that really change. It returns their classes.
func (o *office) confirmMonths(form presstest.Form, text string, changed *trueYear) map[attendance.DayRange][]string {
	o.T.Helper()
	reopened := make(map[attendance.DayRange][]string)
	for month, signed := range o.signed {
		classes, _ := o.truth.differences(changed, month)
		classes = slices.DeleteFunc(classes, func(class string) bool { return signed[class] == "" })
		box := "closed." + monthName(month)
		if len(classes) == 0 && !form.Has(box) {
			continue
		}
		if err := form.Set(box, "on"); err != nil || !strings.Contains(text, "("+strings.Join(classes, ", ")+")") {
			o.T.Fatalf("%s: want %s with %v in %q: %v", o.today, box, classes, text, err)
		}
		reopened[month] = classes
	}
	if form.Has("confirm") {
		if err := form.Set("confirm", "on"); err != nil {
			o.T.Fatal(err)
		}
	}
	o.submit(form, "")
	return reopened
}

func (o *office) closeMonth(month attendance.DayRange, classes []string) {
	o.T.Helper()
	if o.signed[month] == nil {
		o.signed[month] = make(map[string]string)
	}
	for _, class := range classes {
		if len(o.truth.list(class, month)) == 0 && o.signed[month][class] == "" {
			continue
		}
		query := fmt.Sprintf("group_id=%d&month=%s", o.classIDs[class], monthName(month))
		o.Form(world.AdminID, "/recap?"+query, "anyway=on&reason=List", http.StatusSeeOther)
		o.signed[month][class] = o.Sheet(query).Fingerprint
	}
}

// importList checks a file on the Import page, and applies it.
func (o *office) importList(changed *trueYear, file string, on attendance.Day, complete string) {
	o.T.Helper()
	form := o.fill(o.open("/admin/people/import"), "file", file, "on", on, "deactivate_missing", complete)
	job := o.submit(form, "").Location
	o.importer.Work()
	preview := o.open(job)
	o.decide(preview, changed, complete != "", func() {
		if len(preview.Texts("past")) == 0 {
			o.Form(world.AdminID, job, world.ReadsSheet+"confirm=on", http.StatusSeeOther)
		}
		o.importer.Work()
	})
}

func (o *office) idOf(c *trueChild) uint64 {
	var found struct{ Items []struct{ ID uint64 } }
	o.Decode(world.AdminID, "GET /users?identifier=nis:"+c.nis, &found)
	return found.Items[0].ID
}

func (o *office) pageOf(c *trueChild) presstest.Page {
	return o.open(fmt.Sprint("/admin/people/", o.idOf(c)))
}

// anyDate returns today, or a day of the last week or of the last two months.
func (o *office) anyDate() attendance.Day {
	back := o.IntN([]int{1, 7, 60}[o.IntN(3)])
	return max(o.today-attendance.Day(back), in2027(1, 5))
}

// anyChild returns a child who is at the school today and on another day.
func (o *office) anyChild(y *trueYear, day attendance.Day) *trueChild {
	for {
		if c := &y.children[o.IntN(len(y.children))]; c.isActive && c.on(o.today) != "" && c.on(day) != "" {
			return c
		}
	}
}

func (o *office) anyClass() string { return yearClasses[o.IntN(len(yearClasses))] }

func (o *office) addJoiner(changed *trueYear, day attendance.Day) {
	class := o.anyClass()
	c := changed.admit(day, class)
	o.T.Log(o.today, c.name, "joins", class, "on", day)
	page := o.open("/admin/people/new")
	form := o.fill(page, "nis", c.nis, "name", c.name, "class", o.classIDs[class], "first_day", day)
	o.decide(o.submit(form, ""), changed, true, nil)
}

// moveChild moves a child to the parallel class.
func (o *office) moveChild(changed *trueYear, day attendance.Day) {
	c := o.anyChild(changed, day)
	class := strings.NewReplacer("A", "B", "B", "A").Replace(c.on(day))
	c.set(day, class)
	o.T.Log(o.today, c.name, "moves to", class, "on", day)

	form := o.fill(o.pageOf(c), "class", o.classIDs[class], "on", day)
	if o.IntN(2) == 0 {
		ticked := o.fill(o.open("/admin/people?q="+c.nis), fmt.Sprint("pick.", o.idOf(c)), "on")
		form = o.fill(o.submit(ticked, "do"), "first_day", day, "class", o.classIDs[class])
	}
	o.decide(o.submit(form, ""), changed, true, nil)
}

func (o *office) reportLeaver(changed *trueYear, day attendance.Day) {
	c := o.anyChild(changed, day)
	c.set(day, "")
	c.isActive = false
	o.T.Log(o.today, c.name, "is gone since", day)

	form := o.fill(o.pageOf(c), "last_day", day-1)
	page := o.submit(form, "active")
	if since := form.Value("past_since"); since != "" && page.Status == http.StatusSeeOther {
		announced, err := attendance.ParseDay(since)
		if err != nil {
			o.T.Fatal(err)
		}
		o.truth.children[slices.Index(changed.children, *c)].set(max(day, announced), "")
	}
	o.decide(page, changed, true, nil)
}

func (o *office) removeFromClass(changed *trueYear, day attendance.Day) {
	c := o.anyChild(changed, day)
	class := c.on(o.today)
	for i := int(day - wholeYear.Since); i < len(c.classes); i++ {
		if c.classes[i] == class {
			c.classes[i] = ""
		}
	}
	o.T.Log(o.today, c.name, "is removed from", class, "on", day)

	page := o.open(fmt.Sprint("/admin/groups/", o.classIDs[class]))
	form := o.fill(page, fmt.Sprint("pick.", o.idOf(c)), "on", "out_since", day)
	o.decide(o.submit(form, ""), changed, true, nil)
}

// importAgain imports today's complete list with an earlier date. It lacks one child, and has a new one.
func (o *office) importAgain(changed *trueYear, day attendance.Day) {
	o.T.Log(o.today, "the complete list is imported as of", day)
	o.anyChild(changed, day).set(day, "")
	changed.admit(day, o.anyClass())
	file := listFile(changed.children, o.today)
	for i := range o.truth.children {
		c := &changed.children[i]
		first := slices.IndexFunc(o.truth.children[i].classes[:], func(class string) bool { return class != "" })
		joinsLater := first > int(day-wholeYear.Since)
		class := c.on(o.today)
		if c.graduates != 0 && class == "" && c.graduates <= o.today {
			continue // Her account has ended, so a complete list does not miss her.
		}
		if c.isActive && (class == "" && !joinsLater || class != c.on(day)) {
			c.set(day, class)
			c.isActive = class != ""
		}
	}
	o.importList(changed, file, day, "on")
}

// moveClassesUp enters the promotion with one repeater, and imports the new pupils.
func (o *office) moveClassesUp(on attendance.Day) {
	o.T.Log(o.today, "the classes move up on", on)
	changed := o.truth.clone()
	repeater := o.anyChild(changed, on)
	for i := range changed.children {
		if c := &changed.children[i]; c != repeater {
			c.moveUp(on)
		}
	}
	form := o.fill(o.open("/admin/promotion"), "who", repeater.nis, "on", on)
	o.decide(o.submit(form, ""), changed, false, nil)
	o.admitByImport(on, yearClasses[:2])
}

func (o *office) admitByImport(on attendance.Day, classes []string) {
	changed := o.truth.clone()
	for _, class := range slices.Repeat(classes, 5) {
		changed.admit(on, class)
	}
	o.importList(changed, listFile(changed.children[len(o.truth.children):], on), on, "")
}
