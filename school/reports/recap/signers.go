package recap

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/site/letterhead"
	"github.com/hadir-school/hadir/store"
)

// This file determines who signs a sheet. A revision keeps the result; see [Margins].

// SigningPrincipals returns the principals who sign a document about a day. That is the principal whom the school's
// letterhead names, or else the users who held the principal's duty on that day.
//
// The letterhead has no history. If it names a user who took over the duty after that day, the earlier principals sign.
// For example, a new principal starts in February, and January's report still bears the name of her predecessor.
func SigningPrincipals(tx *store.ReadTx, day attendance.Day) ([]attendance.User, error) {
	return signingPrincipals(tx, day, 0)
}

// signingPrincipals is like SigningPrincipals, but omits the users who were removed before the time signedAt.
func signingPrincipals(tx *store.ReadTx, day attendance.Day, signedAt attendance.Millis) ([]attendance.User, error) {
	today := tx.DayAt(tx.Meta().Clock)
	l, errLetterhead := letterhead.Get(tx)
	present, errPresent := access.Holders(tx, attendance.PrincipalDuty, max(day, today))
	then, err := access.Holders(tx, attendance.PrincipalDuty, day)
	if err := cmp.Or(errLetterhead, errPresent, err); err != nil {
		return nil, err
	}

	// The duty of a principal ends with her last day at school.
	then = slices.DeleteFunc(then, func(u attendance.User) bool {
		return (u.LastDay != 0 && u.LastDay < day) || (u.Removed && u.UpdatedAt < signedAt)
	})
	namesSuccessor := len(then) > 0 && slices.ContainsFunc(present, l.Names) && !slices.ContainsFunc(then, l.Names)
	if l.Principal == "" || namesSuccessor {
		return then, nil
	}
	return []attendance.User{{Name: l.Principal, NIP: l.NIP}}, nil
}

// readSignatures reads who signs a sheet, and the revisions of a month.
func (r reader) readSignatures(s *Sheet) (err error) {
	s.Principal = r.principal
	day, err := r.signingDay(s.GroupID)
	if err != nil {
		return err
	}
	if s.Teachers, err = r.teachers(s.GroupID, day); err != nil {
		return err
	}
	if s.Acting, err = access.ActingTeachers(unchecked.Tx(r), s.GroupID, day); err != nil || r.View != Days {
		return err
	}
	s.present = s.Margins
	s.present.Letterhead = r.letterhead

	all, err := unchecked.Tx(r).ClosingFacts(s.GroupID, r.Days)
	if err != nil {
		return err
	}
	for _, f := range all {
		x, _ := f.Content.(attendance.Closing)
		if int(x.Revision) != len(s.Revisions)+1 { // The revisions have expired, and are being deleted.
			break
		}
		s.Revisions, s.seqs = append(s.Revisions, x), append(s.seqs, f.Seq)
	}
	return nil
}

// earlySignerEdition is the first edition of the rules (see [attendance.Edition]) in which a month that is closed
// before its end is signed by the teachers of the day on which it was closed.
const earlySignerEdition = 17

// signingDay returns the day whose teachers sign the sheet of a group.
func (r reader) signingDay(group uint64) (attendance.Day, error) {
	closed, err := r.lastRevision(group)
	if err != nil {
		return 0, err
	}
	day := min(r.Days.Until-1, r.Today())
	if closed.Edition >= earlySignerEdition {
		closedOn, _ := r.Params().Zone.Day(closed.At)
		day = min(day, closedOn)
	}
	return day, nil
}

// teachers returns the teachers of a group on a day.
func (r reader) teachers(group uint64, day attendance.Day) (all []attendance.User, err error) {
	people, err := unchecked.Tx(r).PeopleDuring(group, day.Only())
	if err != nil {
		return nil, err
	}
	for _, id := range people[store.Responsible] {
		u, err := unchecked.Tx(r).User(id)
		if err != nil {
			return nil, err
		}
		all = append(all, u)
	}
	return all, nil
}

// typedPrincipal returns the id of the staff member whom the letterhead names as the principal, or 0. Erasing that user
// removes the typed name from revisions. An equal NIP takes precedence over an equal name.
func typedPrincipal(tx *store.ReadTx) (uint64, error) {
	l, err := letterhead.Get(tx)
	if err != nil || l.Principal == "" {
		return 0, err
	}

	typed := attendance.Label{Name: l.Principal, NIP: l.NIP}
	var named uint64
	for id := uint64(1); id < tx.Meta().NextUser; id++ {
		u, err := tx.User(id)
		if err != nil {
			return 0, err
		}
		if u.Erased || !typed.IsTypedFor(u) {
			continue
		}
		if l.HasNIPOf(u) {
			return id, nil
		}
		named = cmp.Or(named, id)
	}
	return named, nil
}
