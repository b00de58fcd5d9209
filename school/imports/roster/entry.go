package roster

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/imports/table"
)

// entry is a parsed line of an imported list of people: what the file says about one person, before it is matched with
// a stored user. An invalid optional cell is left out with a warning; an invalid name or role refuses the line.
//
// A pupil's numbers are the NIS (of the school) and the NISN (national). Those of the staff are the NIP (employee
// number) and the NUPTK (national teacher number).
type entry struct {
	sheet string
	line  int
	user  attendance.User // fields of empty and of invalid cells are zero
	// written contains identifiers as the file spells them, where parsing has changed or dropped them in user. They are
	// kept for matching, because a stored user may have exactly this spelling.
	written  []attendance.Identifier
	isNUPTK  bool // user.Login is a NUPTK, which never replaces a stored login
	password string

	// These are set only for a line of a downloaded list; see reference.go.
	texts        map[string]string // its cells by field
	person       *attendance.User  // the user whom its reference identifies
	keepsClasses bool              // its class cell is unedited

	listRole  attendance.Role // default role of the whole list; 0 for none
	needsRole bool            // the line may describe staff, so its role must not default to student
	// newRole is the role of the person if the line creates one. It is never administrator.
	newRole     attendance.Role
	newRoleCell string // the text from which newRole was read

	post          string // job title
	hasPostColumn bool

	classes        []string
	classCell      string      // the cell's raw text, which may be the exact name of a stored class
	wrongClass     error       // why the class is invalid, or nil
	parsedClass    grade.Class // the first of the classes; the planner sets it
	isSheetClass   bool        // the class comes from a heading or a sheet, and applies only to pupils
	isStatedClass  bool        // the user has chosen that class in the import form
	hasClassColumn bool
	lostClass      bool // the class cell is empty, and may have been merged with the cell above
	// classlessHeader is the line of the header if the table names no classes and no groups, or else 0.
	classlessHeader int
	groups          []string

	guardians []attendance.Guardian // those with a phone number first

	isStray  bool // the line has only a name and no running number, so it may be a remark or a signature
	hasLeft  bool // the file says that the person has left the school
	warnings []warning
	wrong    error // why the line is refused; contains an invalid.Field
	weak     error // set if the password is too common; refuses the line only if the password is to be stored
}

// warning is a validation error that does not reject a line.
type warning struct {
	invalid.Field
	leftOut string // the text of the cell, if it is not imported
}

// cells contains the cells of a line by field, without the empty ones.
type cells map[string]table.Cell

// text returns the cleaned text of a field's cell, or "" for a placeholder such as "-". It is not for names, which may
// begin with an apostrophe.
func (c cells) text(field string) string {
	if text := unmark(c[field].Text); !isNone(text) {
		return text
	}
	return ""
}

func (e *entry) warn(field string, code invalid.Code, args ...any) {
	e.warnings = append(e.warnings, warning{Field: invalid.New(field, code, args...)})
}

// leaveOut records why the text of a cell is not imported. It does nothing without an error.
func (e *entry) leaveOut(text string, err error) {
	if why, found := errors.AsType[invalid.Field](err); found {
		e.warnings = append(e.warnings, warning{why, shorten(clean(text))})
	}
}

// set gives the user an identifier, or removes it if the value is "".
func (e *entry) set(kind attendance.IdentifierKind, value string) {
	if kind == attendance.Email {
		e.user.Email = value
		return
	}
	e.user = attendance.PutUser{Identifiers: []attendance.Identifier{{Kind: kind, Value: value}}}.Apply(e.user)
}

// drop removes an identifier from the line, with a warning.
func (e *entry) drop(id attendance.Identifier, code invalid.Code) {
	e.leaveOut(id.Value, invalid.New(id.Kind.String(), code))
	e.written = append(e.written, id)
	e.set(id.Kind, "")
}

// canSpare reports whether the line can be imported without its identifier of this kind. That holds for cards and
// machine PINs, and for an email address if the line has another identifier. It never holds for a number such as the
// NIS: if that conflicts, the line may describe another person.
func (e *entry) canSpare(kind attendance.IdentifierKind) bool {
	u := e.user
	return kind.IsBadge() || (kind == attendance.Email && cmp.Or(u.Login, u.NIS, u.NISN, u.NIP, u.Dapodik) != "")
}

