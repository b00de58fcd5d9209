package roster

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/imports/table"
)

// This file maps the column titles of an imported list of people to fields. For example, "Nama Siswa" (pupil's name)
// and "Nama Lengkap" (full name) both map to the field "name". If several columns map to one field, the column with the
// most certain title is read. The user can override each guess in a Mapping.
//
// NIS and NISN are a pupil's school number and national number. NIP and NUPTK are an employee number and a national
// teacher number. Dapodik and EMIS are the national school databases, whose exports are common inputs.

// The fields that a column can have, besides the kinds of identifier.
const (
	nameField      = "name"
	roleField      = "role"
	newRoleField   = "new_role" // chooses between pupil and teacher, only for a new person
	sexField       = "sex"
	maleField      = "male" // a list may have one column per sex, and tick one of the two
	femaleField    = "female"
	passwordField  = "password"
	classField     = "class"
	yearField      = "year"       // completes a class such as "A"
	sectionField   = "section"    // completes a class such as "7"
	yearClassField = "year_class" // year and class in one cell, as in "Kelas 7 - VII A"
	homeroomField  = "homeroom"   // the class of which a teacher is the homeroom teacher
	dutyField      = "duty"       // a teacher's extra duties, which may name a homeroom class
	postField      = "post"       // the job title, which shows whether a staff member teaches
	groupsField    = "groups"
	nuptkField     = "nuptk"
	nisNISNField   = "nis_nisn" // two numbers in one cell
	nisnNISField   = "nisn_nis"
	nipNUPTKField  = "nip_nuptk"
	pinField       = "machine_pin"
	statusField    = "status"
	leftField      = "left"     // why a person has left
	referenceField = "hadir_id" // identifies the person of a line in a downloaded list

	// Ignore is the field of a column that is not read.
	Ignore = "ignore"
)

// field is the attribute that a column contains, with the column titles that indicate it. The titles are in compact
// form (lower case, only letters and digits), and separated by spaces.
type field struct {
	name       string
	titles     string // the titles that leave no doubt
	alsoTitles string // weaker titles, which count only if no column has one from titles
}

// fields has all fields, in the order in which a person chooses among them.
var fields = []field{
	{nameField, "fullname nama namalengkap namasiswa namaguru namapesertadidik", "namamurid namasantri " +
		"namaanak namapd namasiswai namasiswasiswi namalengkapsiswa namalengkappesertadidik namalengkapguru " +
		"namamahasiswa namapeserta " +
		"namaptk namagtk namapegawai namakaryawan namapendidik namadosen namagurupegawai namadangelar nmsiswa " +
		"studentname pupilname teachername"},
	{"nis", "nipd", "nomorinduk nomorinduksiswa nomorindukpesertadidik nomorinduksekolah nomorinduklokal induk " +
		"nomornis nissiswa nislokal nism nim studentid studentnumber"},
	{"nisn", "", "nomorinduksiswanasional nomorinduknasional nomornisn nisnsiswa nisnasional"},
	{"nip", "", "nomorindukpegawai nomornip nipbaru nipguru niy nipy nipniy nipnipppk nipnippk nipppk"},
	{nuptkField, "", "nomornuptk"},
	{"email", "surel alamatemail", "emailaddress emailsiswa emailguru posel"},
	{"login", "username namapengguna", ""},
	{roleField, "peran", "level"},
	// Under these titles, a list usually has the permissions of another application.
	{newRoleField, "", "leveluser levelpengguna hakakses jenispengguna tipepengguna"},
	{classField, "kelas rombel namarombel rombelsaatini",
		"kls namakelas rombonganbelajar kelasrombel rombelkelas kelassaatini kelassekarang classname"},
	{homeroomField, "walikelas", "walas walikelasdari"},
	{groupsField, "group grup kelompok", ""},
	{sexField, "gender jeniskelamin jk lp", "kelamin jnskelamin jenkel jeniskelaminlp pl mf"},
	{"card", "cardnumber kartu nomorkartu", "rfid nomorrfid uidkartu"},
	{pinField, "pinmesin pinmesinabsen", ""},
	{passwordField, "katasandi sandi", ""},
	{statusField, "statussiswa statuskeaktifan", "statuspesertadidik keaktifan statusaktif"},
	{"dapodik", "pesertadidikid iddapodik dapodikid", ""},
	{nisNISNField, "", "nipdnisn nomorinduknisn induknisn nisdannisn"},
	{nisnNISField, "", "nisnnipd nisnnomorinduk nisninduk nisndannis"},
	{nipNUPTKField, "", "nuptknip"},
	{yearField, "tingkat", "tingkatkelas tingkatpendidikan grade"},
	{sectionField, "", "paralel pararel parallel kelasparalel kelaspararel kelasparallel subkelas"},
	{yearClassField, "tingkatrombel", ""},
	{dutyField, "tugastambahan", "jabatan"},
	{postField, "jenisptk jenisgtk", "jabatanptk jabatangtk jenistenaga jenisketenagaan"},
	{maleField, "", "l lk lakilaki jkl jeniskelaminl jeniskelaminlk jeniskelaminlakilaki"},
	{femaleField, "", "p pr perempuan jkp jeniskelaminp jeniskelaminpr jeniskelaminperempuan"},
	{leftField, "keluarkarena", "alasankeluar jeniskeluar"},
	{referenceField, "idhadir", ""},
}

