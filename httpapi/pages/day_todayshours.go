package pages

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/ui"
)

// readHoursOfDay returns all that decides the hours of the site's running day besides its week.
func readHoursOfDay(tx *access.Scope, site attendance.JudgeInput) (d ui.HoursOfDay, err error) {
	day := site.Running(tx.Now()).Day
	if !tx.ToView(day.Only()).Everyone() {
		day = tx.Today()
	}
	flood := attendance.SpecialDay{Dates: attendance.Dates{First: day, Last: day}, Sessions: site.Timetable(day)}
	keeping, errKeeping := facts.OwnHours(tx, flood)
	others, errOthers := facts.OtherHours(tx, day)
	groups, err := tx.AllGroups()
	if err := errors.Join(errKeeping, errOthers, err); err != nil {
		return d, err
	}
	d.OwnHours = namesOfOwners(keeping)

	for _, owner := range others {
		hours := uiHours(owner.Sessions)
		i := slices.IndexFunc(d.Shifts, func(s ui.SameHoursGroup) bool { return slices.Equal(s.Hours, hours) })
		if i < 0 {
			i, d.Shifts = len(d.Shifts), append(d.Shifts, ui.SameHoursGroup{Hours: hours})
		}
		d.Shifts[i].Names = append(d.Shifts[i].Names, owner.Name)
	}

	for _, f := range site.Entered {
		special, ok := f.Content.(attendance.SpecialDay)
		if !ok || !special.Days().Has(day) {
			continue
		}
		special.First, special.Last = day, day // the front desk sees nothing of other days
		row, err := readSpecialDay(tx, f.ID, special, groups)
		if err != nil {
			return d, err
		}
		row.MayDelete = f.Days() == day.Only() && facts.MayDeleteSpecialDay(tx, f)
		d.Special = append(d.Special, row)
	}
	return d, nil
}

func namesOfOwners(owners []facts.ScheduleOwner) (names []string) {
	for _, s := range owners {
		names = append(names, s.Name)
	}
	return names
}
