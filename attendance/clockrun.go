package attendance

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance/pb"
)

// A school's server may have no time source, so its clock can be wrong for hours or days. To repair the affected times
// later, the cluster records each start of the servers and each jump of the clock. A seq is the sequence number of an
// event.

// MaxClockRuns is the maximum number of stored clock runs. Adding another drops the oldest.
const MaxClockRuns = 8

// MaxDrift is the largest difference between two clocks that is attributed to drift.
const MaxDrift = 10 * MinuteMillis

// ClockRun is an interval during which the cluster's clock ran without a restart or a step, which is a jump of more
// than MaxDrift. For example, if the clock shows 13:45 and is set to 06:45, a new run begins with After 13:45 and Began
// 06:45. All timestamps in a run have the same error, so a time correction ([TimeCorrection]) covers at most one run.
type ClockRun struct {
	First   uint64 // seq of the run's first event
	Began   Millis
	After   Millis // end of the previous run, by that run's clock; after a start, the last stored time
	IsStart bool   // the run began with a start of the servers, not with a clock step
	Checked bool   // a time source or a person has confirmed the time
}

// Step returns how far the clock jumped when the run began. It is negative for a backward step, and 0 for a start.
func (s ClockRun) Step() Millis {
	if s.IsStart {
		return 0
	}
	return s.Began - s.After
}

// IsBehind reports whether the servers have started with a time before the last stored one.
func (s ClockRun) IsBehind() bool { return s.IsStart && s.Began < s.After-MaxDrift }

// MayHaveStoodStill reports whether the clock may have stopped while the servers were off: they started on the same
// date as the last stored time, and the time is unconfirmed.
//
// For example, a PC with a flat battery is switched off on Monday at 15:20, and still shows that time on Tuesday
// morning. This is indistinguishable from a restart on Monday.
func (s ClockRun) MayHaveStoodStill(z Zone) bool {
	before, _ := z.Day(s.After)
	day, _ := z.Day(s.Began)
	return s.IsStart && !s.Checked && !s.IsBehind() && day <= before
}

// Fields returns pointers to the stored fields, for [EncodeRow] and [DecodeRow].
func (s *ClockRun) Fields() []any { return []any{&s.First, &s.Began, &s.After, &s.IsStart, &s.Checked} }

// ClockRuns is a list of consecutive runs, oldest first. The run in which the cluster was founded is not stored.
type ClockRuns []ClockRun

// Current returns the last run, or the zero value.
func (all ClockRuns) Current() ClockRun {
	if len(all) == 0 {
		return ClockRun{}
	}
	return all[len(all)-1]
}

// Offer returns a proposed time correction that moves run i by the given amount. Run i must not be the current run.
func (all ClockRuns) Offer(i int, by Millis) TimeCorrection {
	s, next := all[i], all[i+1]
	return TimeCorrection{
		First: s.First, Last: next.First - 1, Span: Span{s.Began, next.After + 1}, By: by, State: TimeCorrectionOffered,
	}
}

// After returns the index of the run that begins right after the events that the time correction s covers, or -1 if
// there is none. It also returns -1 if the times that s corrects precede the run that contains those events. s is then
// about card scans that a device had buffered during an earlier run.
func (all ClockRuns) After(s TimeCorrection) int {
	i := slices.IndexFunc(all, func(next ClockRun) bool { return next.First == s.Last+1 })
	if i > 0 && s.Until <= all[i-1].Began {
		return -1
	}
	return i
}

// PutClockRun is the command that begins a clock run. If Began is 0, it marks the current run as checked instead.
type PutClockRun struct{ ClockRun }

// Op implements Body.
func (PutClockRun) Op() Op { return OpPutClockRun }

func (b PutClockRun) check() error {
	// A command with only Checked confirms the time of the current run.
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