// newClassTitles mean "new class", as in a list that moves pupils. Such a column is read as the class only if the table
// has no other class column.
const newClassTitles = "kelasbaru klsbaru rombelbaru kelastujuan rombeltujuan kelasberikutnya naikkekelas kekelas " +
	"pindahkekelas penempatankelas newclass nextclass"

// Fields returns the fields that a Mapping can give to a column, without Ignore.
func Fields() (all []string) {
	for _, f := range fields {
		all = append(all, f.name)
	}
	return append(all, guardianFields...)
}

// certainty ranks the columns that map to the same field.
type certainty int

const (
	possible certainty = iota + 1
	likely
	certain
	stated // chosen by the user in the Mapping
)

// meaning is the field to which a column title maps, and how certain that is.
type meaning struct {
	field string
	certainty
}

// meanings has the meaning of each known title, in compact form.
var meanings = func() map[string]meaning {
	all := make(map[string]meaning)
	for _, f := range fields {
		all[compact(f.name)] = meaning{f.name, certain}
		for title := range strings.FieldsSeq(f.titles) {
			all[title] = meaning{f.name, certain}
		}
		for title := range strings.FieldsSeq(f.alsoTitles) {
			all[title] = meaning{f.name, likely}
		}
	}
	for title := range strings.FieldsSeq(newClassTitles) {
		all[title] = meaning{classField, possible}
	}
	// The names of these fields are not accepted as titles, because a list may mean something else by them.
	delete(all, leftField)
	delete(all, yearField)
	delete(all, postField)
	delete(all, sectionField)
	delete(all, compact(newRoleField))
	all[statusField] = meaning{statusField, likely}
	return all
}()

var (
	// remark matches a text that ends with a remark in brackets, and captures the text and the remark.
	remark = regexp.MustCompile(`^(.+?)\s*[(\[](.*)[)\]][\s*:]*$`)
	// others are the words that make a title refer to a relative, to the past or to another name, as in "Nama Ayah"
	// (father's name) and "Kelas Lama" (old class).
	others = strings.Fields("ayah ibu wali ortu tua orangtua suami istri lama asal sebelumnya panggilan arab father " +
		"mother parent guardian old previous")
)

// maxTitle is the length of the longest text that may be a known title, in bytes.
const maxTitle = 100

// meaningOf returns the meaning of a title, whatever its case, spaces and punctuation are.
func meaningOf(title string) meaning {
	if len(title) > maxTitle {
		return meaning{}
	}
	if m := meaningWithRemark(title); m.field != "" {
		return m
	}
	key := compact(title)
	if m, known := meanings[key]; known {
		return m
	}
	// "No." and "nomer" are other spellings of "nomor" (number).
	for _, short := range []string{"nomer", "no"} {
		if rest, found := strings.CutPrefix(key, short); found && meanings["nomor"+rest].field != "" {
			return meaning{meanings["nomor"+rest].field, likely}
		}
	}
	return meaning{}
}

// meaningWithRemark returns the meaning of a title that ends with a remark, such as "NIS (wajib)".
func meaningWithRemark(title string) meaning {
	if !strings.ContainsAny(title, ")]") {
		return meaning{}
	}
	parts := remark.FindStringSubmatch(clean(title))
	if parts == nil || slices.ContainsFunc(strings.Fields(names.Key(parts[2])), isOther) {
		return meaning{}
	}
	outer, inner := meaningOf(parts[1]).field, meanings[compact(parts[2])].field
	if identifies(inner) && (outer == "" || outer == "nis") { // as in "Nomor Induk (NISN)"
		return meaning{inner, likely}
	}
	return meaning{outer, likely}
}

func isOther(word string) bool { return slices.Contains(others, word) }

