package roster

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/phonenumber"
	"github.com/hadir-school/hadir/school/imports/table"
)

// This file reads the names and phone numbers of guardians from a list of pupils. These cells never make a line count
// as a person, and an invalid one causes only a warning. In titles, "ayah" is the father, "ibu" the mother, "orang tua"
// either parent, and "wali" another guardian.

// These are the fields of phone columns whose title names no owner, such as "HP". Mapping.PhoneOwner supplies it.
const (
	phoneField     = "phone"
	telephoneField = "telephone" // a landline; used only if the line has no number in phoneField
)

// PupilsOwn is the Mapping.PhoneOwner that says that the numbers belong to the pupils. They are not imported.
const PupilsOwn = "pupil"

// PhoneOwners returns the values of Mapping.PhoneOwner.
func PhoneOwners() []string { return []string{"parent", "father", "mother", "guardian", PupilsOwn} }

// relations lists the relations by priority, because a pupil can have only attendance.MaxGuardians guardians.
var relations = []attendance.Relation{attendance.Father, attendance.Mother, attendance.Parent, attendance.OtherRelation}

// nameFieldOf and phoneFieldOf contain the name field and the phone field of each relation.
var (
	nameFieldOf = [...]string{
		attendance.Parent: "parent_name", attendance.Father: "father_name", attendance.Mother: "mother_name",
		attendance.OtherRelation: "guardian_name",
	}
	phoneFieldOf = [...]string{
		attendance.Parent: "parent_phone", attendance.Father: "father_phone", attendance.Mother: "mother_phone",
		attendance.OtherRelation: "guardian_phone",
	}
)

// guardianFields has all fields of this file, in the order in which a person chooses among them.
var guardianFields = func() (all []string) {
	for _, r := range relations {
		all = append(all, nameFieldOf[r], phoneFieldOf[r])
	}
	return append(all, phoneField, telephoneField)
}()

func isGuardianField(field string) bool { return slices.Contains(guardianFields, field) }

// titleWord matches a word at the start of a compact title, which has no spaces or punctuation. The name of the
// matching capture group is the word's meaning. The last alternative lists filler words, which mean nothing.
var titleWord = regexp.MustCompile(`^(?:` + strings.Join([]string{
	`(?P<father>ayah|bapak|fathers?)`, `(?P<mother>ibu|mothers?)`, `(?P<parent>orangtua|ortu|parents?)`,
	`(?P<wali>wali)`, `(?P<guardian>guardians?)`, `(?P<pupil>siswa|murid|santri|pesertadidik|students?|pupils?)`,
	`(?P<name>nama|name|nm)`, `(?P<number>nomor|nomer|number|no)`, `(?P<chat>whatsapp|wa)`,
	`(?P<mobile>hp|handphone|ponsel|seluler|mobile|phone|kontak|contact)`,
	`(?P<landline>telephone|telepon|telpon|telp|tlp)`, `data|lengkap|kandung|aktif|rumah|dan|atau|[12]`,
}, "|") + `)`)

// titleWords returns the meanings of the words of a title, or nil unless all words are known.
func titleWords(title string) map[string]bool {
	has := make(map[string]bool)
	for rest := compact(title); rest != ""; {
		m := titleWord.FindStringSubmatch(rest)
		if m == nil {
			return nil
		}
		// The group that matched equals the whole match. For a filler word there is none, and the name is "".
		has[titleWord.SubexpNames()[slices.Index(m[1:], m[0])+1]] = true
		rest = rest[len(m[0]):]
	}
	return has
}

