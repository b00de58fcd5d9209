package pages

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/teaching"
	"github.com/hadir-school/hadir/ui"
)

// Two pupils may have the same name. Pages then add a label to the name, as in "Budi (4711)". This file applies
// access.Scope.NameInClass and NameInSchool, which choose the label, to several kinds of lists.

// labelled returns a user with the name that a list of the class shows.
func labelled(tx *access.Scope, u attendance.User) attendance.User {
	u.Name = tx.NameInClass(u.ID, u.Name)
	return u
}

// labelledIfNumberless is like labelled, for a list that shows each pupil's number. It labels only a pupil who has
// neither a school number (NIS) nor a national number (NISN).
func labelledIfNumberless(tx *access.Scope, u attendance.User) attendance.User {
	if attendance.IsPlaceholder(u.NIS) && attendance.IsPlaceholder(u.NISN) {
		u.Name = tx.NameInSchool(u.ID, u.Name)
	}
	return u
}

// labelNumberless applies labelledIfNumberless to each user.
func labelNumberless(tx *access.Scope, users []attendance.User) {
	for i, u := range users {
		users[i] = labelledIfNumberless(tx, u)
	}
}

func labelRiskPupils(tx *access.Scope, pupils []ui.RiskPupil) {
	for i, p := range pupils {
		pupils[i].Name = tx.NameInClass(p.ID, p.Name)
	}
}

// readLabelledJournal reads the journal of lessons, and labels the namesakes in it.
func readLabelledJournal(tx *access.Scope, sel teaching.Selection) (teaching.Journal, error) {
	j, err := teaching.Read(tx, sel)
	if err != nil {
		return j, err
	}
	for id, u := range j.Users {
		j.Users[id] = labelled(tx, u)
	}
	return j, nil
}

// listNamesOf returns a function that looks up a user's labelled name by id, for a list that mixes classes.
func listNamesOf(tx *access.Scope) func(uint64) (string, error) {
	plain := namesOf(tx.ReadTx)
	return func(id uint64) (string, error) {
		name, err := plain(id)
		if err != nil {
			return "", err
		}
		return tx.NameInSchool(id, name), nil
	}
}
