package roster

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/imports/table"
)

// This file recognizes the lines of a downloaded list (download.go), so that importing it changes only what was edited.
//
// Each line has a reference to its person, because nothing else tells two classmates named Budi without a number apart.
// A cell that still shows what is stored counts as empty. For example, the class 7A does not cancel a planned move to
// 8A, and the stored name "1. Ani" keeps what looks like a running number.
//
// The reference ends with a stamp (stamp.go), which tells an edited cell from one that is only out of date.

// referenceOf returns the reference to a user, such as H57-204816. It consists of the id and a checksum, which includes
// the time of creation. So a mistyped reference matches no user, and neither does one from another school.
func referenceOf(u attendance.User) string {
	sum := crc32.ChecksumIEEE(fmt.Appendf(nil, "%d %d", u.ID, u.CreatedAt))
	return fmt.Sprintf("H%d-%06d", u.ID, sum%1_000_000)
}

// byReference returns the user with a reference, or nil.
func (d directory) byReference(reference string) *attendance.User {
	number, _, _ := strings.Cut(strings.TrimPrefix(reference, "H"), "-")
	id, err := strconv.ParseUint(number, 10, 64)
	if err != nil {
		return nil
	}
	at, found := slices.BinarySearchFunc(d.users, id, func(u attendance.User, id uint64) int {
		return cmp.Compare(u.ID, id)
	})
	if !found || referenceOf(d.users[at]) != reference {
		return nil
	}
	return &d.users[at]
}

// textsOf returns the texts of a row by field, including the empty ones. It returns nil unless the row has a reference.
func (l *list) textsOf(row table.Row) map[string]string {
	if at, found := l.layout[referenceField]; !found || row.At(l.Columns[at]).Text == "" {
		return nil
	}
	texts := make(map[string]string, len(l.layout))
	for field, at := range l.layout {
		texts[field] = plain(row.At(l.Columns[at]).Text)
	}
	return texts
}

// disarmed matches the apostrophe that a CSV file has before a text that could begin a formula, and captures that text.
var disarmed = regexp.MustCompile(`'([ "]*[=+@-])`)

// plain returns the form of a text that is the same before and after its way through a file. A program may save
// é as an e and an accent.
func plain(text string) string { return norm.NFC.String(unwrap(disarmed.ReplaceAllString(text, "$1"))) }

// recognize sets the person of each line with a valid reference, and removes the unedited cells from the line. It skips
// a line with another name, which may be a copy that was overwritten with a newcomer.
func (p *planner) recognize(entries []entry) error {
	for i := range entries {
		e := &entries[i]
		reference, downloaded := cutStamp(e.texts[referenceField])
		u := p.stored.byReference(reference)
		if u == nil {
			continue
		}
		stored, err := readListing(p.tx, u.WithoutPlaceholders())
		if err != nil {
			return err
		}

		outdated, hasConflict := e.outdatedParts(stored, downloaded)
		isCorrected := sameName(u.Name, e.user.Name) || isRespelled(u.Name, e.user.Name) && !e.differsFrom(u)
		if isCorrected || e.repeats(stored, nameField) || slices.Contains(outdated, nameField) {
			e.person = u
			e.refresh(stored, outdated)
			e.dropUnedited(stored)
		} else if len(outdated) > 0 { // The line may still match the person by a number.
			hasConflict = true
		}
		if hasConflict {
			e.wrong = cmp.Or[error](e.wrong, errChangedSince)
		}
	}
	return nil
}

// repeats reports whether a line has the stored text in each of these fields for which it has a column.
func (e *entry) repeats(stored listing, fields ...string) bool {
	return !slices.ContainsFunc(fields, func(field string) bool {
		text, hasColumn := e.texts[field]
		return hasColumn && text != plain(stored.cells[field])
	})
}

// numberFields are the fields from which a line gets its identifiers.
var numberFields = func() []string {
	all := []string{nuptkField, nisNISNField, nisnNISField, nipNUPTKField}
	for _, kind := range attendance.IdentifierKinds() {
		all = append(all, kind.String())
	}
	return all
}()

// classFields are the fields from which a line gets its classes.
var classFields = []string{classField, yearField, sectionField, yearClassField, homeroomField, dutyField}

// dropUnedited removes each part of a line that repeats the stored person, together with its warnings.
func (e *entry) dropUnedited(stored listing) {
	// drops reports whether a part is unedited, and then removes its warnings.
	drops := func(fields ...string) bool {
		if !e.repeats(stored, fields...) {
			return false
		}
		e.warnings = slices.DeleteFunc(e.warnings, func(w warning) bool { return slices.Contains(fields, w.Name) })
		return true
	}

	if drops(nameField) {
		e.keepName(stored.Name)
	}
	if drops(numberFields...) {
		e.user, e.written = attendance.User{Name: e.user.Name, Role: e.user.Role, Sex: e.user.Sex}, nil
	}
	if drops(guardianFields...) {
		e.guardians = nil
	}
	// The groups stay after a change of class, because a pupil must then join a second class again.
	if !e.isSheetClass && drops(classFields...) {
		e.classes, e.classCell = nil, ""
		e.wrongClass, e.lostClass = nil, false
		e.hasClassColumn, e.keepsClasses = false, true
		if drops(groupsField) {
			e.groups = nil
		}
	}
}

// keepName sets a line's name to the stored one, even if an import would refuse or doubt that name.
func (e *entry) keepName(name string) {
	e.user.Name = name
	if why, _ := errors.AsType[invalid.Field](e.wrong); why.Name == nameField && why.Code != invalid.Twice {
		e.wrong = nil
	}
	if remark.MatchString(name) {
		e.warnings = slices.DeleteFunc(e.warnings, func(w warning) bool { return w.Code == invalid.MayHaveLeft })
	}
}