// guardianMeaning returns the meaning of a title such as "Data Ayah Nama", "No. WA Wali" (guardian's WhatsApp
// number) or "HP" (mobile phone). Lists combine these words freely, so it reads them one by one.
func guardianMeaning(title string) meaning {
	if len(title) > maxTitle {
		return meaning{}
	}
	has := titleWords(title)
	// Try again without a remark in brackets, unless the remark refers to another person or to the past.
	if parts := remark.FindStringSubmatch(clean(title)); has == nil && parts != nil &&
		!slices.ContainsFunc(strings.Fields(strings.ToLower(parts[2])), isOther) {
		has = titleWords(parts[1])
	}

	relation, named := relationIn(has)
	isPhone := has["chat"] || has["mobile"] || has["landline"] || (has["number"] && named)
	sure := likely // If a guardian has several phone columns, WhatsApp wins over mobile, and mobile over landline.
	if has["chat"] {
		sure = certain
	} else if !has["mobile"] {
		sure = possible
	}
	// A title with both a name and a phone number has no meaning, and neither has the pupil's own phone number.
	switch {
	case isPhone && has["name"]:
	case isPhone && named:
		return meaning{phoneFieldOf[relation], sure}
	case isPhone && !has["pupil"] && sure == possible:
		return meaning{telephoneField, sure}
	case isPhone && !has["pupil"]:
		return meaning{phoneField, sure}
	case named && (has["name"] || relation != attendance.OtherRelation || has["guardian"]): // "Wali" may be a teacher.
		return meaning{nameFieldOf[relation], likely}
	}
	return meaning{}
}

// relationIn returns the relation that the words of a title name, and whether they name one.
func relationIn(has map[string]bool) (attendance.Relation, bool) {
	switch isOther := has["wali"] || has["guardian"]; {
	case has["father"] && !has["mother"]:
		return attendance.Father, true
	case has["mother"] && !has["father"]:
		return attendance.Mother, true
	// A "wali murid" (pupil's guardian) is usually a parent, and so falls to the default.
	case isOther && !has["father"] && !has["parent"] && !has["pupil"]:
		return attendance.OtherRelation, true
	default:
		return attendance.Parent, isOther || has["father"] || has["parent"]
	}
}

// askWhose records the phone columns of a list whose title names no owner, so that the user can be asked. It removes
// them from the layout unless Mapping.PhoneOwner names a guardian.
func (p *parser) askWhose(l *list) {
	var isGuardians bool
	l.phoneOwner, isGuardians = attendance.ParseRelation(p.PhoneOwner)
	for _, field := range []string{phoneField, telephoneField} {
		at, found := l.layout[field]
		if !found {
			continue
		}
		title, hasNumbers := l.columns[at].title, l.hasValue(field, func(text string) bool { return !isNone(text) })
		if hasNumbers && !slices.Contains(p.phoneColumns, title) {
			p.phoneColumns = append(p.phoneColumns, title)
		}
		if !isGuardians {
			delete(l.layout, field)
		}
	}
}

// family contains a line's guardian for each relation.
type family [len(nameFieldOf)]attendance.Guardian

// readGuardians reads the guardians of a line. owner is the guardian who gets a phone number whose column names no
// owner.
func (e *entry) readGuardians(c cells, l layout, owner attendance.Relation) {
	var f family
	for _, r := range relations {
		f[r] = attendance.Guardian{
			Relation: r, Name: e.readGuardianName(nameFieldOf[r], c), Phone: e.readPhone(phoneFieldOf[r], c),
		}
	}
	warned := len(e.warnings)
	// An invalid number is not replaced by that of another column.
	for _, field := range []string{phoneField, telephoneField} {
		if f[owner].Phone == "" && len(e.warnings) == warned {
			f[owner].Phone = e.readPhone(field, c)
		}
	}
	f.combine(l)

	// Guardians with a phone number come first.
	for _, hasPhone := range []bool{true, false} {
		for _, r := range relations {
			if g := f[r]; (g.Phone != "") == hasPhone && (g.Name != "" || hasPhone) {
				e.guardians = append(e.guardians, g)
			}
		}
	}
}