// isAboutOther reports whether a known title follows one of the words in others, as in "Data Ayah Nama".
func isAboutOther(title string) bool {
	words := strings.Fields(strings.ToLower(title))
	at := slices.IndexFunc(words, isOther)
	return at >= 0 && slices.ContainsFunc(words[at+1:], func(word string) bool { return meanings[word].field != "" })
}

// identifies reports whether a field tells people apart.
func identifies(field string) bool {
	kind, _ := attendance.ParseIdentifierKind(field)
	return slices.Contains(matchKinds, kind) ||
		slices.Contains([]string{nuptkField, nisNISNField, nisnNISField, nipNUPTKField}, field)
}

// titleKey returns the normalized form in which the titles of a Mapping are compared with the titles of a file.
func titleKey(title string) string { return strings.ToLower(shorten(clean(title))) }

// column is a column of one table.
type column struct {
	title string // unique in its table
	meaning
}

// nameColumns returns the columns of a header, and makes their titles unique. A repeated title gets its position
// appended, as in "Nama #7".
func nameColumns(found table.Columns) []column {
	columns, seen := make([]column, len(found)), make(map[string]bool)
	for i, c := range found {
		title := shorten(clean(c.Title))
		if seen[titleKey(title)] {
			title = clean(fmt.Sprintf("%.24s #%d", title, c.Index+1))
		}
		seen[titleKey(title)] = true
		columns[i].title = title
	}
	return columns
}

// layout maps each field of a table to the position of its column.
type layout map[string]int

func (l layout) has(fields ...string) bool {
	return slices.ContainsFunc(fields, func(field string) bool {
		_, found := l[field]
		return found
	})
}

// helpers are the supplementary fields. If two equally certain columns map to one of them, the first is read. For any
// other field, or if the user has stated both columns, that is an error.
var helpers = append(
	[]string{
		statusField, leftField, yearField, sectionField, dutyField, postField, maleField, femaleField, newRoleField,
	},
	guardianFields...,
)

// newLayout assigns each field to its most certain column. The layout is valid even if it also returns an error.
func newLayout(columns []column) (layout, error) {
	// tied contains the position of a second, equally certain column, by field.
	l, tied := make(layout), make(map[string]int)
	for i, c := range columns {
		at, seen := l[c.field]
		switch {
		case c.field == "" || c.field == Ignore:
		case !seen || c.certainty > columns[at].certainty:
			l[c.field] = i
			delete(tied, c.field)
		case c.certainty == columns[at].certainty && (c.certainty == stated || !slices.Contains(helpers, c.field)):
			tied[c.field] = i
		}
	}
	// If a table has both "Kelas" and "Rombel" (study group), then "Kelas" is the year, and "Rombel" is the class.
	if second, isTied := tied[classField]; isTied && columns[second].certainty != stated && !l.has(yearField) {
		for _, pair := range [][2]int{{l[classField], second}, {second, l[classField]}} {
			year, class := compact(columns[pair[0]].title), compact(columns[pair[1]].title)
			if year == "kelas" && strings.Contains(class, "rombel") {
				l[yearField], l[classField] = pair[0], pair[1]
				delete(tied, classField)
			}
		}
	}
	// If a table has only "Tingkat" (year) and "Paralel" (section), the year is read as the class, and readSection
	// completes it.
	if at, found := l[yearField]; found && l.has(sectionField) && !l.has(classField, yearClassField) {
		l[classField] = at
		delete(l, yearField)
	}
	// A table with classes and "Wali Kelas" (homeroom teacher), but without names, is a list of those teachers.
	if at, found := l[homeroomField]; found && !l.has(nameField) && l.has(classField) && !l.hasPupilNumbers() &&
		columns[at].certainty != stated {
		l[nameField] = at
		delete(l, homeroomField)
	}

	var twice error
	for _, field := range slices.Sorted(maps.Keys(tied)) {
		twice = cmp.Or(twice, error(invalid.New("header", invalid.TwoColumns, field)))
	}
	return l, cmp.Or(l.check(), twice)
}

func (l layout) hasPupilNumbers() bool {
	return l.has("nis", "nisn", "dapodik", nisNISNField, nisnNISField)
}

func (l layout) hasIdentifier() bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(l)), identifies)
}

// check returns an error unless the layout has a name.
func (l layout) check() error {
	switch {
	case l.has(nameField):
		return nil
	case l.hasIdentifier():
		return invalid.New("header", invalid.NoNameColumn)
	}
	return invalid.New("header", invalid.NoHeader)
}