// lostIdentifier returns the error for the first invalid cell that could have identified the person, or nil.
func (e *entry) lostIdentifier() error {
	for _, w := range e.warnings {
		if w.leftOut != "" && identifies(w.Name) {
			return w.Field
		}
	}
	return nil
}

// lostNumber reports whether the line has an invalid number, which might have told two people apart.
func (e *entry) lostNumber() bool {
	return slices.ContainsFunc(e.warnings, func(w warning) bool {
		return w.leftOut != "" && w.Name != "email" && identifies(w.Name)
	})
}

// runningNumber matches the number of a line that was typed into the cell of the name.
var runningNumber = regexp.MustCompile(`^\d{1,3}[.)] +`)

// readEntry reads the cells of a line, except those of its class.
func readEntry(c cells) entry {
	var e entry
	if name := unwrap(c[nameField].Text); compact(name) != "" || formulaError.MatchString(name) {
		e.user.Name = runningNumber.ReplaceAllString(name, "")
	}
	e.readIdentifiers(c)
	e.readSex(c)
	e.readStatus(c)
	e.readNewRole(c)

	var err error
	e.groups, err = readGroups(groupsField, c[groupsField].Text)
	e.leaveOut(c[groupsField].Text, err)
	wrong := cmp.Or(e.readRole(c), e.readPassword(c))
	if wrong != nil && !e.canSpare(attendance.Email) { // An error in the only identifier comes first.
		wrong = cmp.Or(e.lostIdentifier(), wrong)
	}
	e.wrong = cmp.Or(checkName(e.user.Name), wrong)
	return e
}

// checkName returns an error unless a text can be the name of a person.
func checkName(name string) error {
	if err := cmp.Or(attendance.CheckName(name), checkFormula(nameField, name)); err != nil {
		return err
	}
	if !strings.ContainsFunc(name, unicode.IsLetter) {
		return invalid.New(nameField, invalid.NoLetter)
	}
	return nil
}

// readIdentifiers reads the person's numbers, email address and other identifiers.
func (e *entry) readIdentifiers(c cells) {
	// Remember the literal spellings, before any repair.
	for _, kind := range attendance.IdentifierKinds() {
		text := strings.TrimPrefix(strings.TrimSpace(c[kind.String()].Text), "'")
		if id, err := attendance.ParseIdentifier(kind, text); err == nil {
			e.written = append(e.written, id)
		}
	}
	e.split(c)

	// Read each identifier, and repair what a spreadsheet has done to it.
	for _, kind := range attendance.IdentifierKinds() {
		if content, found := c[kind.String()]; found {
			value, err := readIdentifier(kind, content)
			if err != nil {
				e.set(kind, "")
				e.leaveOut(content.Text, err)
				continue
			}
			e.set(kind, value)
			if value != "" && hasStrayWord(kind, content, value) {
				e.warn(kind.String(), invalid.StrayWord, shorten(clean(content.Text)), value)
			}
		}
	}
	e.written = slices.DeleteFunc(e.written, e.user.Has)
	// A dot may belong to the NIS, or be a spreadsheet's decimal point or separator of thousands.
	switch nis := e.user.NIS; {
	case nis != "" && c["nis"].Kind == table.Number && strings.Count(nis, ".") == 1:
		e.warn("nis", invalid.Fraction, nis)
	case dotted.MatchString(nis):
		e.warn("nis", invalid.Dots, nis)
	}

	// A NUPTK serves as the login of a line that has no other.
	if content, found := c[nuptkField]; found && e.user.Login == "" {
		nuptk, err := readNUPTK(content)
		if err != nil {
			e.leaveOut(content.Text, err)
			return
		}
		e.user.Login, e.isNUPTK = nuptk, nuptk != ""
	}
}

