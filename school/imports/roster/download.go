package roster

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
)

// This file writes the list of people with the columns that an import reads, so that a school can edit it and import it
// again. It has no password, guardian's link or code of a printed card. reference.go reads such a file.

// Download is a list of people for a file.
type Download struct {
	people  []listing
	hasGate bool
}

// ReadDownload returns the people whom a filter selects, in the order of the People page. It omits erased people, who
// have no data left. The caller must be an administrator.
func ReadDownload(s *access.Scope, f people.DirectoryFilter) (Download, error) {
	found, err := people.ReadDirectory(s, f, 0, math.MaxInt)
	if err != nil {
		return Download{}, err
	}

	d := Download{hasGate: settings.Gate.IsOn(s)}
	for _, u := range found.Users {
		if u.Erased {
			continue
		}
		l, err := readListing(unchecked.Tx(s), u.WithoutPlaceholders())
		if err != nil {
			return Download{}, err
		}
		d.people = append(d.people, l)
	}
	return d, nil
}

// Filename returns the name of the file in a language.
func (Download) Filename(lang sheet.Language, form sheet.Form) string {
	return lang.Text("people.file") + "." + form.Extension()
}

// Table returns the list in a language. Its columns are formatted as text, like those of the Template. It has a rarely
// used column only if a person has a value for it.
func (d Download) Table(lang sheet.Language) sheet.Table {
	t := sheet.Table{Layout: sheet.Blank, Len: len(d.people)}
	add := func(title string, isUsual bool, text func(listing) string) {
		if !isUsual && !slices.ContainsFunc(d.people, func(l listing) bool { return text(l) != "" }) {
			return
		}
		width := len(title)
		for _, l := range d.people {
			width = max(width, len(text(l)))
		}
		t.Columns = append(t.Columns, sheet.Column{
			Title: title, Width: float64(min(max(width+2, minWidth), maxWidth)),
			Cell: func(row int) sheet.Cell { return sheet.Text(text(d.people[row])) },
		})
	}
	title := func(field string) string { return lang.Text("field." + field) }
	addFields := func(isUsual bool, fields ...string) {
		for _, field := range fields {
			add(title(field), isUsual, func(l listing) string { return l.cells[field] })
		}
	}

	addFields(true, nameField, "nis", "nisn", classField)
	add(title(sexField), true, func(l listing) string { return l.sexIn(lang) })
	add(title(roleField), true, func(l listing) string { return lang.Text("role." + l.Role.String()) })
	add(title(statusField), true, func(l listing) string { return l.statusIn(lang) })
	addFields(true, groupsField, "nip", "email", "login")
	addFields(d.hasGate, "card", pinField)
	addFields(false, "dapodik")
	for _, r := range relations {
		fields := []string{nameFieldOf[r], phoneFieldOf[r]}
		has := func(l listing) bool { return l.cells[fields[0]]+l.cells[fields[1]] != "" }
		addFields(r == attendance.Father || r == attendance.Mother || slices.ContainsFunc(d.people, has), fields...)
		for _, field := range fields {
			add(secondOf(title(field)), false, func(l listing) string { return l.cells[secondOf(field)] })
		}
	}
	addFields(true, referenceField)
	return t
}

// The bounds of a column's width, in characters.
const minWidth, maxWidth = 14, 40

// secondOf returns the field, or the title, for a pupil's second guardian with the same relation as the first. An
// import leaves such a column unused, and so keeps that guardian.
func secondOf(name string) string { return name + " 2" }

// listing is a person's row in a download.
type listing struct {
	attendance.User
	cells map[string]string // the texts in a form that is the same in all languages, by field
}

func readListing(tx *store.ReadTx, u attendance.User) (listing, error) {
	memberships, errGroups := people.Memberships(tx, u.ID)
	guardians, err := tx.GuardiansOf(u.ID)
	if err := cmp.Or(errGroups, err); err != nil {
		return listing{}, err
	}

	cells := neutralTexts(u, u.Active)
	cells[nameField] = u.Name
	for _, id := range u.Identifiers() {
		cells[id.Kind.String()] = id.Value
	}
	today, _ := tx.Day() // Before the first day is stored, all memberships are current.
	classes, groups := listGroups(u.Role, memberships, today)
	cells[classField], cells[groupsField] = strings.Join(classes, "|"), strings.Join(groups, "|")
	for _, g := range guardians {
		name, phone := nameFieldOf[g.Relation], phoneFieldOf[g.Relation]
		if _, isTaken := cells[name]; isTaken {
			name, phone = secondOf(name), secondOf(phone)
		}
		cells[name] = g.Name
		if g.Phone != "" {
			cells[phone] = g.Phone.Display()
		}
	}
	cells[referenceField] = referenceOf(u) + "-" + stampOf(cells)
	return listing{u, cells}, nil
}

// listGroups returns the names for the columns class and groups. These are today's groups. A person who has no class
// yet gets the first planned one. A pupil's second class is among the groups, as an import expects.
func listGroups(role attendance.Role, all []people.Membership, today attendance.Day) (classes, groups []string) {
	var planned []string
	for _, m := range slices.Backward(all) { // The earliest comes first.
		isClass := m.Kind == attendance.Class
		switch {
		case isClass && !m.Current && !m.Archived && m.Since > today && planned == nil:
			planned = []string{m.Name}
		case m.Current && isClass && (role != attendance.Student || classes == nil):
			classes = append(classes, m.Name)
		case m.Current && m.As == people.MemberRole:
			groups = append(groups, m.Name)
		}
	}
	if classes == nil {
		return planned, groups
	}
	return classes, groups
}

func (l listing) sexIn(lang sheet.Language) string {
	if l.Sex == 0 {
		return ""
	}
	return lang.Text("sex." + l.Sex.String())
}

func (l listing) statusIn(lang sheet.Language) string {
	if l.Active {
		return lang.Text("person.active")
	}
	return lang.Text("person.inactive")
}
