package schoolday

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/teaching"
)

// Two pupils may have the same name. Pages then add a label to the name, as in "Budi (4711)". This file applies
// access.Scope.NameInClass and NameInSchool, which choose the label, to several kinds of lists.

// Labelled returns a user with the name that a list of the class shows.
func Labelled(tx *access.Scope, u attendance.User) attendance.User {
	u.Name = tx.NameInClass(u.ID, u.Name)
	return u
}

// LabelledIfNumberless is like Labelled, for a list that shows each pupil's number. It labels only a pupil who has
// neither a school number (NIS) nor a national number (NISN).
func LabelledIfNumberless(tx *access.Scope, u attendance.User) attendance.User {
	if attendance.IsPlaceholder(u.NIS) && attendance.IsPlaceholder(u.NISN) {
		u.Name = tx.NameInSchool(u.ID, u.Name)
	}
	return u
}

// LabelNumberless applies LabelledIfNumberless to each user.
func LabelNumberless(tx *access.Scope, users []attendance.User) {
	for i, u := range users {
		users[i] = LabelledIfNumberless(tx, u)
	}
}

// LabelRiskPupils adds a label to the name of each pupil who shares that name with a classmate.
func LabelRiskPupils(tx *access.Scope, pupils []RiskPupil) {
	for i, p := range pupils {
		pupils[i].Name = tx.NameInClass(p.ID, p.Name)
	}
}

// ReadLabelledJournal reads the journal of lessons, and labels the namesakes in it.
func ReadLabelledJournal(tx *access.Scope, sel teaching.Selection) (teaching.Journal, error) {
	j, err := teaching.Read(tx, sel)
	if err != nil {
		return j, err
	}
	for id, u := range j.Users {
		j.Users[id] = Labelled(tx, u)
	}
	return j, nil
}

// ListNamesOf returns a function that looks up a user's labelled name by id, for a list that mixes classes.
func ListNamesOf(tx *access.Scope) func(uint64) (string, error) {
	plain := page.NamesOf(tx)
	return func(id uint64) (string, error) {
		name, err := plain(id)
		if err != nil {
			return "", err
		}
		return tx.NameInSchool(id, name), nil
	}
}
