package notices

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// tapAt lets pupil 1 check in with a phone at a time, and runs the senders for two minutes.
func (s *school) tapAt(clock string, b attendance.CheckIn) {
	s.T.Helper()
	s.jump(clock)
	b.UserID = 1
	if b.Place != 0 {
		b.Location = attendance.Location{Known: true}
	}
	s.DoAs(attendance.Principal{Kind: attendance.UserPrincipal, ID: 1}, b)
	s.runFor(2 * time.Minute)
}

func TestPassageNeedsACheckInAtSchool(t *testing.T) {
	for name, c := range map[string]struct {
		tap    attendance.CheckIn
		isTold bool
	}{
		"on the Wi-Fi":            {attendance.CheckIn{}, true},
		"outside, in the area":    {attendance.CheckIn{FromOutside: true, Place: attendance.Inside}, true},
		"outside, with the code":  {attendance.CheckIn{FromOutside: true, GateCode: true}, true},
		"outside":                 {attendance.CheckIn{FromOutside: true}, false},
		"outside, near the area":  {attendance.CheckIn{FromOutside: true, Place: attendance.Uncertain}, false},
		"far away":                {attendance.CheckIn{Place: attendance.Outside}, false},
		"far away, with the code": {attendance.CheckIn{Place: attendance.Outside, GateCode: true}, true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFollowedSchool(t, []uint64{1})
			s.arrive(allBut(1)...)
			c.tap.Kind = attendance.In
			s.tapAt("06:50", c.tap)
			c.tap.Kind = attendance.Out
			s.tapAt("14:00", c.tap)
			if c.isTold {
				s.wantPassages("p1 in 06:50", "p1 out 14:00")
			}
			s.wantPassages()
		})
	}
}

var remoteIn = attendance.CheckIn{Kind: attendance.In, FromOutside: true}

func TestGateAfterARemoteCheckInIsTheArrival(t *testing.T) {
	for clock, want := range map[string]string{"06:33": "p1 in 06:30", "07:30": "p1 in 07:30"} {
		s := newFollowedSchool(t, []uint64{1})
		s.configure(func(c *Settings) { c.Arrivals, c.Lateness = true, true })
		s.arrive(allBut(1)...)
		s.tapAt("06:30", remoteIn)
		s.tapAt(clock, attendance.CheckIn{Kind: attendance.In})
		s.tapAt("13:00", attendance.CheckIn{Kind: attendance.Out, FromOutside: true})
		s.wantPassages(want)
	}
}

func TestRemoteCheckInRetractsNoAbsence(t *testing.T) {
	for want, confirm := range map[string]func(*school){
		"p1 is recorded as late, and arrived at 09:00": func(s *school) { s.arrive(1) },
		"p1 is recorded as late":                       func(s *school) { s.teach(1) },
	} {
		s := newSchool(t)
		s.configure(func(c *Settings) { c.Lateness = true })
		s.morning(1)
		s.runUntil("08:02")
		s.wantTaken("p1 absent")
		s.tapAt("08:20", remoteIn)
		s.wantTaken()

		s.jump("09:00")
		confirm(s)
		s.runFor(2 * time.Minute)
		s.wantTaken(want)
	}
}

func TestRemoteCheckInIsNoLateArrival(t *testing.T) {
	s := newSchool(t)
	s.configure(func(c *Settings) { c.Lateness = true })
	s.arrive(allBut(1)...)
	s.tapAt("07:20", remoteIn)
	s.wantTaken()
}

func TestCheckOutAtTheGateRetractsAnAbsence(t *testing.T) {
	s := newSchool(t)
	s.morning(1)
	s.runUntil("08:02")
	s.wantTaken("p1 absent")
	s.tapAt("08:20", remoteIn)
	s.wantTaken()
	s.tapAt("14:00", attendance.CheckIn{Kind: attendance.Out, GateCode: true})
	s.wantTaken("p1 is recorded as late")
}

func TestOnlyProofRefutesAFarLocation(t *testing.T) {
	for clock, want := range map[string]string{"06:32": "p1 in 06:30", "06:50": "p1 in 06:50"} {
		s := newFollowedSchool(t, []uint64{1})
		s.arrive(allBut(1)...)
		s.tapAt("06:30", attendance.CheckIn{Kind: attendance.In, Place: attendance.Outside})
		s.tapAt(clock, attendance.CheckIn{Kind: attendance.In})
		s.wantPassages()
		s.arrive(1)
		s.runFor(2 * time.Minute)
		s.wantPassages(want)
	}
}
