package access_test

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

const (
	monday    = schooltest.Monday
	tuesday   = schooltest.Tuesday
	wednesday = schooltest.Wednesday
	thursday  = schooltest.Thursday
	friday    = schooltest.Friday
)

// The users of the school.
const (
	ani  uint64 = iota + 1 // a pupil of 7A, who has a guardian
	budi                   // a pupil of 7B
	cici                   // a pupil of the night class
	dedi                   // a member of the staff in the office

	admin
	teacherOf7A
	teacherOf7B
	headOfOffice
	mondaysDesk
	tuesdaysDesk
	thePrincipal
	theCounsellor
)

// The groups of the school. The night class has school from 22:00 to 06:00, and the others from 07:00 to 14:00.
const (
	class7A uint64 = iota + 1
	class7B
	nightClass
	office
)

// The devices of the school.
const (
	deviceOfSite uint64 = iota + 1
	deviceOf7A
)

const guardiansPhone = "628123456789"

type school struct{ *schooltest.School }

// newSchool returns the school on Monday at 06:00.
func newSchool(t *testing.T) *school {
	t.Helper()
	s := &school{schooltest.New(t)}
	roles := map[uint64]attendance.Role{
		ani: attendance.Student, budi: attendance.Student, cici: attendance.Student, admin: attendance.Admin,
	}
	for id := ani; id <= theCounsellor; id++ {
		role, ok := roles[id]
		if !ok {
			role = attendance.Teacher
		}
		s.AddUser(fmt.Sprint("User ", id), role)
	}

	s.AddGroup("7A", attendance.Class, []uint64{ani}, teacherOf7A)
	s.AddGroup("7B", attendance.Class, []uint64{budi}, teacherOf7B)
	s.AddGroup("Night", attendance.Class, []uint64{cici})
	s.AddGroup("Office", attendance.Department, []uint64{dedi}, headOfOffice)
	s.addSchedule(0, attendance.NewHours(7*60, 14*60))
	s.addSchedule(nightClass, attendance.NewHours(22*60, 30*60))

	s.addDuty(mondaysDesk, attendance.FrontDeskDuty, monday, monday)
	s.addDuty(tuesdaysDesk, attendance.FrontDeskDuty, tuesday, tuesday)
	s.addDuty(thePrincipal, attendance.PrincipalDuty, monday, friday)
	s.addDuty(theCounsellor, attendance.CounsellorDuty, monday, friday)

	for i, groups := range [][]uint64{nil, {class7A}} {
		hash := [32]byte{byte(i + 1)}
		s.Do(attendance.PutToken{Name: "Device", Hash: hash[:], Groups: groups, Scope: attendance.CheckInScope})
	}
	link, err := attendance.NewLinkSecret(rand.Reader)
	s.Must(err)
	s.Put(attendance.Guardian{UserID: ani, Phone: guardiansPhone})
	s.Put(attendance.Link{UserID: ani, Change: attendance.LinkIssued, Secret: link})
	return s
}

// addSchedule sets the same hours on each day for a group, or for the site.
func (s *school) addSchedule(group uint64, h attendance.Hours) {
	s.T.Helper()
	s.AddSchedule(group, attendance.Week(slices.Repeat([][]attendance.Hours{{h}}, 7)))
}

func (s *school) addDuty(user uint64, kind attendance.DutyKind, first, last attendance.Day) {
	s.T.Helper()
	s.Put(attendance.Duty{UserID: user, Post: kind, Dates: attendance.Dates{First: first, Last: last}})
}

func user(id uint64) access.SignIn { return access.AsUser(access.SignedIn, id) }

var guardianOfAni = access.AsGuardian(ani, guardiansPhone)

// read runs f with the scope of a caller.
func (s *school) read(who access.SignIn, f func(*access.Scope)) {
	s.T.Helper()
	s.Must(s.State.View(func(tx *store.ReadTx) error {
		scope, err := who.Scope(tx, s.Clock)
		if err != nil {
			return err
		}
		f(scope)
		return nil
	}))
}

// question returns a problem unless the caller may do something for a person.
type question func(s *access.Scope, person uint64) error

// reached returns the initials of the people for whom each question is granted, such as "ab.. a...".
func (s *school) reached(who access.SignIn, questions ...question) string {
	s.T.Helper()
	var cells []string
	s.read(who, func(scope *access.Scope) {
		for _, ask := range questions {
			cell := []byte("abcd")
			for person := ani; person <= dedi; person++ {
				if !s.isGranted(ask(scope, person)) {
					cell[person-ani] = '.'
				}
			}
			cells = append(cells, string(cell))
		}
	})
	return strings.Join(cells, " ")
}

// isGranted reports whether err is nil. An error other than a refusal ends the test.
func (s *school) isGranted(err error) bool {
	s.T.Helper()
	if !problem.IsCode(err, problem.CodeForbidden) {
		s.Must(err)
	}
	return err == nil
}
