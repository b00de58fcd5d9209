package simulation

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

var zone = attendance.DefaultParams().Zone

// truth is what has really happened in a school in which people err. Only the goroutine that follows the plan changes
// it, except for the kiosks.
type truth struct {
	days   map[attendance.Day]*schoolDay
	made   map[string]attendance.Millis // the time of each arrival, by key: a kiosk may send it later
	synced map[string]attendance.Millis // when the kiosk of a card had last read the time, by key
	kiosks [2]tablet
	old    *machine // keeps the cluster at the previous level; nil after its upgrade
	site   siteHistory

	stored    map[*request]attendance.Millis // the time of each check-in at the last look
	hadSource bool                           // a time source has answered at the last look
}

// schoolDay is one true day of the class.
type schoolDay struct {
	came   map[uint64]attendance.Millis // by pupil
	noCard map[uint64]bool              // those who came without a check-in
	roll   *roll
}

// roll is a roll call that the teacher has saved.
type roll struct {
	first, last  uint64 // its events
	at           attendance.Millis
	ahead        attendance.Millis // the nodes at that time
	beyondRepair bool              // see request

	came map[uint64]attendance.Millis // the pupils who had arrived
}

func newTruth() *truth {
	return &truth{
		days: map[attendance.Day]*schoolDay{}, made: map[string]attendance.Millis{},
		synced: map[string]attendance.Millis{}, stored: map[*request]attendance.Millis{},
	}
}

func (*truth) dayAt(t attendance.Millis) attendance.Day {
	day, _ := zone.Day(t)
	return day
}

func (w *world) today() *schoolDay {
	day := w.truth.dayAt(w.millis())
	if w.truth.days[day] == nil {
		w.truth.days[day] = &schoolDay{came: map[uint64]attendance.Millis{}, noCard: map[uint64]bool{}}
	}
	return w.truth.days[day]
}

// rollOf returns the roll call that an event belongs to, or nil.
func (t *truth) rollOf(seq uint64) *roll {
	for _, d := range t.days {
		if d.roll != nil && d.roll.first <= seq && seq <= d.roll.last {
			return d.roll
		}
	}
	return nil
}

// millis returns the true time.
func (w *world) millis() attendance.Millis { return attendance.MillisOf(w.now()) }

func isNear(a, b attendance.Millis) bool { return (a - b).Abs() <= allowed }

// isRight reports whether a clock that is ahead by so much passes for right. It leaves room for further drift.
func isRight(ahead attendance.Millis) bool { return ahead.Abs() <= allowed/2 }

// local returns a time as the school reads it.
func local(t attendance.Millis) string {
	return (t + zone.Offset(t)).Time().UTC().Format("2006-01-02T15:04:05")
}

// checkIn is a request with its latest decision.
type checkIn struct {
	*request
	dated
	event attendance.Event
}

func (c checkIn) isWrong() bool { return !c.waits && !isNear(c.ahead, 0) }

// checkIns returns all check-ins that a state has decided.
func (w *world) checkIns(tx *store.ReadTx) (all []checkIn, _ error) {
	var h history
	if err := h.loadEvents(tx); err != nil {
		return nil, err
	}
	for _, e := range h.events {
		r := w.history.requests[e.Key]
		if r == nil || r.command.Body.Op() != attendance.OpCheckIn {
			continue
		}
		for next, ok := tx.ResolvedBy(e.Seq); ok; next, ok = tx.ResolvedBy(next) {
			e = h.events[next-h.events[0].Seq]
		}

		// The time of a suspect device does not count, so the page shows that of the receipt.
		tap, _ := e.Detail.(attendance.Tap)
		really := cmp.Or(w.truth.made[r.command.Key], r.sent)
		if tap.Reason == attendance.ClockSuspect {
			really = r.sent
		}
		all = append(all, checkIn{r, dated{e.Seq, tap.At, tap.At - really, tx.IsOpen(e.Seq)}, e})
	}
	return all, nil
}

// noteMoves returns a text for each check-in that has got another time since the last call.
func (w *world) noteMoves() (moves []string, err error) {
	err = w.inspect(func(tx *store.ReadTx) error {
		all, err := w.checkIns(tx)
		if err != nil {
			return err
		}
		for _, c := range all {
			was, seen := w.truth.stored[c.request]
			if !seen && len(c.decisions) > 0 {
				was, seen = c.decisions[0].At, c.decisions[0].At != 0
			}
			if seen && was != c.stored {
				moves = append(moves, fmt.Sprintf("%s, and was dated %s", c.dated, local(was)))
			}
			w.truth.stored[c.request] = c.stored
		}
		return nil
	})
	return moves, err
}

