package fsm

import "github.com/hadir-school/hadir/attendance"

// A school can switch off the attendance of its staff. The days on which it is off are stored as pauses, so that
// switching it on again does not make all teachers absent on those days. A closed month is a month whose attendance
// report is final.

// pauseStaff begins or ends a period in which the staff get no attendance codes. Earlier days and closed months keep
// their codes.
//
// A pause begins today. It ends tomorrow, because a teacher who is asked to check in at 13:00 would be absent today.
// Ending a pause that began today cancels it.
func (a *applier) pauseStaff(begins bool) error {
	days, err := a.StaffPauses()
	if err != nil {
		return err
	}
	first, err := a.firstOpenDay()
	if err != nil {
		return err
	}

	if begins {
		return a.PutStaffPauses(days.With(first.Onwards()))
	}
	// The pause began before the first day that may change, so it lasts through today.
	if days.Overlaps((first - 1).Only()) {
		first = max(first, a.today()+1)
	}
	return a.PutStaffPauses(days.Without(first.Onwards()))
}

// firstOpenDay returns today, or the first day of the next month if a department has closed this one.
func (a *applier) firstOpenDay() (attendance.Day, error) {
	departments, err := a.Departments()
	if err != nil {
		return 0, err
	}
	month := a.today().Month()
	for _, group := range departments {
		closings, err := a.Closings(group, month)
		if err != nil {
			return 0, err
		}
		if len(closings) > 0 {
			return month.Until, nil
		}
	}
	return a.today(), nil
}

// shiftStaffPauses is part of a time correction, which moves what a wrong clock has dated. ahead contains the future
// days that the wrong clock showed. A pause that was begun or ended on such a day begins or ends tomorrow instead.
func (a *applier) shiftStaffPauses(ahead attendance.DayRange) error {
	days, err := a.StaffPauses()
	if err != nil || len(days) == 0 {
		return err
	}
	return a.PutStaffPauses(moveDays(days, func(d attendance.Day) attendance.Day {
		// A pause ends on the day after its command, hence d-1.
		if ahead.Has(d) || ahead.Has(d-1) {
			return a.today() + 1
		}
		return d
	}))
}
