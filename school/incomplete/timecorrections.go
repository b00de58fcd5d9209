package incomplete

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// If the cluster's clock was wrong, check-ins have wrong times until a person accepts a time correction (an
// attendance.TimeCorrection). For example, a clock that is one day behind stores Tuesday's check-ins under Monday, so
// the attendance of both days is unreliable. This file finds such days.

// TimeCorrectionIndex lists the days from or to which the pending time corrections would move records. If the amount of
// a correction is unknown, it lists the days to which the records may belong; see possibleDays.
//
// The zero value is ready for use. It is not safe for concurrent use.
type TimeCorrectionIndex struct {
	events      store.EventFollower
	corrections []attendance.TimeCorrection
	runs        attendance.ClockRuns // the intervals in which the clock ran without a jump or a restart
	days        attendance.DaySet
	byUser      map[uint64]attendance.DaySet
}

// Days returns the affected days of all users.
func (x *TimeCorrectionIndex) Days() attendance.DaySet { return x.days }

// Moves reports whether a record of any of the users would move from, to or within a day.
func (x *TimeCorrectionIndex) Moves(day attendance.Day, users ...uint64) bool {
	return slices.ContainsFunc(users, func(user uint64) bool { return x.byUser[user].Overlaps(day.Only()) })
}

// Follow updates the index to the state of tx. After an error, the index is unusable until the next call succeeds.
func (x *TimeCorrectionIndex) Follow(tx *store.ReadTx) error {
	corrections, err := tx.TimeCorrections()
	if err != nil {
		return err
	}
	runs, err := tx.ClockRuns()
	if err != nil {
		return err
	}
	if !slices.Equal(corrections, x.corrections) || !slices.Equal(runs, x.runs) {
		*x = TimeCorrectionIndex{corrections: corrections, runs: runs}
	}
	if len(corrections) == 0 {
		return nil
	}
	return x.events.Follow(tx, store.Indexer{Rebuild: x.rebuild, Apply: rebuildIfNeeded})
}

// rebuildIfNeeded requests a rebuild after an event that can change what a pending correction moves. New check-ins and
// roll calls cannot, because a correction covers a fixed range of events.
func rebuildIfNeeded(tx *store.ReadTx, e attendance.Event) error {
	switch d := e.Detail.(type) {
	case attendance.Tap:
		if d.ReviewOf != 0 { // A Tap is a check-in. This event is the review of an earlier check-in.
			return store.ErrRebuild
		}
	case attendance.Fact:
		// The event sets an attendance code by hand, or assigns a schedule.
		if d.Kind() == attendance.CorrectionFact || d.Kind() == attendance.AssignmentFact {
			return store.ErrRebuild
		}
	}
	// The event affects the whole school, as a holiday does.
	if e.Effect(tx.Params().Zone).Everyone {
		return store.ErrRebuild
	}
	return nil
}

func (x *TimeCorrectionIndex) rebuild(tx *store.ReadTx) (seq uint64, _ error) {
	scan, err := scanTimeCorrections(tx, x.corrections...)
	if err != nil {
		return 0, err
	}
	x.days, x.byUser = scan.days, scan.byUser
	return tx.Meta().Seq, nil
}

// DaysOf returns the days that one time correction would affect.
func DaysOf(tx *store.ReadTx, correction attendance.TimeCorrection) (attendance.DaySet, error) {
	scan, err := scanTimeCorrections(tx, correction)
	if err != nil {
		return nil, err
	}
	return scan.days, nil
}

// timeCorrectionScan collects the days that time corrections affect.
type timeCorrectionScan struct {
	tx        *store.ReadTx
	registers map[attendance.Day]*store.Register // caches the readers of people's schedules, by day
	days      attendance.DaySet
	byUser    map[uint64]attendance.DaySet
	possible  attendance.DayRange // the possibleDays of the current correction
}

func scanTimeCorrections(tx *store.ReadTx, corrections ...attendance.TimeCorrection) (*timeCorrectionScan, error) {
	runs, err := tx.ClockRuns()
	if err != nil {
		return nil, err
	}
	scan := &timeCorrectionScan{
		tx: tx, registers: make(map[attendance.Day]*store.Register), byUser: make(map[uint64]attendance.DaySet),
	}
	for _, correction := range corrections {
		scan.possible = possibleDays(correction, runs, tx.Params().Zone)
		for e, err := range tx.Shifted(correction) {
			if err != nil {
				return nil, err
			}
			if err := scan.addEvent(e, correction.By); err != nil {
				return nil, err
			}
		}
	}
	return scan, nil
}

// maxDaysBeforeStep bounds possibleDays for a clock that was years behind.
const maxDaysBeforeStep = 7

