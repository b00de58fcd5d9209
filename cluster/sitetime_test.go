package cluster

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/siteclock"
)

func TestTimeOfAVoterMustBeAgreedAndFitTheStoredData(t *testing.T) {
	t.Parallel()
	now := time.Now()
	stored := attendance.MillisOf(now)
	for name, c := range map[string]struct {
		view siteclock.View
		want bool
	}{
		"agreed":              {siteclock.View{Time: stored + attendance.HourMillis, Agreed: true}, true},
		"not agreed":          {siteclock.View{Time: stored}, false},
		"before the data":     {siteclock.View{Time: stored - attendance.HourMillis, Agreed: true}, false},
		"long after the data": {siteclock.View{Time: stored + 2*siteclock.MaxGap, Agreed: true}, false},
	} {
		voters := []peerProbe{{}, {probe: probe{site: &siteProbe{View: c.view}}, asked: now}}
		if view, ok := votersTime(voters, stored, now); ok != c.want || ok && view != c.view {
			t.Errorf("%s: %+v, %t", name, view, ok)
		}
	}
}

func TestConfirmationSettlesDifferentClocksUnlessItIsDisputed(t *testing.T) {
	t.Parallel()
	s := Status{Nodes: []NodeStatus{{}, {ClockAhead: 15 * time.Hour}}}
	for _, disputed := range []bool{false, true} {
		s.Time.Checked, s.Time.Disputed = true, disputed
		if got := s.ClocksDiffer(); got != disputed {
			t.Errorf("disputed %t: the clocks differ: %t", disputed, got)
		}
	}
}
