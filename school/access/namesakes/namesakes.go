package namesakes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/store"
)

// A list with two pupils named Budi must show which is which. [Index.Find] returns the namesakes of a pupil, and
// [Set.Label] chooses a label that distinguishes the pupil from them, as in "Budi (4711)".

// Among selects the pupils from whom a pupil must be distinguished.
type Among int

// The selections.
const (
	Classmates Among = iota // pupils who ever share a group with the pupil; see Among.includes
	School                  // also all other active pupils
)

// maxCompared bounds the reads for one row. A name that more pupils have always gets a label.
const maxCompared = 32

// Set contains a pupil and the other pupils with the same name.
type Set struct {
	pupil     attendance.User
	others    []attendance.User
	isTooMany bool // more than maxCompared pupils have the name; others is then empty
}

// IsEmpty reports whether the name needs no label.
func (s Set) IsEmpty() bool { return len(s.others) == 0 && !s.isTooMany }

// Find returns the namesakes of the user with an id and a name. Capitals and accents make no difference.
func (x *Index) Find(tx *store.ReadTx, id uint64, name string, among Among) (s Set, err error) {
	ids, err := x.candidates(tx, name)
	// A name needs no label if it is unique, or if the user is not a pupil with that name.
	if err != nil || len(ids) < 2 || !slices.Contains(ids, id) {
		return Set{}, err
	}
	s.pupil, err = tx.User(id)
	if err != nil || !isPupil(s.pupil) {
		return Set{}, err
	}
	if len(ids) > maxCompared {
		return Set{pupil: s.pupil, isTooMany: true}, nil
	}

	for _, candidate := range ids {
		if candidate == id || candidate >= tx.Meta().NextUser { // The index may be newer than tx.
			continue
		}
		other, err := tx.User(candidate)
		if err != nil {
			return Set{}, err
		}
		isNamesake, err := among.includes(tx, s.pupil, other)
		if err != nil {
			return Set{}, err
		}
		if isNamesake {
			s.others = append(s.others, other)
		}
	}
	return s, nil
}

// includes reports whether other has the same name as pupil, and belongs to the selection. Past, current and planned
// classmates all count. If either pupil has never had a group, they count as classmates as long as other is active.
func (among Among) includes(tx *store.ReadTx, pupil, other attendance.User) (bool, error) {
	if !isPupil(other) || other.Removed || names.Key(other.Name) != names.Key(pupil.Name) {
		return false, nil
	}
	if among == School && other.Active {
		return true, nil
	}

	own, err := tx.MembershipsOf(pupil.ID)
	if err != nil {
		return false, err
	}
	theirs, err := tx.MembershipsOf(other.ID)
	if err != nil {
		return false, err
	}
	if len(own) == 0 || len(theirs) == 0 {
		return other.Active, nil
	}
	for _, a := range own {
		for _, b := range theirs {
			if a.Group == b.Group && slices.ContainsFunc(a.Days, b.Days.Overlaps) {
				return true, nil
			}
		}
	}
	return false, nil
}

// Label returns the first of these that the pupil has and no namesake shares: the nickname, the pupil number (the
// school's NIS, or else the national NISN), and the id. Pupils sign in with those numbers, so without showsNumbers the
// NIS 4711 is shortened to "…11".
func (s Set) Label(showsNumbers bool) string {
	labels := []func(attendance.User) string{nickname, lastDigits}
	if showsNumbers {
		labels[1] = number
	}

	for _, label := range labels {
		own := label(s.pupil)
		isShared := func(other attendance.User) bool { return strings.EqualFold(label(other), own) }
		if own != "" && !s.isTooMany && !slices.ContainsFunc(s.others, isShared) {
			return own
		}
	}
	return fmt.Sprint("#", s.pupil.ID)
}

func nickname(u attendance.User) string { return u.Nickname }

func number(u attendance.User) string {
	u = u.WithoutPlaceholders()
	return cmp.Or(u.NIS, u.NISN)
}

// lastDigits returns the end of the pupil number, or "" if that would reveal the whole number.
func lastDigits(u attendance.User) string {
	const shown = 2
	digits := []rune(number(u))
	if len(digits) <= shown {
		return ""
	}
	return "…" + string(digits[len(digits)-shown:])
}
