package recap

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/school/site/letterhead"
	"github.com/hadir-school/hadir/store"
)

// A revision, the stored copy of a closed month, prints its names, signers and letterhead as they were when it was
// stored; see [attendance.Imprint]. This file writes and reads them.

// Margins contains what a sheet prints above and below its table.
type Margins struct {
	School     string
	Letterhead *sheet.Letterhead // nil unless a revision has kept it

	Teachers, Principal []attendance.User // the signers; a principal who is typed on the letterhead has no id
	Acting              []attendance.User // stand-ins who run the class, and sign for Teachers
}

// presentLetterhead returns the letterhead that a new revision would keep.
func presentLetterhead(tx *store.ReadTx) (*sheet.Letterhead, error) {
	l, err := letterhead.Get(tx)
	if err != nil {
		return nil, err
	}
	return &sheet.Letterhead{Above: l.Above, Address: l.Address, Place: l.Place, Logo: letterhead.LogoTag(tx)}, nil
}

// imprint returns the margins in the form that a revision stores. typedFor is the user whom the letterhead names as the
// principal, or 0.
func (m Margins) imprint(typedFor uint64) *attendance.Imprint {
	x := attendance.Imprint{
		School: m.School, Above: m.Letterhead.Above, Address: m.Letterhead.Address, Place: m.Letterhead.Place,
		Principals: signerIDs(m.Principal), Teachers: signerIDs(m.teachers()), AreActing: len(m.Acting) > 0,
	}
	if len(m.Principal) != 1 || m.Principal[0].ID != 0 {
		return &x
	}

	x.Principal, x.NIP = m.Principal[0].Name, m.Principal[0].NIP
	x.Principals = nil
	if typedFor != 0 {
		x.Principals = []uint64{typedFor}
	}
	return &x
}

// teachers returns those who sign for the group.
func (m Margins) teachers() []attendance.User {
	if len(m.Acting) > 0 {
		return m.Acting
	}
	return m.Teachers
}

// storable returns as many signers as a revision can store.
func storable(users []attendance.User) []attendance.User {
	return users[:min(len(users), attendance.MaxSigners)]
}

func signerIDs(users []attendance.User) (ids []uint64) {
	for _, u := range storable(users) {
		ids = append(ids, u.ID)
	}
	return ids
}

// keptMargins returns the margins of a revision with an imprint. seq identifies the event that stored it.
func keptMargins(tx *store.ReadTx, x attendance.Closing, seq uint64) (Margins, error) {
	storedOn, _ := tx.Params().Zone.Day(x.At)
	m := Margins{School: x.Imprint.School, Letterhead: &sheet.Letterhead{
		Above: x.Imprint.Above, Address: x.Imprint.Address, Place: x.Imprint.Place,
		Logo: letterhead.LogoTagAt(tx, seq), Date: storedOn.Time(),
	}}

	teachers, errTeachers := printedUsers(tx, seq, x.Imprint.Teachers...)
	principals, errPrincipals := printedUsers(tx, seq, x.Imprint.Principals...)
	typed, err := tx.TypedPrincipal(*x.Imprint, seq)
	if err := cmp.Or(errTeachers, errPrincipals, err); err != nil {
		return Margins{}, err
	}

	m.Teachers, m.Principal = teachers, principals
	if x.Imprint.AreActing {
		m.Teachers, m.Acting = nil, teachers
	}
	if typed.Name != "" {
		m.Principal = []attendance.User{{Name: typed.Name, NIP: typed.NIP}}
	}
	return m, nil
}

// printedUsers returns some users as the revision of the event seq prints them.
func printedUsers(tx *store.ReadTx, seq uint64, ids ...uint64) ([]attendance.User, error) {
	users := make([]attendance.User, len(ids))
	for i, id := range ids {
		u, err := tx.User(id)
		if err != nil {
			return nil, err
		}
		users[i], err = tx.AsPrinted(u, seq)
		if err != nil {
			return nil, err
		}
	}
	return users, nil
}

// showAsSigned replaces the names and the margins of a sheet by those of its revision, and sets Sheet.Outdated. A
// closed month keeps its group's name even as a draft: February of 7B does not become February of 8B.
func (r reader) showAsSigned(s *Sheet, g attendance.Group) (err error) {
	if len(s.Revisions) == 0 {
		return nil
	}
	x, isRevision := s.Closing()
	if !isRevision {
		s.Name = s.Revisions[len(s.Revisions)-1].Name
		return nil
	}

	s.Name = x.Name
	var outdated Outdated
	if x.Name != g.Name {
		outdated.Group = g.Name
	}
	if x.Imprint != nil {
		err = r.showKeptNames(s, x, &outdated)
	} else { // A principal who was removed since has signed this revision.
		s.Principal, err = signingPrincipals(unchecked.Tx(r), r.Days.Until-1, x.At)
	}
	if err != nil {
		return err
	}
	if !s.isStored { // The sheet equals its last revision, and the group still exists.
		s.Outdated = outdated
	}

	if x.Imprint == nil || x.Revision == 1 {
		return nil
	}
	revision, err := s.readRevision(r.Scope, x.Revision)
	if err != nil {
		return err
	}
	s.revision = &revision
	return nil
}

// showKeptNames sets a sheet's names and margins to those of the revision x, and adds the outdated ones to o.
func (r reader) showKeptNames(s *Sheet, x attendance.Closing, o *Outdated) (err error) {
	seq := s.seqs[x.Revision-1]
	s.Margins, err = keptMargins(unchecked.Tx(r), x, seq)
	if err != nil {
		return err
	}
	o.addMargins(s.Margins, s.present)

	for i, row := range s.Rows {
		s.Rows[i].User, err = unchecked.Tx(r).AsPrinted(row.User, seq)
		if err != nil {
			return err
		}
		if s.Rows[i].User.Label() != row.User.Label() {
			o.addPeople([]attendance.User{s.Rows[i].User}, []attendance.User{row.User})
		}
	}
	return nil
}

// signedMargins returns the margins of a summary of some sheets: those of a draft if there is one, and otherwise those
// of the newest revision.
func signedMargins(sheets []Sheet) Margins {
	storedAt := func(s Sheet) attendance.Millis {
		if x, ok := s.Closing(); ok {
			return x.At
		}
		return attendance.MaxMillis
	}
	return slices.MaxFunc(sheets, func(a, b Sheet) int { return cmp.Compare(storedAt(a), storedAt(b)) }).Margins
}
