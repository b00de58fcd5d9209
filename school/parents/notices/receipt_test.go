package notices

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
)

// proposeCopy proposes the arrival of pupil 1 under one key, as a node has received it.
func (s *school) proposeCopy(node, received string) {
	s.T.Helper()
	command := attendance.Command{
		Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: 1}, Key: "resent", Node: node,
		Body: attendance.CheckIn{UserID: 1, Kind: attendance.In, Recorded: true, Age: s.Now() - s.at(received)},
	}
	_, err := s.School.Propose(s.T.Context(), cluster.Request{Command: command, ReceivedAt: s.at(received).Time()})
	s.Must(err)
}

func TestEarlierReceiptRetractsALateness(t *testing.T) {
	for _, resent := range []string{"07:12", "07:40"} {
		s := newSchool(t)
		s.configure(func(m *Settings) { m.Lateness = true })
		s.morning(1)
		s.jump(resent)
		s.proposeCopy("n2", resent)
		s.runUntil("08:05")
		s.wantTaken("p1 late")

		s.jump("11:00")
		s.proposeCopy("n1", "07:09")
		s.runFor(time.Minute)
		s.wantTaken("p1 is recorded as present, and arrived at 07:09")
	}
}