// split replaces each cell that contains two numbers, such as "NIS / NISN", by one cell for each number. A value in the
// number's own column takes precedence.
func (e *entry) split(c cells) {
	put := func(field string, content table.Cell) {
		if c[field].Text == "" {
			c[field] = content
		}
	}
	for _, field := range []string{nisNISNField, nisnNISField} {
		if content, found := c[field]; found {
			nis, nisn := splitNumbers(content, field == nisnNISField)
			put("nis", nis)
			put("nisn", nisn)
		}
	}
	if content, found := c[nipNUPTKField]; found {
		nip, nuptk := splitStaffNumbers(content)
		put("nip", nip)
		put(nuptkField, nuptk)
	}

	// A column titled only "NIS" or "NISN" may contain both as well. It is split only if one part has all 10 digits of
	// a NISN.
	for field, other := range map[string]string{"nis": "nisn", "nisn": "nis"} {
		if c[other].Text != "" || !strings.ContainsAny(c[field].Text, "/|;, \n") {
			continue
		}
		nis, nisn := splitNumbers(c[field], field == "nisn")
		if value, _ := readIdentifier(attendance.NIS, nis); value != "" && hasDigits(nisn, nisnDigits) {
			c["nis"], c["nisn"] = nis, nisn
			e.warn(field, invalid.TwoNumbers, value, onlyDigits(nisn.Text))
		}
	}
}

// readSex reads the sex from its column, or else from a tick in one of the two columns L (male) and P (female).
func (e *entry) readSex(c cells) {
	text := c.text(sexField)
	e.user.Sex = sexWords[compact(text)]
	if text != "" && e.user.Sex == 0 {
		e.leaveOut(text, invalid.New(sexField, invalid.Choice, "L, P, M, F"))
	}

	isMarked := func(field string) bool { return strings.Trim(clean(c[field].Text), "-–0") != "" }
	switch male, female := isMarked(maleField), isMarked(femaleField); {
	case text != "":
	case male && female:
		e.leaveOut("L P", invalid.New(sexField, invalid.Choice, "L, P, M, F"))
	case male:
		e.user.Sex = attendance.Male
	case female:
		e.user.Sex = attendance.Female
	}
}

func (e *entry) readStatus(c cells) {
	text := c.text(statusField)
	e.hasLeft = c.text(leftField) != "" || leftWords.MatchString(compact(text))
	if text != "" && !isStatus(text) {
		e.leaveOut(text, invalid.New(statusField, invalid.NotStatus))
	}
}

func isStatus(text string) bool {
	return activeWords.MatchString(compact(text)) || leftWords.MatchString(compact(text))
}

func (e *entry) readRole(c cells) error {
	text := c.text(roleField)
	if e.user.Role = roleWords[compact(text)]; text != "" && e.user.Role == 0 {
		return invalid.New(roleField, invalid.Role, shorten(text))
	}
	return nil
}

// readNewRole reads the column that sets the role of new people only. It ignores the role administrator.
func (e *entry) readNewRole(c cells) {
	e.newRoleCell = c.text(newRoleField)
	if role := roleWords[compact(e.newRoleCell)]; role != attendance.Admin {
		e.newRole = role
	}
}

// readPassword reads a password literally. It leaves out a password hash or a short password with a warning, which
// never quotes the cell.
func (e *entry) readPassword(c cells) error {
	if e.password = strings.TrimSpace(c[passwordField].Text); e.password == "" || e.password == "-" {
		e.password = ""
		return nil
	}
	if passwordHash.MatchString(e.password) {
		e.password = ""
		e.warn(passwordField, invalid.Hash)
		return nil
	}

	err := password.Check(e.password)
	switch why, _ := errors.AsType[invalid.Field](err); why.Code {
	case invalid.Common:
		e.weak = err
	case invalid.TooShort:
		e.password = ""
		e.warn(passwordField, why.Code, why.Args...)
	default:
		return err
	}
	return nil
}

