package queue

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/store"
)

func TestCheckInsOfATimeInDoubtGetTheirRightTimeOrAReview(t *testing.T) {
	const in2010 = attendance.Millis(1_262_304_000_000)
	now := attendance.MillisOf(time.Now())
	for name, c := range map[string]struct {
		doubt           siteclock.Doubt
		machine, client attendance.Millis
		reboot          bool
		want            attendance.CheckIn
	}{
		"by its age":                   {doubt: siteclock.Behind, machine: in2010},
		"a device with the right time": {siteclock.Behind, in2010, now, false, attendance.CheckIn{ClaimTrusted: true}},
		"a device with the wrong time": {doubt: siteclock.Behind, machine: in2010, client: in2010 - 900},
		"a restart loses the age": {
			doubt: siteclock.Behind, machine: now - 3_600_000, reboot: true,
			want: attendance.CheckIn{WallClock: true, ReceivedAt: now - 3_600_000, InDoubt: true},
		},
		"one of two clocks that differ may be the wrong one": {
			doubt: siteclock.Split, machine: now - 3_600_000, reboot: true,
			want: attendance.CheckIn{WallClock: true, ReceivedAt: now - 3_600_000, InDoubt: true},
		},
		"a clock that was ahead may be right": {
			doubt: siteclock.Ahead, machine: now, reboot: true,
			want: attendance.CheckIn{WallClock: true, ReceivedAt: now},
		},
	} {
		pc := &computer{id: "boot", booted: time.Now()}
		site := siteclock.Status{View: siteclock.View{Doubt: c.doubt}, Machine: c.machine}
		q := New(Config{Clock: pc, Peers: findPeers{}, Time: func() siteclock.Status { return site }})
		if !q.degraded() {
			t.Errorf("%s: a check-in would wait for a decision", name)
		}

		body := attendance.CheckIn{ClientTime: c.client, ClaimTrusted: c.client != 0}
		e := store.OutboxEntry{Command: attendance.Command{Body: body}, Receipt: q.receipt(pc.Now().Add(time.Hour))}
		site = siteclock.Status{}
		if c.reboot {
			pc.reboot()
		}
		c.want.ClientTime, c.want.Recorded = c.client, true
		if got := q.request(e).Command.Body; got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}
