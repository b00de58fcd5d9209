// Package settings defines the school-wide settings that an administrator can change, in a single list.
package settings

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/structure"
)

// The switches. The state machine knows only StaffAttendance.
var (
	// Gate is on if pupils are expected to check in. Without a gate the teachers take the roll call, and no page asks
	// for cards, kiosks or check-outs.
	Gate = Switch{Name: "gate", Default: true, item: "no-gate"}

	// CheckOut is on if pupils are expected to check out, too. Use [PupilsCheckOut] to read it.
	CheckOut = Switch{Name: "check_out", Default: true, item: "no-check-out"}

	// StaffAttendance is on if the school wants the attendance of its staff. See [store.ReadTx.StaffPauses].
	StaffAttendance = Switch{Name: "staff_attendance", Default: true, item: attendance.NoStaffItem}

	// WiderPermissions lets the principal take any roll call, name substitute teachers, and close a month's reports for
	// signing. It also lets homeroom teachers correct days of this month and the previous one. A new school starts with
	// it.
	WiderPermissions = Switch{Name: "wider_rights", item: "wider-rights"}

	// GuardianKeys lets a pupil's guardians request their sign-in link by message, so that they need no printed slip
	// from the school. A new school starts with it.
	GuardianKeys = Switch{Name: "guardian_keys", item: "guardian-keys"}

	// Photos is on if a report of sickness or leave may include a photo, such as of a doctor's letter. Turning it off
	// keeps the stored photos until they expire.
	Photos = Switch{Name: "photos", Default: true, item: "no-photos"}
)

// Switch is a setting that is on or off. It is stored as an item, a named value in the replicated state. The item
// exists only while the setting differs from its default.
type Switch struct {
	Name    string // names its field in a form, and is part of the keys of its translations
	Default bool   // the behaviour of a school that has never chosen

	item string
}

// IsOn reports whether the switch is on.
func (s Switch) IsOn(tx structure.Reader) bool { return s.Default == (tx.ItemVersion(s.item) == 0) }

// Item returns the name of the item that stores the switch.
func (s Switch) Item() string { return s.item }

// Put returns the command that turns the switch on or off.
func (s Switch) Put(on bool) attendance.PutItem {
	if on == s.Default {
		return attendance.PutItem{Name: s.item}
	}
	return attendance.PutItem{Name: s.item, Value: []byte("true")}
}

// PupilsCheckOut reports whether pupils are expected to check out. If not, no page offers a check-out or reports a
// missing one.
func PupilsCheckOut(tx structure.Reader) bool { return Gate.IsOn(tx) && CheckOut.IsOn(tx) }
