package checkins

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/ui"
)

// ReadOwnDay reads the line on a staff member's first page that shows when the caller arrived and left, with a button
// to check in or out. The line has no times and no such button if the school keeps no staff attendance.
func ReadOwnDay(r *page.Request, d *OwnDay) error {
	var today Today
	if err := readLatestToday(r, &today); err != nil {
		return err
	}

	err := r.ReadState(func(tx *access.Scope) (err error) {
		d.IsKept = settings.StaffAttendance.IsOn(tx)
		if !d.IsKept {
			return nil
		}
		if err := readOwnRoll(tx, d); err != nil {
			return err
		}
		offerCheckIn(today, d)
		// The check-in needs evidence, such as a location, if the school requires it or expects it.
		if d.NeedsEvidence, err = checkin.NeedsProof(tx, r.Caller); err != nil || d.NeedsEvidence {
			return err
		}
		d.NeedsEvidence, err = checkin.ExpectsEvidence(tx)
		return err
	})
	if err != nil {
		return err
	}
	d.Key, err = r.NewKey()
	return err
}

// readOwnRoll reads the roll call or lesson that shows that the caller is at work. A teacher who saves one counts as
// present without a check-in.
func readOwnRoll(tx *access.Scope, d *OwnDay) error {
	me, err := register.ReadAttendee(tx, tx.Viewer.ID, tx.Now())
	if err != nil {
		return err
	}
	day, session := me.Session.Day, me.Session.Number
	o := me.Facts.SeenAtWork(day, session, me.Mark())
	if me.Mark().ArrivedAt != 0 { // The timesheet starts at a roll call that precedes the check-in.
		o = me.Facts.ArrivalByRoll(day, session, me.Mark()).Observation
	}
	if !o.IsTick() { // Nothing shows that the caller was present.
		d.WasElsewhere = o.Saw == attendance.Unknown
		return nil
	}

	seen, err := register.ReadSeen(tx, o)
	if err != nil {
		return err
	}
	d.Roll = new(rollcall.SeenView(tx, seen))
	if o.Afterwards { // It was entered after the session, so its time is no time of arrival.
		d.Roll.At = time.Time{}
	}
	return nil
}

// offerCheckIn sets the caller's times, and chooses the button.
//
// It offers the check-in until the caller has an arrival time, unless the caller has a day off or leave. Being marked
// present in the staff roll call sets no arrival time. It offers the check-out after the caller has saved a roll call,
// or has arrived and the check-in page would suggest a check-out.
func offerCheckIn(today Today, d *OwnDay) {
	// m is the caller's result for the current session, or nil if attendance does not apply. isDue means that the
	// caller should still check in.
	m := today.Mark
	isDue := m == nil
	if m != nil && len(today.Hours) > 0 {
		d.In, d.Out = m.In, m.Out
		isMarkedByOthers := m.Code.IsAttending() && d.Roll == nil && d.Out.IsZero()
		isDue = isMarkedByOthers || slices.Contains([]ui.Code{ui.NotYet, ui.Absent, ui.Unknown}, m.Code)
	} else {
		d.In, d.Out = firstInAndLastOut(today.Rows)
	}

	isLeaving := !d.In.IsZero() && today.Next == attendance.Out.String()
	switch {
	case d.In.IsZero() && isDue:
		d.Offer = attendance.In.String()
	case d.Out.IsZero() && (isLeaving || d.Roll != nil):
		d.Offer = attendance.Out.String()
	}
}

// firstInAndLastOut returns the times of a day without a session, from records with the newest first.
func firstInAndLastOut(records []Row) (in, out time.Time) {
	for i, record := range records {
		if record.Kind == attendance.In.String() {
			in = record.At
		} else if i == 0 {
			out = record.At
		}
	}
	return in, out
}
