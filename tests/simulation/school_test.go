package simulation

import (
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
	head        = 1 // an administrator who stays one
	firstPupil  = head + 1
	pupils      = 8
	firstLeaver = firstPupil + pupils // are erased one after the other
	leavers     = 24
	firstDeputy = firstLeaver + leavers // administrators who are dismissed one after the other
	deputies    = 24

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

// genesis returns the past of the school.
func genesis(uint32) (past []cluster.Dated, _ error) {
	at := attendance.MillisOf(midnight.AddDate(-3, 0, 0))
	add := func(body attendance.Body) {
		at += 500
		system, key := attendance.Principal{Kind: attendance.SystemPrincipal}, fmt.Sprint("genesis-", len(past))
		past = append(past, cluster.Dated{At: at, Command: attendance.Command{Principal: system, Key: key, Body: body}})
	}

	add(attendance.SetParams{Params: params()})
	for id := uint64(head); id < firstDeputy+deputies; id++ {
		role := attendance.Student
		if id == head || id >= firstDeputy {
			role = attendance.Admin
		}
		add(attendance.PutUser{
			Name: nameOf(id), Email: fmt.Sprintf("p%d@school.test", id), Role: role, Active: new(true),
			Identifiers: []attendance.Identifier{card(id), {Kind: attendance.MachinePIN, Value: pin(id)}},
		})
	}
	hash := attendance.MachineHash("T1")
	add(attendance.PutToken{Name: "Terminal", Hash: hash[:], Scope: attendance.MachineScope, Serial: "T1"})
	add(attendance.PutToken{Name: "Kiosk", Hash: make([]byte, 32)})
	for i := range uint64(pupils) {
		add(attendance.CheckIn{UserID: firstPupil + i, Kind: attendance.In})
	}

	at = attendance.MillisOf(midnight.AddDate(0, 0, -7))
	add(attendance.Prune{}) // announces the deletion of the old year
	at = attendance.MillisOf(midnight.AddDate(0, 0, -2))
	for i := range located {
		add(attendance.CheckIn{UserID: firstPupil + uint64(i%pupils), Kind: attendance.In, Location: schoolYard})
		past[len(past)-1].Key = locatedKey(i)
	}

	// In the last week one pupil has left, one has come, and a promotion was planned.
	first := lastDay - 7
	week := attendance.Week(slices.Repeat([][]attendance.Hours{{attendance.NewHours(7*60, 14*60)}}, 7))
	add(attendance.PutFact{Content: attendance.Schedule{
		Name: "Daily", Versions: []attendance.Version{{Since: first, Week: week}},
	}})
	add(attendance.PutFact{Content: attendance.Assignment{ScheduleID: 1, Period: first.Onwards()}})
	add(attendance.PutGroup{Name: "7A", Kind: attendance.Class})
	for i, days := range []attendance.Period{first.Onwards(), {Since: first, Until: first + 3}, (first + 3).Onwards()} {
		add(attendance.Join{GroupID: 1, Users: []uint64{firstPupil + uint64(i)}, Period: days})
	}
	add(attendance.Promote{From: 1, On: promotionDay})
	add(attendance.PutGroup{Name: "7B", Kind: attendance.Class})
	return past, nil
}

func founded(tx *store.ReadTx) bool {
	_, err := tx.Group(2)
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