// checkUnmoved demands that no check-in has moved since the last look, unless a time source has answered.
func (w *world) checkUnmoved() error {
	hasSource := slices.ContainsFunc(w.all(), func(m *machine) bool { return m.synced.Load() })
	mayMove := hasSource || w.truth.hadSource
	w.truth.hadSource = hasSource

	moves, err := w.noteMoves()
	if err != nil || len(moves) == 0 {
		return err
	}
	if !mayMove {
		return fmt.Errorf("%w: %s (%d in all)", errMoved, moves[0], len(moves))
	}
	w.coverage.reach(movedBySource)
	return nil
}

// checkRepair lets the administrator do what she can, and compares the state with the truth.
func (w *world) checkRepair() error {
	if !w.timeIsRight() {
		if err := w.typeTime(0); err != nil {
			return err
		}
	}
	if err := w.await("the time is right", w.timeIsRight); err != nil {
		return err
	}
	w.noteSiteTime()
	for _, f := range []func() error{w.checkDrained, w.answerOffers, w.moveUnnoticed, w.checkUnmoved, w.checkDays} {
		if err := f(); err != nil {
			return err
		}
	}

	if err := w.inspect(func(tx *store.ReadTx) error {
		all, err := w.checkIns(tx)
		if err != nil {
			return err
		}
		if err := checkCounted(all); err != nil {
			return err
		}
		return errors.Join(w.truth.checkCodes(tx, all), w.history.loadEvents(tx))
	}); err != nil {
		return err
	}
	return w.checkStates()
}

// checkCounted demands that each check-in counts near its true time, or waits in review.
func checkCounted(all []checkIn) error {
	for _, c := range all {
		if !c.waits && !c.event.Type.MakesRecord() && !c.event.Type.IsDuplicate() {
			return fmt.Errorf("%w: %s has become event %d (%s)", errLost, c.command.Key, c.seq, c.event.Type)
		}
		if c.isWrong() && !c.beyondRepair {
			return fmt.Errorf("%w: %s (%s), and no offer is left", errWrongTime, c.dated, c.command.Key)
		}
	}
	return nil
}

// checkCodes compares the attendance codes of the class with the true ones, from the day before the plan to the day
// after it. It leaves out the pupils who have a check-in without a true time.
func (t *truth) checkCodes(tx *store.ReadTx, all []checkIn) error {
	open := map[uint64]bool{}
	for _, c := range all {
		tap, _ := c.event.Detail.(attendance.Tap)
		open[tap.UserID] = open[tap.UserID] || c.waits || c.beyondRepair
	}
	for _, d := range t.days {
		if d.roll != nil && d.roll.beyondRepair {
			return nil
		}
	}

	days := attendance.DayRange{Since: lastDay - 1, Until: lastDay + attendance.Day(len(t.days)) + 1}
	register, err := tx.Register(days)
	if err != nil {
		return err
	}
	for pupil := uint64(firstInClass); pupil < firstInClass+classSize; pupil++ {
		_, facts, err := register.Read(pupil)
		if err != nil {
			return err
		}
		for day := days.Since; day < days.Until && !open[pupil]; day++ {
			got := attendance.Evaluate(facts, day, zone.At(days.Until, 0)).Marks[0].Code
			if want := t.codes(pupil, day); !slices.Contains(want, got) {
				return fmt.Errorf("%w: pupil %d is %s on %s, want %v", errWrongCode, pupil, got, day, want)
			}
		}
	}
	return nil
}

// codes returns the true attendance code of a pupil. An arrival within minutes of the limit has two.
func (t *truth) codes(pupil uint64, day attendance.Day) []attendance.Code {
	d := t.days[day]
	if d == nil || d.came[pupil] == 0 {
		return []attendance.Code{attendance.Absent}
	}
	came, lateFrom := d.came[pupil], zone.At(day, hours.LateFrom())
	switch {
	case d.noCard[pupil] && (d.roll == nil || d.roll.came[pupil] == 0):
		return []attendance.Code{attendance.Absent}
	case d.noCard[pupil] || came < lateFrom-allowed:
		return []attendance.Code{attendance.Present}
	case came > lateFrom+allowed:
		return []attendance.Code{attendance.Late}
	}
	return []attendance.Code{attendance.Present, attendance.Late}
}
