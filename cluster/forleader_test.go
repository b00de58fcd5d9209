package cluster

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestOlderLeaderGetsADoubtInTheFormOfItsLevel(t *testing.T) {
	t.Parallel()
	doubt := attendance.CheckIn{UserID: 1, WallClock: true, ReceivedAt: 1000, InDoubt: true, FromOutside: true}
	lost := attendance.CheckIn{UserID: 1, WallClock: true, ReceivedAt: attendance.LostReceipt, FromOutside: true}
	byLevel := map[uint32]attendance.CheckIn{attendance.DoubtLevel: doubt, attendance.DoubtLevel - 1: lost}
	for level, want := range byLevel {
		got := forLeader(attendance.Command{Body: doubt}, func() uint32 { return level })
		if got.Body != want || got.Level() > level {
			t.Errorf("level %d: %+v, want %+v", level, got.Body, want)
		}
	}
}
