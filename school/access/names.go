package access

import (
	"cmp"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access/namesakes"
)

// Two pupils often have the same name. This file adds a label to the names of such namesakes, so that staff do not mark
// the wrong pupil absent. The label is a nickname, a pupil number or an id.

// NameInClass returns a user's name for a list that is about one class, or shows the class. If a classmate has the same
// name, staff get it with a label, as in "Budi (4711)". It is for pages: the API, files and messages use plain names.
//
// If the state cannot be read, it returns the plain name, and [Caller.Read] returns the error.
func (s *Scope) NameInClass(id uint64, name string) string {
	return s.nameAmong(namesakes.Classmates, id, name)
}

// NameInSchool is like [Scope.NameInClass], for a list that mixes classes without showing them.
func (s *Scope) NameInSchool(id uint64, name string) string {
	return s.nameAmong(namesakes.School, id, name)
}

// nameAmong returns the name with a label if the caller is staff. It stores an error in the original scope, where
// [Caller.Read] finds it.
func (s *Scope) nameAmong(among namesakes.Among, id uint64, name string) string {
	isStaff := s.Viewer.Role == attendance.Teacher || s.Viewer.Role == attendance.Admin
	if !isStaff || s.caller.namesakes == nil {
		return name
	}

	labelled, err := s.withLabel(among, id, name)
	if err != nil {
		s.root.nameErr = cmp.Or(s.root.nameErr, fmt.Errorf("cannot read the namesakes of user %d: %w", id, err))
		return name
	}
	return labelled
}

// withLabel appends a label if the user has namesakes. The label shows a whole pupil number only to a caller who may
// see it.
func (s *Scope) withLabel(among namesakes.Among, id uint64, name string) (string, error) {
	set, err := s.caller.namesakes.Find(s.tx, id, name, among)
	if err != nil || set.IsEmpty() {
		return name, err
	}
	showsNumbers, err := s.mayNow(seeNumbers, id)
	if err != nil {
		return "", err
	}
	return name + " (" + set.Label(showsNumbers) + ")", nil
}
