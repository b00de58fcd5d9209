package roster

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/school/input"
	"hadir/school/password"
	"hadir/school/problem"
)

// Limits of a file.
const (
	MaxBytes = 8 << 20
	maxRows  = 50_000
	// maxHeaderLine is the last line that may be the header. Exports have titles above it.
	maxHeaderLine = 20
)

// titles has the titles of the columns by field, besides the name of the field itself.
var titles = map[string][]string{
	"name":        {"full_name", "nama", "nama_lengkap", "nama_siswa", "nama_guru", "nama_peserta_didik"},
	"role":        {"peran"},
	"sex":         {"gender", "jenis_kelamin", "jk", "l/p"},
	"password":    {"kata_sandi", "sandi"},
	"class":       {"kelas", "rombel", "nama_rombel", "rombel_saat_ini"},
	"groups":      {"group", "grup", "kelompok"},
	"email":       {"e-mail", "surel", "alamat_email"},
	"login":       {"username", "user_name", "nama_pengguna"},
	"nis":         {"nipd", "nomor_induk"},
	"nisn":        nil,
	"nip":         nil,
	"card":        {"card_number", "kartu", "nomor_kartu"},
	"machine_pin": {"pin_mesin", "pin_mesin_absen"},
	"dapodik":     {"peserta_didik_id", "id_dapodik", "dapodik_id"},
}

// fieldOf returns the field of a column, or "".
func fieldOf(title string) string {
	title = strings.Join(strings.Fields(strings.ToLower(title)), "_")
	for field, others := range titles {
		if title == field || slices.Contains(others, title) {
			return field
		}
	}
	return ""
}

var roleNames = map[string]attendance.Role{
	"student": attendance.Student, "siswa": attendance.Student, "murid": attendance.Student, "mahasiswa": attendance.Student,
	"teacher": attendance.Teacher, "guru": attendance.Teacher, "dosen": attendance.Teacher,
	"admin": attendance.Admin, "administrator": attendance.Admin,
}

var sexNames = map[string]attendance.Sex{
	"male": attendance.Male, "m": attendance.Male, "laki-laki": attendance.Male, "l": attendance.Male,
	"female": attendance.Female, "f": attendance.Female, "perempuan": attendance.Female, "p": attendance.Female,
}

// matchKinds are the identifiers by which a row is matched with a user, the most reliable first.
var matchKinds = []attendance.IdentifierKind{
	attendance.Dapodik, attendance.NISN, attendance.NIS, attendance.NIP, attendance.Login, attendance.Email,
}

// entry is a parsed line of a file.
type entry struct {
	sheet          string
	line           int
	user           attendance.User // fields of empty cells are zero
	password       string
	groups         []attendance.Group // names, with the kind to create them with: Class in the column class
	hasClassColumn bool
	wrong          error // has an invalid.Field, or is nil
	weak           error // the password is a common one, which matters only if it is set
}

// parser collects the content of a file.
type parser struct {
	basic  bool    // the file is that of a basic import
	header *header // of the present sheet; nil until it is found
	why    error   // the file has no header; nil if it has one

	entries                       []entry
	ignoredColumns, ignoredSheets []string
}

type header struct {
	columns map[string]int // by field
	titles  []string
}

// parse reads a file. An error concerns the file as a whole.
func parse(content []byte) (*parser, error) {
	p := &parser{why: invalid.New("header", invalid.EmptyFile)}
	read := readCSV
	if bytes.HasPrefix(content, []byte("PK\x03\x04")) {
		read = readXLSX
	}
	if err := read(content, p); err != nil {
		return nil, err
	}
	return p, p.why
}

// add reads the next line.
func (p *parser) add(l line) error {
	for i, cell := range l.cells {
		l.cells[i] = strings.TrimSpace(cell)
	}
	limit := maxRows
	if p.basic {
		limit = maxBasicRows
	}
	switch {
	case l.wrong == "" && strings.Join(l.cells, "") == "":
		return nil
	case p.header == nil && p.basic:
		return p.readBasicHeader(l)
	case p.header == nil && l.number <= maxHeaderLine:
		return p.findHeader(l)
	case p.header == nil:
		return nil
	case len(p.entries) == limit:
		return problem.New(problem.CodeTooLarge, fmt.Sprintf("A file may have up to %d people. Send it in parts.", limit))
	}
	cells := make(map[string]string)
	for field, at := range p.header.columns {
		if at < len(l.cells) && l.cells[at] != "" && l.cells[at] != "-" {
			cells[field] = l.cells[at]
		}
	}
	e := parseEntry(cells)
	if p.basic {
		e.wrong = cmp.Or(checkBasicCells(cells), e.wrong)
	}
	e.sheet, e.line = l.sheet, l.number
	_, e.hasClassColumn = p.header.columns["class"]
	switch width := len(p.header.titles); {
	case l.wrong != "":
		e.wrong = invalid.New("", l.wrong)
	case len(cells) == 0 || slices.Equal(l.cells, p.header.titles):
		return nil // the second line of Dapodik's header, or the header again
	case len(l.cells) > width && strings.Join(l.cells[width:], "") != "":
		e.wrong = invalid.New("", invalid.Columns, len(l.cells), width)
	}
	p.entries = append(p.entries, e)
	return nil
}

