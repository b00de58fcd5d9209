package largeschool

import (
	"crypto/rand"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// pupilRole and staffRoles name the accounts besides the administrator and the other teachers.
const pupilRole = "pupil"

var staffRoles = []string{"front desk", "principal", "counsellor", "subject teacher"}

func (s *generator) addPeople(first attendance.Day) {
	hash, err := password.Hash(rand.Reader, harness.AdminPassword)
	s.err = errors.Join(s.err, err)
	var users, groups []attendance.Body
	for id := range uint64(s.Pupils) {
		u := attendance.PutUser{Name: fmt.Sprint("Siswa ", id+1), Role: attendance.Student, Active: new(true)}
		if s.HasCards {
			u.SetIdentifier(attendance.Identifier{Kind: attendance.Card, Value: Card(id + 1)})
		}
		u.SetIdentifier(attendance.Identifier{Kind: attendance.NISN, Value: nisnOf(id + 1)})
		if id == 0 {
			u.Email, u.PasswordHash = emailOf(pupilRole), hash
		}
		users = append(users, u)
	}
	for class := 1; class <= s.Classes(); class++ {
		users = append(users, attendance.PutUser{
			Name: fmt.Sprint("Guru ", class), Email: TeacherEmail(class), Role: attendance.Teacher, Active: new(true),
			PasswordHash: hash,
		})
		groups = append(groups, attendance.PutGroup{
			Name: s.className(class), Kind: attendance.Class, AddMembers: s.Members(uint64(class), first),
			AddTeachers: []uint64{uint64(len(users))},
		})
	}
	for _, role := range staffRoles {
		users = append(users, attendance.PutUser{
			Name: role, Email: emailOf(role), Role: attendance.Teacher, Active: new(true), PasswordHash: hash,
		})
	}
	for n := s.Classes() + len(staffRoles) + 1; n <= s.Staff; n++ {
		users = append(users, attendance.PutUser{
			Name: fmt.Sprint("Guru ", n), Email: TeacherEmail(n), Role: attendance.Teacher, Active: new(true),
		})
	}
	s.do(append(users, attendance.PutUser{
		Name: "Admin", Email: harness.AdminEmail, Role: attendance.Admin, Active: new(true), PasswordHash: hash,
	})...)
	s.addGraduates()
	s.do(groups...)
	s.do(attendance.PutFact{Content: facts.NewSiteSchedule(attendance.Version{Since: first, Week: facts.UsualWeek()})},
		attendance.PutFact{Content: facts.SiteAssignment(1)})
	s.addStaff(first)
	s.addGuardians()
}

// staff returns the ids of all teachers.
func (s *School) staff() (ids []uint64) {
	for i := range s.Staff {
		ids = append(ids, s.TeacherID(1+i))
	}
	return ids
}

const membersPerCommand = 200

// addStaff adds the department of the teachers, and the duties of the staffRoles.
func (s *generator) addStaff(first attendance.Day) {
	s.do(attendance.PutGroup{Name: "Guru", Kind: attendance.Department})
	for members := range slices.Chunk(s.staff(), membersPerCommand) {
		s.do(attendance.PutGroup{GroupID: s.departmentID(), AddMembers: members})
	}

	duties := []attendance.DutyKind{attendance.FrontDeskDuty, attendance.PrincipalDuty, attendance.CounsellorDuty}
	for i, post := range duties {
		s.do(attendance.PutFact{Content: attendance.Duty{
			UserID: s.TeacherID(s.Classes() + 1 + i), Post: post,
			Dates: attendance.Dates{First: first, Last: s.Today + 300},
		}})
	}
}

func phoneOf(pupil uint64) attendance.PhoneNumber {
	return attendance.PhoneNumber(fmt.Sprint("62812", 10_000_000+pupil))
}

// addGuardians adds a guardian for each pupil.
func (s *generator) addGuardians() {
	var all []attendance.Body
	for pupil := uint64(1); pupil <= uint64(s.Pupils); pupil++ {
		guardian := attendance.Guardian{UserID: pupil, Relation: attendance.Mother, Phone: phoneOf(pupil)}
		all = append(all, attendance.PutFact{Content: guardian})
	}
	s.do(all...)
}

// addLinks adds the guardians' links. It runs on the last day, so that their slips have not expired.
func (s *generator) addLinks() {
	var all []attendance.Body
	for link := s.link; link.UserID <= uint64(s.Pupils); link.UserID++ {
		if s.HasCards || link == s.link {
			all = append(all, attendance.PutFact{Content: link})
		}
	}
	s.do(all...)
}

// addGraduates adds the pupils who leave before the present school year.
func (s *generator) addGraduates() {
	var users []attendance.Body
	for i := range s.yearsAgo(s.firstDay()) * s.leavers() {
		users = append(users, attendance.PutUser{
			Name: fmt.Sprint("Alumnus ", i+1), Role: attendance.Student, Active: new(true),
		})
	}
	s.do(users...)
}
