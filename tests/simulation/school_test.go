package simulation

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
)

// midnight is that of the school, in Jakarta. Every run passes it.
var midnight = time.Date(2026, 11, 23, 17, 0, 0, 0, time.UTC)

// lastDay is the day that ends at that midnight.
var (
	lastDay, _   = attendance.DefaultParams().Zone.Day(attendance.MillisOf(midnight) - 1)
	promotionDay = lastDay + 40
)

// The ids of the school's users and devices.
const (
	head         = 1 // an administrator who stays one
	firstPupil   = head + 1
	pupils       = 8
	firstLeaver  = firstPupil + pupils // are erased one after the other
	leavers      = 24
	firstDeputy  = firstLeaver + leavers // administrators who are dismissed one after the other
	deputies     = 24
	teacher      = firstDeputy + deputies // of the class, which has members only if people err
	firstInClass = teacher + 1
	classSize    = 30

	class = 2

	terminal = 1 // an attendance machine
	kiosk    = 2
)

// located is how many check-ins of yesterday have coordinates: more than the 1 000 events that a start checks.
const located = 1100

// params makes check-ins a few seconds apart count, and has midnight delete a school year and a day of coordinates.
func params() attendance.Params {
	p := attendance.DefaultParams()
	p.Window, p.KeepYears, p.CoordinateDays, p.ExportMargin = 2000, 1, 2, 0
	return p
}

// params returns the parameters of the plan's school. People who err have the defaults.
func (p plan) params() attendance.Params {
	if p.erring {
		return attendance.DefaultParams()
	}
	return params()
}

// signInSecret signs the sessions of the people who use package school.
var signInSecret = bytes.Repeat([]byte{1}, sha256.Size)

func user(id uint64) attendance.Principal {
	return attendance.Principal{Kind: attendance.UserPrincipal, ID: id}
}

func device(id uint64) attendance.Principal {
	return attendance.Principal{Kind: attendance.DevicePrincipal, ID: id}
}

func card(id uint64) attendance.Identifier {
	return attendance.Identifier{Kind: attendance.Card, Value: fmt.Sprintf("%010d", id)}
}

func pin(id uint64) string { return fmt.Sprint(id) }

func nameOf(id uint64) string { return fmt.Sprintf("Person number %03d", id) }

// locatedKey returns the key of one of the check-ins of yesterday.
func locatedKey(n int) string { return fmt.Sprintf("located-%04d", n) }

var schoolYard = attendance.Location{Known: true, LatE7: -62_000_000, LonE7: 1_068_000_000, AccuracyCM: 900}

// hours are those of every day.
var hours = attendance.NewHours(7*60, 14*60)

// past is the list of commands with which a school is founded.
type past struct {
	commands []cluster.Dated
	at       time.Time // of the last one
}

func (p *past) add(body attendance.Body) {
	p.at = p.at.Add(500 * time.Millisecond)
	c := attendance.Command{Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Body: body}
	c.Key = fmt.Sprint("genesis-", len(p.commands))
	p.commands = append(p.commands, cluster.Dated{At: attendance.MillisOf(p.at), Command: c})
}

// genesis returns the past of the plan's school.
func (p plan) genesis() ([]cluster.Dated, error) {
	var past past
	past.at = midnight.AddDate(-3, 0, 0)
	past.add(attendance.SetParams{Params: p.params()})
	past.addPeople()

	last := attendance.PutGroup{Name: "7B", Kind: attendance.Class}
	if p.erring {
		past.at = midnight.AddDate(0, 0, -3)
		last.AddTeachers, last.AddMembers = past.addClass()
	} else {
		past.addCheckIns()
	}
	past.addLastWeek()
	past.add(last)
	return past.commands, nil
}

func (p *past) addUser(id uint64, role attendance.Role) {
	p.add(attendance.PutUser{
		Name: nameOf(id), Email: fmt.Sprintf("p%d@school.test", id), Role: role, Active: new(true),
		Identifiers: []attendance.Identifier{card(id), {Kind: attendance.MachinePIN, Value: pin(id)}},
	})
}

func (p *past) addPeople() {
	for id := uint64(head); id < firstDeputy+deputies; id++ {
		role := attendance.Student
		if id == head || id >= firstDeputy {
			role = attendance.Admin
		}
		p.addUser(id, role)
	}
	hash := attendance.MachineHash("T1")
	p.add(attendance.PutToken{Name: "Terminal", Hash: hash[:], Scope: attendance.MachineScope, Serial: "T1"})
	p.add(attendance.PutToken{Name: "Kiosk", Hash: make([]byte, 32)})
}

// addClass adds the people of the class, and returns their ids.
func (p *past) addClass() (teachers, members []uint64) {
	p.add(attendance.RotateSecret{Name: attendance.SignInSecret, Value: signInSecret})
	p.addUser(teacher, attendance.Teacher)
	for id := range uint64(classSize) {
		p.addUser(firstInClass+id, attendance.Student)
		members = append(members, firstInClass+id)
	}
	return []uint64{teacher}, members
}

// addCheckIns adds what midnight deletes.
func (p *past) addCheckIns() {
	for i := range uint64(pupils) {
		p.add(attendance.CheckIn{UserID: firstPupil + i, Kind: attendance.In})
	}

	p.at = midnight.AddDate(0, 0, -7)
	p.add(attendance.Prune{}) // announces the deletion of the old year
	p.at = midnight.AddDate(0, 0, -2)
	for i := range located {
		p.add(attendance.CheckIn{UserID: firstPupil + uint64(i%pupils), Kind: attendance.In, Location: schoolYard})
		p.commands[len(p.commands)-1].Key = locatedKey(i)
	}
}

// addLastWeek adds the hours. In the last week one pupil has left, one has come, and a promotion was planned.
func (p *past) addLastWeek() {
	first := lastDay - 7
	week := attendance.Week(slices.Repeat([][]attendance.Hours{{hours}}, 7))
	p.add(attendance.PutFact{Content: attendance.Schedule{
		Name: "Daily", Versions: []attendance.Version{{Since: first, Week: week}},
	}})
	p.add(attendance.PutFact{Content: attendance.Assignment{ScheduleID: 1, DayRange: first.Onwards()}})
	p.add(attendance.PutGroup{Name: "7A", Kind: attendance.Class})
	spans := []attendance.DayRange{first.Onwards(), {Since: first, Until: first + 3}, (first + 3).Onwards()}
	for i, days := range spans {
		p.add(attendance.Join{GroupID: 1, Users: []uint64{firstPupil + uint64(i)}, DayRange: days})
	}
	p.add(attendance.Promote{From: 1, On: promotionDay})
}

func founded(tx *store.ReadTx) bool {
	_, err := tx.Group(class)
	return err == nil
}

// school is what the people of the school know. Only the goroutine that follows the plan changes it.
type school struct {
	terminal          attendance.Token
	days              string // see storedDays
	erased, dismissed uint64 // how many leavers and deputies
}

// load reports whether the school exists in the state of a process.
func (s *school) load(p *process) bool {
	return p.view(func(tx *store.ReadTx) (err error) {
		if !founded(tx) {
			return store.ErrNotFound
		}
		if s.terminal, err = tx.Token(terminal); err != nil {
			return err
		}
		s.days, err = storedDays(tx)
		return err
	}) == nil
}
