package store

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// This file reads what the direction of a card scan depends on: the holder's schedule, the closure of the school, and
// the holder's exits. An exit is a note by which a person leaves during the day; see [attendance.Exit].

// Direction returns whether a user's card scan at the given time is an arrival or a departure. For user 0, it uses the
// school's default schedule.
func (r *ReadTx) Direction(user uint64, at attendance.Millis) (attendance.Kind, error) {
	return r.DirectionFor(r.meta.Level, user, at)
}

// DirectionFor is Direction under the rules of a command level. Below [attendance.ExitLevel], only the schedule counts.
func (r *ReadTx) DirectionFor(level uint32, user uint64, at attendance.Millis) (_ attendance.Kind, err error) {
	var u attendance.User
	if user != 0 {
		if u, err = r.User(user); err != nil {
			return 0, err
		}
	}
	// After the last day, there is no next session for which the user could arrive.
	if leaves, isOpen, err := r.lastNight(u, at); err != nil || isOpen && at >= leaves {
		return attendance.Out, err
	}
	day := r.DayAt(at)
	f, err := r.ScheduleOf(u, day.Only().Widen(1))
	if err != nil {
		return 0, err
	}
	kind := f.Direction(at)
	if level < attendance.ExitLevel || kind == attendance.Out || user == 0 {
		return kind, nil
	}

	closedAt, err := r.closedAt(&f, day)
	if err != nil {
		return 0, err
	}
	if closedAt == 0 && !f.ExitDays().Overlaps(day.Only()) {
		return kind, nil // This is the usual case, which needs no check-ins.
	}
	if f, err = r.factsAround(user, day); err != nil {
		return 0, err
	}
	if f.IsLeaving(at, closedAt) {
		return attendance.Out, nil
	}
	return kind, nil
}

// closedAt returns when staff cancelled school on a day, if they did so on that day. Otherwise it returns 0.
func (r *ReadTx) closedAt(f *attendance.EvalInput, day attendance.Day) (attendance.Millis, error) {
	special, ok := f.SpecialDayOn(day)
	if !ok || len(f.Timetable(day)) > 0 {
		return 0, nil
	}
	e, err := r.Event(special.Seq)
	if errors.Is(err, ErrNotFound) { // The event is pruned, so it is from an earlier day.
		return 0, nil
	}
	if err != nil || r.DayAt(e.At) != day {
		return 0, err
	}
	return e.At, nil
}

// factsAround returns a user's attendance data for a day and the day before, whose night session may reach into it.
func (r *ReadTx) factsAround(user uint64, day attendance.Day) (attendance.EvalInput, error) {
	g, err := r.Register(attendance.DayRange{Since: day - 1, Until: day + 1})
	if err != nil {
		return attendance.EvalInput{}, err
	}
	_, f, err := g.Read(user)
	return f, err
}

// readExits completes a user's check-ins on the days of an exit or a closure. It sets IsGuess, and adds the duplicates
// that record a return.
func (r *ReadTx) readExits(user uint64, f *attendance.EvalInput) error {
	days := f.GuessDays()
	for i := range f.Records {
		if len(days) == 0 || !days.Overlaps(r.DayAt(f.Records[i].At).Only()) {
			continue
		}
		if err := r.markGuess(&f.Records[i]); err != nil {
			return err
		}

		record := f.Records[i]
		repeats, err := r.countingRepeats(user, record, repeatsPerRead)
		if err != nil {
			return err
		}
		for _, x := range repeats {
			if err := r.markGuess(&x); err != nil {
				return err
			}
			isListed := slices.ContainsFunc(f.Records, func(y attendance.Sighting) bool { return y.Seq == x.Seq })
			if !isListed && f.Returns(x, record) {
				f.Records = append(f.Records, x)
				break
			}
		}
	}
	return nil
}

// markGuess sets x.IsGuess from the event of x.
func (r *ReadTx) markGuess(x *attendance.Sighting) error {
	e, err := r.Event(x.Seq)
	if err != nil {
		return err
	}
	// If staff accept a machine's line, the receiving node infers the direction, and the event does not say so.
	tap, _ := e.Detail.(attendance.Tap)
	isLine := tap.Badge.Kind == attendance.MachinePIN && e.Principal.Kind != attendance.DevicePrincipal
	x.IsGuess = tap.BySchedule || isLine
	return nil
}

// isReturn reports whether a duplicate that is about to be stored records a return from an exit.
func (r *ReadTx) isReturn(tap attendance.Tap) (bool, error) {
	day := r.DayAt(tap.At)
	entered, err := r.FactsAbout(tap.UserID, day.Only().Widen(1))
	if err != nil {
		return false, err
	}
	f := attendance.EvalInput{Entered: entered}
	if !f.ExitDays().Overlaps(day.Only()) {
		return false, nil
	}

	if f, err = r.factsAround(tap.UserID, day); err != nil {
		return false, err
	}
	duplicate := attendance.Sighting{Seq: r.meta.Seq + 1, At: tap.At, Kind: tap.Kind, IsGuess: tap.BySchedule}
	// An earlier duplicate may have recorded the return already.
	isLater := func(x attendance.Sighting) bool { return x.Kind != tap.Kind || x.At > tap.At }
	earlier := slices.DeleteFunc(f.Records, isLater)
	return len(earlier) > 0 && f.Returns(duplicate, slices.MaxFunc(earlier, compareSightings)), nil
}
