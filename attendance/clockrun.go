package attendance

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance/pb"
)

// MaxClockRuns is the number of runs that the state keeps. A further one replaces the oldest.
const MaxClockRuns = 8

// MaxDrift is the difference of two clocks that drift explains.
const MaxDrift = 10 * MinuteMillis

// ClockRun is a time in which the clock of the site has run without a restart or a step of more than MaxDrift. All its
// times are wrong by the same amount, so a [Shift] covers at most one run.
type ClockRun struct {
	First   uint64 // its first event
	Began   Millis
	After   Millis // the end of the run before it, by the clock of that one; for a start, the last stored time
	IsStart bool   // it has begun with a start of the servers, and not with a step of the clock
	Checked bool   // a time source or a person has vouched for its time
}

// Step returns by how much the clock was set ahead at the beginning. It is 0 for a start.
func (s ClockRun) Step() Millis {
	if s.IsStart {
		return 0
	}
	return s.Began - s.After
}

// IsBehind reports whether the servers have started with a time before the last stored one.
func (s ClockRun) IsBehind() bool { return s.IsStart && s.Began < s.After-MaxDrift }

// MayHaveStoodStill reports whether the clock has shown the day of the last stored time at a start, and is unchecked.
//
// A PC with a flat battery is switched off on Monday at 15:20, and shows that time on Tuesday morning. A restart on
// Monday looks the same.
func (s ClockRun) MayHaveStoodStill(z Zone) bool {
	before, _ := z.Day(s.After)
	day, _ := z.Day(s.Began)
	return s.IsStart && !s.Checked && !s.IsBehind() && day <= before
}

// Fields returns the fields of a stored row.
func (s *ClockRun) Fields() []any { return []any{&s.First, &s.Began, &s.After, &s.IsStart, &s.Checked} }

// ClockRuns are consecutive, the oldest first. The one in which a cluster was founded is not stored.
type ClockRuns []ClockRun

// Current returns the last run, or the zero value.
func (all ClockRuns) Current() ClockRun {
	if len(all) == 0 {
		return ClockRun{}
	}
	return all[len(all)-1]
}

// Offer returns the offer to shift the run with an index. It must not be the current one.
func (all ClockRuns) Offer(i int, by Millis) Shift {
	s, next := all[i], all[i+1]
	return Shift{First: s.First, Last: next.First - 1, Span: Span{s.Began, next.After + 1}, By: by, State: ShiftOffered}
}

// After returns the index of the run after the one that a shift is for, or -1. A shift for cards that a device has
// kept from before a run is for none.
func (all ClockRuns) After(s Shift) int {
	i := slices.IndexFunc(all, func(next ClockRun) bool { return next.First == s.Last+1 })
	if i > 0 && s.Until <= all[i-1].Began {
		return -1
	}
	return i
}

// PutClockRun begins a run of the clock. Without Began, it marks the current one as checked.
type PutClockRun struct{ ClockRun }

// Op implements Body.
func (PutClockRun) Op() Op { return OpPutClockRun }

func (b PutClockRun) check() error {
	if b.ClockRun == (ClockRun{Checked: true}) {
		return nil
	}
	if b.First == 0 || min(b.Began, b.After) <= 0 || max(b.Began, b.After) > MaxMillis {
		return errors.New("run of the clock is out of range")
	}
	return nil
}

func (b PutClockRun) canon(c codec) { c.fields(b.Fields()...) }

func (b PutClockRun) wire() message {
	return &pb.PutStretch{
		FirstSeq: b.First, BeganMs: int64(b.Began), AfterMs: int64(b.After), IsStart: b.IsStart, Checked: b.Checked,
	}
}

func decodeClockRun(m *pb.PutStretch) (Body, error) {
	return PutClockRun{ClockRun{m.FirstSeq, Millis(m.BeganMs), Millis(m.AfterMs), m.IsStart, m.Checked}}, nil
}
