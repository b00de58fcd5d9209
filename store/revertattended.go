package store

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// This file keeps an undo from hiding attendance that was recorded after its act. For example, an import readmits a
// former pupil by mistake, and she does attend for a week. Her account and her class then stay.

// keepAttended takes back the account's status and the memberships in a plan, if a day with attendance would become
// inactive or classless.
func (p *planner) keepAttended(now Person, x *personPlan) error {
	tracks, err := p.tracksOf(now, x.Person)
	if err != nil {
		return err
	}
	var inClass, staysInClass attendance.DaySet
	for _, s := range tracks[0] {
		inClass = inClass.Plus(now.daysIn(s.group, s.part))
		staysInClass = staysInClass.Plus(x.daysIn(s.group, s.part))
	}
	lost := inClass.Minus(staysInClass).Plus(x.Inactive).Minus(now.Inactive)
	isAttended, err := p.hasAttendance(now.User.ID, lost)
	if err != nil || !isAttended {
		return err
	}

	x.keepsAccount = x.keepsAccount || statusOf(x.User) != statusOf(now.User) || !slices.Equal(x.Inactive, now.Inactive)
	x.keepsMemberships = x.keepsMemberships || len(newMembershipRevert(x.Person, now).Days) > 0
	x.User, x.Inactive = withStatus(x.User, statusOf(now.User), 0), now.Inactive // keepValid applies today's date.
	x.Memberships, x.lists = now.Memberships, now.lists
	return nil
}

// hasAttendance reports whether one of the days has got attendance of a user since the act: a check-in, even one that
// awaits a review, a present mark, a note or a correction. An absent mark does not count, because teachers also miss a
// pupil who does not exist.
func (p *planner) hasAttendance(user uint64, days attendance.DaySet) (bool, error) {
	if len(days) == 0 {
		return false, nil
	}
	hasCheckIn, err := p.hasCheckIn(user, days)
	if err != nil || hasCheckIn {
		return hasCheckIn, err
	}
	entered, err := p.FactsAbout(user, days[0].Since.Onwards())
	if err != nil {
		return false, err
	}
	observed, err := p.Observations(user, days[0].Since.Onwards())
	if err != nil {
		return false, err
	}

	isEntered := func(f attendance.Fact) bool {
		return f.Seq > p.act.ID && f.IsAboutCodes() && days.Overlaps(f.Days())
	}
	isSeen := func(o attendance.Observed) bool {
		return o.Seq > p.act.ID && o.Saw != attendance.Absent && days.Overlaps(o.Days())
	}
	return slices.ContainsFunc(entered, isEntered) || slices.ContainsFunc(observed, isSeen), nil
}

// hasCheckIn is hasAttendance for check-ins.
func (p *planner) hasCheckIn(user uint64, days attendance.DaySet) (bool, error) {
	isOnDays := func(at attendance.Millis) bool { return days.Overlaps(p.dayOf(at).Only()) }
	isRecorded := func(row timeRow) bool { return row.seq > p.act.ID && isOnDays(row.at) }
	first := max(days[0].Since-1, attendance.UTCDay(p.act.At)-attendance.NoteDaysBack)
	for day := first; day <= attendance.UTCDay(p.meta.Clock); day++ {
		if slices.ContainsFunc(p.userDay(day, user, nil), isRecorded) {
			return true, nil
		}
	}

	claims, err := p.Claims(user, 0, attendance.MaxMillis)
	if err != nil {
		return false, err
	}
	if p.waiting == nil {
		if p.waiting, err = p.waitingCheckIns(p.act.ID); err != nil {
			return false, err
		}
	}
	isClaimed := func(c attendance.Claim) bool { return c.Seq > p.act.ID && isOnDays(c.At) }
	isWaiting := func(tap attendance.Tap) bool { return isOnDays(tap.At) }
	return slices.ContainsFunc(claims, isClaimed) || slices.ContainsFunc(p.waiting[user], isWaiting), nil
}
