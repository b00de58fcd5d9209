package recap

import (
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// A revision keeps the names with which it was signed, even a misspelt one. To get a sheet with the corrected name, an
// administrator renews it: the next revision has the same results and the same fingerprint, and today's names.

// Outdated lists what the last revision of a sheet prints differently from a revision that is stored today.
type Outdated struct {
	People     []Rename
	Letterhead bool
	Group      string // the group's present name, if it has changed
}

// Rename contains the people in one place of a sheet, such as a row or a signature, as printed and as they are today.
type Rename struct{ Was, Is []attendance.User }

// hasNames reports whether anything but the group's name is outdated.
func (o *Outdated) hasNames() bool { return len(o.People) > 0 || o.Letterhead }

// addPeople adds a Rename if the names or numbers of the people differ.
func (o *Outdated) addPeople(was, is []attendance.User) {
	printsSame := func(a, b attendance.User) bool {
		a.Role = b.Role
		return a.Label() == b.Label()
	}
	if !slices.EqualFunc(was, is, printsSame) {
		o.People = append(o.People, Rename{was, is})
	}
}

func (o *Outdated) addMargins(kept, present Margins) {
	o.addPeople(kept.Principal, storable(present.Principal))
	o.addPeople(kept.teachers(), storable(present.teachers()))

	was, is := kept.Letterhead, present.Letterhead
	o.Letterhead = kept.School != present.School || was.Logo != is.Logo || was.Place != is.Place ||
		!slices.Equal(was.Above, is.Above) || !slices.Equal(was.Address, is.Address)
}

// Renew stores a revision with today's names, signers and letterhead for each selected sheet that has outdated ones. A
// sheet keeps the name of its group unless renamesGroups is set, because a class may have moved up a grade since. The
// caller must be an administrator. Repeating the call renews the remaining sheets.
func Renew(ctx context.Context, c *access.Caller, sel Selection, renamesGroups bool) error {
	sheets, err := readDecided(ctx, c, reader{Selection: sel})
	if err != nil {
		return err
	}
	if c.Kind() != access.Admin {
		return errRevision
	}

	sheets = slices.DeleteFunc(sheets, func(s Sheet) bool {
		return !s.Outdated.hasNames() && (s.Outdated.Group == "" || !renamesGroups)
	})
	_, err = access.Batch(ctx, c, access.GroupsAtOnce, sheets, func(s Sheet) error {
		x, _ := s.Closing()
		x.Revision++
		x.At, x.Reason = 0, ""
		x.Imprint, x.Cause = s.imprint, 0
		if renamesGroups && s.Outdated.Group != "" {
			x.Name = s.Outdated.Group
		}

		_, err := c.Step(ctx, attendance.PutFact{Content: x})
		if problem.IsCode(err, problem.Code(attendance.FactChanged.String())) { // The button was pressed twice.
			return nil
		}
		return err
	})
	return err
}