// readClass reads the class of a line from the best column that its table has.
func (e *entry) readClass(c cells, l layout) {
	content := c[classField]
	e.hasClassColumn = l.has(classField, homeroomField, yearClassField)
	switch {
	case l.has(homeroomField):
		content = c[homeroomField]
		// The homeroom teacher's column may contain a class, or only yes ("ya") or no ("bukan"). After a yes, the class
		// is in the class column. If that is empty, the bare words "wali kelas" make readDuty warn.
		switch text := compact(content.Text); {
		case text == "bukan" || text == "no":
			return
		case text == "ya" || text == "yes" || text == "v" || strings.ContainsAny(content.Text, "✓✔√"):
			content = table.Cell{Text: cmp.Or(c.text(classField), "wali kelas")}
		}
		if homeroom.MatchString(content.Text) {
			e.readDuty(content.Text)
			return
		}
	case l.has(classField):
		// A bare section, such as "A", is completed from the year column.
		if year := c.text(yearField); section.MatchString(c.text(classField)) {
			content = table.Cell{Text: withYear(year, c.text(classField))}
		}
	case l.has(yearClassField):
		content = c[yearClassField]
		content.Text = splitYear(unmark(content.Text))
	default:
		e.readDuty(c[dutyField].Text)
		return
	}
	e.classCell = strings.TrimSpace(content.Text)
	e.classes, e.wrongClass = readClasses(content)
}

// addYear puts the year in front of each class that lacks one. For example, "XI" and "Teknik Mesin" (mechanical
// engineering) become "XI Teknik Mesin".
func (e *entry) addYear(year string) {
	for i, name := range e.classes {
		switch {
		case hasYear(name):
			continue
		case year == "":
			e.warn(yearField, invalid.Missing)
			continue
		case ditto.MatchString(year):
			e.wrongClass = invalid.New(classField, invalid.NoClassName)
		case hasYear(year):
			name = withYear(year, name)
		default:
			name = year + " " + name
		}
		e.classes[i] = name
		tooLong := attendance.CheckText(classField, name, attendance.MaxName)
		e.wrongClass = cmp.Or(e.wrongClass, checkFormula(classField, year), tooLong)
	}
	if e.wrongClass != nil {
		e.classes = nil
	}
}

// readSection completes a class that is only a year, such as "1" beside the section "A".
func (e *entry) readSection(c cells) {
	text := c.text(sectionField)
	if text == "" || len(e.classes) != 1 || !isYear(e.classes[0]) {
		return
	}
	if ditto.MatchString(text) {
		e.wrongClass = invalid.New(classField, invalid.NoClassName)
		return
	}

	name := withYear(e.classes[0], text)
	e.wrongClass = cmp.Or(checkFormula(classField, text), attendance.CheckText(classField, name, attendance.MaxName))
	if e.wrongClass == nil {
		e.classes = []string{name}
	}
}

// readDuty reads a teacher's homeroom classes from a list of duties. In "Pembina OSIS, Wali Kelas VII A" (student
// council adviser, homeroom teacher of VII A), it finds VII A.
func (e *entry) readDuty(text string) {
	for _, m := range homeroom.FindAllStringSubmatch(text, -1) {
		classes, err := readClasses(table.Cell{Text: strings.Trim(m[1], " -")})
		if err != nil || len(classes) == 0 || !all(classes, hasYear) {
			e.leaveOut(m[0], invalid.New(classField, invalid.NoClassName))
			e.hasClassColumn = false // The teacher keeps the classes.
			continue
		}
		e.classes = append(e.classes, classes...)
	}
}

// dropShared leaves out each email address, card and PIN that the file gives to more than one person, unless the line
// needs it as its only identifier.
func dropShared(entries []entry) {
	for _, kind := range []attendance.IdentifierKind{attendance.Email, attendance.Card, attendance.MachinePIN} {
		first, shared := make(map[string]string), make(map[string]bool) // by folded value
		for _, e := range entries {
			value := attendance.Fold(e.user.Identifier(kind))
			if value == "" || e.hasLeft {
				continue
			}
			if name, seen := first[value]; !seen {
				first[value] = e.user.Name
			} else if !sameName(name, e.user.Name) {
				shared[value] = true
			}
		}
		for i := range entries {
			e := &entries[i]
			if value := e.user.Identifier(kind); shared[attendance.Fold(value)] && e.canSpare(kind) {
				e.drop(attendance.Identifier{Kind: kind, Value: value}, invalid.Shared)
			}
		}
	}
}