// possibleDays returns the days to which the records of a correction with an unknown amount (By is 0) may belong. They
// end with the day of the clock step, or jump, that created the correction. The range is empty for all other
// corrections.
//
// On Tuesday a PC starts with Monday 15:20, stores some check-ins and restarts. Its clock is then set to Tuesday 06:50.
// Those check-ins may belong to Monday or Tuesday, but not to Wednesday.
func possibleDays(
	correction attendance.TimeCorrection, runs attendance.ClockRuns, zone attendance.Zone,
) attendance.DayRange {
	// next is the run of the clock that begins right after the correction's last event.
	next := slices.IndexFunc(runs, func(r attendance.ClockRun) bool { return r.First == correction.Last+1 })
	if correction.By != 0 || next < 0 {
		return attendance.DayRange{}
	}
	// A restart that did not set the clock back reveals nothing about the true time. All other runs count as steps.
	isPlainStart := func(r attendance.ClockRun) bool { return r.IsStart && !r.IsBehind() }
	steps := slices.DeleteFunc(slices.Clone(runs[next:]), isPlainStart)
	if len(steps) == 0 {
		return attendance.DayRange{}
	}

	steppedAt := steps[0].Began
	for _, later := range steps[1:] { // The first step may have set the clock too far ahead.
		steppedAt = min(steppedAt, later.Began)
	}
	// If the clock was set back, the records' times are too late by that much.
	setBack := max(steps[0].After-steppedAt, 0)
	first, _ := zone.Day(correction.From - setBack)
	last, _ := zone.Day(steppedAt)
	return attendance.DayRange{Since: max(first, last-maxDaysBeforeStep), Until: last + 1}
}

func (s *timeCorrectionScan) add(days attendance.DayRange, users ...uint64) {
	s.days = s.days.With(days)
	for _, user := range users {
		s.byUser[user] = s.byUser[user].With(days)
	}
}

// addEvent adds the days that moving an event by the given time affects.
func (s *timeCorrectionScan) addEvent(e attendance.Event, by attendance.Millis) error {
	switch d := e.Detail.(type) {
	case attendance.Tap:
		return s.addCheckIn(d, by)
	case attendance.Fact:
		return s.addFact(e, d, by)
	}
	return s.addListChange(e, by)
}

// addCheckIn adds the days of a check-in before and after the correction.
func (s *timeCorrectionScan) addCheckIn(tap attendance.Tap, by attendance.Millis) error {
	times := []attendance.Millis{tap.At, tap.At + by}
	// A check-in with a device's own time may be under review because of the wrong clock. After the correction, it gets
	// either its corrected time of receipt (Claim) or the device's time.
	if tap.OwnTime && (tap.Reason == attendance.ClockSuspect || tap.Reason == attendance.TooOld) {
		times = []attendance.Millis{tap.At, tap.Claim + by, min(tap.ClientTime, tap.Claim+by)}
	}
	for _, at := range times {
		if err := s.addTime(tap.UserID, at, tap.Kind == attendance.Out); err != nil {
			return err
		}
	}
	return nil
}

// addFact adds the days of an entered record, such as a roll call, and the days of its corrected time.
func (s *timeCorrectionScan) addFact(e attendance.Event, f attendance.Fact, by attendance.Millis) error {
	users, err := s.tx.UsersOf(e.Effect(s.tx.Params().Zone))
	if err != nil {
		return err
	}
	s.add(f.Days(), users...)
	for _, user := range users {
		if err := s.addTime(user, e.At+by, false); err != nil {
			return err
		}
	}
	return nil
}

// addListChange adds a change of a class list or a deactivation. It applies from its day on, so moving it affects all
// days in between, and moving it within a day affects none.
func (s *timeCorrectionScan) addListChange(e attendance.Event, by attendance.Millis) error {
	zone := s.tx.Params().Zone
	from, _ := zone.Day(e.At)
	to, _ := zone.Day(e.At + by)
	if from == to {
		return nil
	}

	effect := attendance.Effect{Days: attendance.DayRange{Since: min(from, to), Until: max(from, to) + 1}}
	effect.Groups, effect.Users = e.DatedToday(from)
	if change, ok := e.Detail.(attendance.UserChange); ok {
		effect.Users = []uint64{change.User.ID}
	}
	users, err := s.tx.UsersOf(effect)
	if err != nil {
		return err
	}
	s.add(effect.Days, users...)
	return nil
}

// addTime adds the days for which a user's record counts at a time: the calendar day, and an adjacent day whose session
// is open then. A check-out before the day's first session opens can also end the stay of the previous day. A session
// is open while it accepts check-ins.
func (s *timeCorrectionScan) addTime(user uint64, at attendance.Millis, isCheckOut bool) error {
	zone := s.tx.Params().Zone
	day, _ := zone.Day(at)
	schedule, err := s.schedule(user, day)
	if err != nil {
		return err
	}

	s.add(day.Only(), user)
	if !s.possible.IsEmpty() {
		s.add(s.possible, user)
	}
	for _, adjacent := range []attendance.Day{day - 1, day + 1} {
		isOpen := func(h attendance.Hours) bool {
			return zone.At(adjacent, h.Start+h.Opens) <= at && at < zone.At(adjacent, h.End+h.Closes+1)
		}
		if slices.ContainsFunc(schedule.Sessions(adjacent), isOpen) {
			s.add(adjacent.Only(), user)
		}
	}
	hasOpened := func(h attendance.Hours) bool { return zone.At(day, h.Start+h.Opens) <= at }
	if isCheckOut && !slices.ContainsFunc(schedule.Sessions(day), hasOpened) {
		s.add((day - 1).Only(), user)
	}
	return nil
}

// schedule returns the data from which a user's hours around a day are computed.
func (s *timeCorrectionScan) schedule(user uint64, day attendance.Day) (attendance.EvalInput, error) {
	if s.registers[day] == nil {
		register, err := s.tx.Register(day.Only())
		if err != nil {
			return attendance.EvalInput{}, err
		}
		s.registers[day] = register
	}
	return s.registers[day].Schedule(user)
}