// combine merges the guardians that come from different columns, but are the same person.
func (f *family) combine(l layout) {
	father, mother := &f[attendance.Father], &f[attendance.Mother]
	parent, other := &f[attendance.Parent], &f[attendance.OtherRelation]
	// move merges from into to, unless they have different phone numbers.
	move := func(from, to *attendance.Guardian) {
		if from.Phone == "" || to.Phone == "" || from.Phone == to.Phone {
			to.Phone = cmp.Or(to.Phone, from.Phone)
			from.Name, from.Phone = "", ""
		}
	}

	// A list may have a parent's name ("Nama Orang Tua") beside a guardian's number ("No. WA Wali"), or the other way
	// round. The two columns are a pair if each lacks its own counterpart, and the list has no column for the father.
	for _, pair := range [][2]*attendance.Guardian{{other, parent}, {parent, other}} {
		from, to := pair[0], pair[1]
		isPair := !l.has(nameFieldOf[from.Relation], phoneFieldOf[to.Relation], nameFieldOf[attendance.Father])
		if isPair && to.Name != "" {
			move(from, to)
		}
	}
	// Exports from EMIS, the national database of Islamic schools, repeat the father in the "wali" columns.
	for _, from := range []*attendance.Guardian{parent, other} {
		for _, to := range []*attendance.Guardian{father, mother} {
			if from.Name != "" && sameName(from.Name, to.Name) {
				move(from, to)
			}
		}
	}
	// A list may name both parents, and give one number without saying whose it is. They become one guardian.
	if parent.Name == "" && parent.Phone != "" && father.Phone == "" && mother.Phone == "" {
		both := father.Name + mother.Name
		if father.Name != "" && mother.Name != "" {
			both = father.Name + bothParents + mother.Name
		}
		if len(both) <= attendance.MaxName {
			parent.Name, father.Name, mother.Name = both, "", ""
		}
	}
}

// bothParents separates the names of a father and a mother who are stored as one guardian.
const bothParents = " / "

// deceased matches what a list has in place of the name of a parent who has died.
var deceased = regexp.MustCompile(`^(alm|almh|almarhum|almarhumah|(sudah)?meninggal(dunia)?|wafat)$`)

func (e *entry) readGuardianName(field string, c cells) string {
	name := unwrap(c[field].Text)
	if name == "" || isNone(name) || deceased.MatchString(compact(name)) {
		return ""
	}
	err := cmp.Or(checkResult(field, c[field]), attendance.CheckText(field, name, attendance.MaxName))
	if err != nil {
		e.leaveOut(name, err)
		return ""
	}
	return name
}

// readPhone returns the phone number in a cell. If the cell has several, it returns the first, and warns of the others.
func (e *entry) readPhone(field string, c cells) attendance.PhoneNumber {
	text := c[field].Text
	if strings.HasPrefix(text, `="`) {
		text = unwrap(text)
	}
	if text == "" || isNone(text) {
		return ""
	}
	all, err := phonenumber.ParseAll(field, text)
	if err = cmp.Or(checkResult(field, c[field]), err); err != nil || len(all) == 0 {
		e.leaveOut(text, err)
		return ""
	}
	for _, other := range all[1:] {
		e.leaveOut(other.Display(), invalid.New(field, invalid.TwoPhones))
	}
	return all[0]
}

// checkResult returns an error if a cell has a formula without a result, or with an error.
func checkResult(field string, c table.Cell) error {
	if c.Kind == table.Formula {
		return invalid.New(field, invalid.CellError, shorten(c.Text))
	}
	return checkFormula(field, c.Text)
}

// maxSiblings is the number of pupils who may share a number without a warning.
const maxSiblings = 5

// checkSharedPhones warns once of each phone number that more than maxSiblings lines have. School staff often enter
// their own number when a form requires one.
func checkSharedPhones(entries []entry) {
	lines := make(map[attendance.PhoneNumber]int)
	// each calls f for the phone numbers of each line. It skips a repetition of the line's first number.
	each := func(f func(*entry, attendance.PhoneNumber)) {
		for i := range entries {
			for at, g := range entries[i].guardians {
				if g.Phone != "" && (at == 0 || g.Phone != entries[i].guardians[0].Phone) {
					f(&entries[i], g.Phone)
				}
			}
		}
	}
	each(func(_ *entry, number attendance.PhoneNumber) { lines[number]++ })
	each(func(e *entry, number attendance.PhoneNumber) {
		if n := lines[number]; n > maxSiblings {
			e.warn(phoneField, invalid.SharedPhone, number.Display(), n)
			delete(lines, number)
		}
	})
}
