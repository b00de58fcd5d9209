package people

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
)

// Headcount contains the numbers of active people, excluding administrators.
type Headcount struct{ Pupils, Teachers, NonTeaching int }

// CountActive counts the active people. It checks no permissions.
func CountActive(tx structure.Reader) (n Headcount, _ error) {
	err := eachActive(unchecked.Tx(tx), func(u attendance.User) {
		switch {
		case u.Role == attendance.Student:
			n.Pupils++
		case u.Role == attendance.Teacher && u.NonTeaching:
			n.NonTeaching++
		case u.Role == attendance.Teacher:
			n.Teachers++
		}
	})
	return n, err
}

// CountMembers returns the number of members who belong to a group on a day.
func CountMembers(tx structure.Reader, group uint64, day attendance.Day) (uint64, error) {
	members, err := classlist.Members(unchecked.Tx(tx), group, day.Only())
	return uint64(len(members)), err
}
