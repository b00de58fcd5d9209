package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// checked returns a command with a key and a basis.
func checked(basis attendance.Basis) attendance.Command {
	cmd := command(attendance.Audit{Action: "checked"})
	cmd.Key, cmd.Basis = "checked", &basis
	return cmd
}

// Pupils 2 and 3 are in the class 2, and pupil 4 is in the class 3.
func TestCommandIsStaleIfALaterEventConcernsItsBasis(t *testing.T) {
	type basis = attendance.Basis
	one, class := []uint64{2}, []uint64{2}
	note := func(user uint64, offset attendance.Day) func(attendance.Day) attendance.Body {
		return func(day attendance.Day) attendance.Body { return sickOn(user, day+offset, attendance.Approved) }
	}
	closing := func(group uint64) func(attendance.Day) attendance.Body {
		return func(day attendance.Day) attendance.Body {
			x := attendance.Closing{GroupID: group, Month: day.Month().Since, Revision: 1, Name: "7"}
			return attendance.PutFact{Content: x}
		}
	}
	move := func(day attendance.Day) attendance.Body {
		return attendance.Join{GroupID: 3, Users: []uint64{3}, DayRange: (day + 5).Onwards()}
	}
	always := func(b attendance.Body) func(attendance.Day) attendance.Body {
		return func(attendance.Day) attendance.Body { return b }
	}
	arrival := always(attendance.CheckIn{UserID: 2, Kind: attendance.In})

	for name, tt := range map[string]struct {
		basis   basis
		other   func(attendance.Day) attendance.Body
		isStale bool
	}{
		"the user's note":           {basis{Users: one}, note(2, 0), true},
		"her note for another day":  {basis{Users: one}, note(2, 3), false},
		"a classmate's note":        {basis{Users: one}, note(3, 0), false},
		"a member's note":           {basis{Groups: class}, note(3, 0), true},
		"a note in another class":   {basis{Groups: class}, note(4, 0), false},
		"any note":                  {basis{Everyone: true}, note(4, 0), true},
		"her class is closed":       {basis{Users: one}, closing(2), true},
		"another class is closed":   {basis{Users: one, Groups: class}, closing(3), false},
		"her account":               {basis{Users: one}, always(attendance.DeactivateUser{UserID: 2}), true},
		"another account":           {basis{Users: one}, always(attendance.DeactivateUser{UserID: 4}), false},
		"a move out of the class":   {basis{Groups: class}, move, true},
		"a new group":               {basis{}, always(attendance.PutGroup{Name: "8", Kind: attendance.Class}), true},
		"her check-in":              {basis{Users: one, CheckIns: true}, arrival, true},
		"a check-in that is unread": {basis{Users: one}, arrival, false},
	} {
		c, day := newTrip(t)
		c.done(attendance.PutUser{Name: "Dewi", Role: attendance.Student, Active: new(true)})
		c.done(attendance.PutGroup{Name: "7A", Kind: attendance.Class, AddMembers: []uint64{2, 3}})
		c.done(attendance.PutGroup{Name: "7B", Kind: attendance.Class, AddMembers: []uint64{4}})
		tt.basis.Seq, tt.basis.Days = c.meta().Seq, day.Only()
		c.entered(tt.other(day))

		if got := c.send(checked(tt.basis)); got.IsStale() != tt.isStale {
			t.Errorf("%s: got %+v, want stale: %t", name, got, tt.isStale)
		}
	}
}

func TestStaleCommandStoresNothingAndKeepsItsKey(t *testing.T) {
	c, day := newTrip(t)
	old := attendance.Basis{Seq: c.meta().Seq, Users: []uint64{2}, Days: day.Only()}
	current := old
	current.Seq = c.entered(sickOn(2, day, attendance.Approved))

	if got := c.send(checked(old)); !got.IsStale() || c.meta().Seq != current.Seq {
		t.Fatalf("got %+v, and %d new events", got, c.meta().Seq-current.Seq)
	}
	first := c.send(checked(current))
	if retry := c.send(checked(old)); first.Status != attendance.DoneStatus || retry.Seq != first.Seq {
		t.Errorf("the second check has got %+v, and its retry %+v", first, retry)
	}
}

// After a restore, the state can be older than the check.
func TestBasisAheadOfTheStateIsStale(t *testing.T) {
	c, _ := newTrip(t)
	if got := c.send(checked(attendance.Basis{Seq: c.meta().Seq + 1})); !got.IsStale() {
		t.Errorf("got %+v", got)
	}
}