// findHeader takes a line as the header if it has columns for the name and for an identifier.
func (p *parser) findHeader(l line) error {
	h := &header{columns: make(map[string]int), titles: l.cells}
	var ignored []string
	var repeated error
	for i, title := range l.cells {
		field := fieldOf(title)
		switch _, seen := h.columns[field]; {
		case seen:
			repeated = invalid.New("header", invalid.TwoColumns, field)
		case field != "":
			h.columns[field] = i
		case title != "" && !slices.Contains(p.ignoredColumns, shorten(title)):
			ignored = append(ignored, shorten(title))
		}
	}
	has := func(field string) bool {
		_, ok := h.columns[field]
		return ok
	}
	if has("name") && slices.ContainsFunc(matchKinds, func(k attendance.IdentifierKind) bool { return has(k.String()) }) {
		p.header, p.why = h, nil
		p.ignoredColumns = append(p.ignoredColumns, ignored...)
		return repeated
	}
	if why, _ := errors.AsType[invalid.Field](p.why); why.Code == invalid.EmptyFile { // the first line explains it
		p.why = invalid.New("header", cmp.Or(l.wrong, invalid.NoHeader))
	}
	return nil
}

// parseEntry reads the cells of a line, by field.
func parseEntry(cells map[string]string) entry {
	b := attendance.PutUser{
		Name: cells["name"], Role: roleNames[strings.ToLower(cells["role"])], Sex: sexNames[strings.ToLower(cells["sex"])],
	}
	errs := []error{attendance.CheckName(b.Name)}
	for _, kind := range attendance.IdentifierKinds() {
		if text, ok := cells[kind.String()]; ok {
			id, err := parseIdentifier(kind, text)
			b.SetIdentifier(id)
			errs = append(errs, err)
		}
	}
	e := entry{user: b.Apply(attendance.User{}), password: cells["password"]}
	if e.user.SignInName() == "" && e.user.Dapodik == "" {
		errs = append(errs, invalid.New("", invalid.NoIdentifier))
	}
	if text, ok := cells["role"]; ok && b.Role == 0 {
		errs = append(errs, invalid.New("role", invalid.Role, shorten(text)))
	}
	if _, ok := cells["sex"]; ok && b.Sex == 0 {
		errs = append(errs, invalid.New("sex", invalid.Choice, "L, P, M, F"))
	}
	if e.password != "" {
		err := password.Check(e.password)
		if why, _ := errors.AsType[invalid.Field](err); why.Code == invalid.Common {
			e.weak, err = err, nil
		}
		errs = append(errs, err)
	}
	addGroups := func(field string, kind attendance.GroupKind) {
		for name := range strings.SplitSeq(cells[field], "|") {
			if name = strings.TrimSpace(name); name != "" {
				e.groups = append(e.groups, attendance.Group{Name: name, Kind: kind})
				errs = append(errs, attendance.CheckText(field, name, attendance.MaxName))
			}
		}
	}
	addGroups("class", attendance.Class)
	addGroups("groups", attendance.Department)
	e.wrong = cmp.Or(errs...)
	return e
}

var (
	// rounded matches what a spreadsheet leaves of a long number: it keeps 15 digits, and shows fewer.
	rounded = regexp.MustCompile(`^(\d([.,]\d+)?[eE]\+\d+|\d{15}0{3,})$`)
	// shortNISN matches a NISN whose leading zeros a spreadsheet has dropped.
	shortNISN = regexp.MustCompile(`^\d{7,9}$`)
)

// parseIdentifier is attendance.ParseIdentifier for a cell that a spreadsheet may have taken for a number.
func parseIdentifier(kind attendance.IdentifierKind, text string) (attendance.Identifier, error) {
	text = strings.TrimPrefix(text, "'") // marks a cell as text
	if kind == attendance.NISN && shortNISN.MatchString(text) {
		text = fmt.Sprintf("%010s", text)
	}
	id, err := attendance.ParseIdentifier(kind, text)
	if rounded.MatchString(text) {
		err = invalid.New(kind.String(), invalid.Rounded)
	}
	return id, err
}

// shorten limits text that a report quotes.
func shorten(s string) string { return input.Shorten(s, 40) }
