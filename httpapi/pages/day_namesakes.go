package pages

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/recap"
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

// sheetNames contains the labelled names of the pupils who have a namesake on their sheet, by id.
type sheetNames map[uint64]string

// readSheetNames labels the pupils who share a name on one of the sheets. A sheet is a group's attendance report.
func readSheetNames(tx *access.Scope, sheets []recap.Sheet) sheetNames {
	all := make(sheetNames)
	for _, s := range sheets {
		first := make(map[string]attendance.User, len(s.Rows))
		for _, row := range s.Rows {
			key := names.Key(row.Name)
			other, isRepeated := first[key]
			if !isRepeated {
				first[key] = row.User
				continue
			}
			all[other.ID], all[row.ID] = tx.NameInSchool(other.ID, other.Name), tx.NameInSchool(row.ID, row.Name)
		}
	}
	return all
}

// onPaper returns a sheet with labels in the rows that show no number. A closed sheet stays as it was signed.
func (all sheetNames) onPaper(s recap.Sheet) recap.Sheet {
	if len(all) == 0 || s.Revision != 0 {
		return s
	}
	s.Rows = slices.Clone(s.Rows)
	for i, row := range s.Rows {
		// A report card shows only the national number (NISN). Other views also show the school number (NIS).
		showsNumber := row.NISN != "" || (row.NIS != "" && s.View != recap.ReportCard)
		if name, ok := all[row.ID]; ok && !showsNumber {
			s.Rows[i].Name = name
		}
	}
	return s
}
