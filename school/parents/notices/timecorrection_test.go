package notices

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// proposeTimeCorrection proposes a time correction for the events that enter stores.
func (s *school) proposeTimeCorrection(by attendance.Millis, enter func()) (decline func()) {
	correction := attendance.TimeCorrection{First: s.Meta().Seq + 1, By: by, State: attendance.TimeCorrectionOffered}
	correction.From = s.Now()
	enter()
	correction.Last, correction.Until = s.Meta().Seq, s.Now()+1
	s.Do(attendance.PutTimeCorrection{TimeCorrection: correction})
	correction.State = attendance.TimeCorrectionDeclined
	return func() { s.Do(attendance.PutTimeCorrection{TimeCorrection: correction}) }
}

func TestTimeCorrectionHoldsOnlyTheMessagesOfItsDaysAndClasses(t *testing.T) {
	for name, tt := range map[string]struct {
		clock string
		by    attendance.Millis
		want  string
	}{
		"within the day":          {"06:00", 25 * minute, "set_aside"},
		"from the day":            {"06:00", -72 * hour, "set_aside"},
		"to the day":              {"-65:00", 71 * hour, "set_aside"},
		"within another day":      {"-65:00", 25 * minute, "sent"},
		"unknown, on another day": {"-65:00", 0, "sent"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(t)
			s.jump(tt.clock)
			decline := s.proposeTimeCorrection(tt.by, func() { s.arrive(2) })
			s.morning(1, 11)
			s.runUntil("08:02")
			s.wantStates("1 absent "+tt.want, "11 absent sent")

			decline()
			s.runUntil("08:03")
			s.wantStates("1 absent sent", "11 absent sent")
		})
	}
}

func TestTimeCorrectionDelaysOnlyTheRetractionsOfItsPupils(t *testing.T) {
	s := newSchool(t)
	s.morning(1, 2)
	s.runUntil("08:01")
	s.taken = nil

	s.jump("15:20")
	decline := s.proposeTimeCorrection(15*hour, func() { s.note(1, attendance.Sick, attendance.Approved) })
	s.jump("30:30")
	s.note(2, attendance.Sick, attendance.Approved)
	s.runUntil("30:31")
	s.wantTaken("p2 is recorded as sick")

	decline()
	s.runUntil("30:32")
	s.wantTaken("p1 is recorded as sick")
}

func TestTimeCorrectionWithoutAnAmountHoldsMessagesUpToTheDayOfItsStep(t *testing.T) {
	s := newSchool(t)
	s.jump("-57:00") // Monday's first check-in is stored under Friday.
	start := attendance.ClockRun{Began: s.Now(), After: s.Now(), IsStart: true}
	s.proposeTimeCorrection(0, func() {
		s.arrive(1)
		start.First = s.Meta().Seq + 1
	})
	s.jump("06:40")
	step := attendance.ClockRun{First: s.Meta().Seq + 1, Began: s.Now(), After: start.Began}
	s.Do(attendance.PutClockRun{ClockRun: start}, attendance.PutClockRun{ClockRun: step})
	s.morning(1, 11)
	s.runUntil("08:02")
	s.wantTaken("p11 absent")

	s.jump("30:50")
	s.arrive(allBut(1)...)
	s.jump("32:00")
	s.runUntil("32:02")
	s.wantTaken("p1 absent")
}
