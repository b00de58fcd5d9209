package register

import (
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// Classes lists the classes in which a person has been, or will be.
type Classes []classStay

type classStay struct {
	name string
	days attendance.DaySet
}

// ReadClasses returns the classes of a user, including the deleted classes.
func ReadClasses(tx structure.Reader, user uint64) (classes Classes, _ error) {
	all, err := tx.MembershipsOf(user)
	if err != nil {
		return nil, err
	}

	for _, m := range all {
		if m.Part != store.Member || len(m.Days) == 0 {
			continue
		}
		g, err := tx.AnyGroup(m.Group)
		if err != nil {
			return nil, err
		}
		if g.Kind == attendance.Class {
			classes = append(classes, classStay{g.Name, m.Days})
		}
	}
	return classes, nil
}

// On returns the names of the classes of a day as one text.
func (c Classes) On(day attendance.Day) string {
	var names []string
	for _, stay := range c {
		if stay.days.Overlaps(day.Only()) {
			names = append(names, stay.name)
		}
	}
	return strings.Join(names, ", ")
}
