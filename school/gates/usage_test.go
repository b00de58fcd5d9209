package gates

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestLostTimeOfReceiptIsNoSignOfAGate(t *testing.T) {
	t.Parallel()
	const heard attendance.Millis = 1_000_000
	u := Usage{gates: make(map[uint64]Traffic), First: make(map[uint64]attendance.Millis)}
	kiosk := attendance.Principal{Kind: attendance.DevicePrincipal, ID: 1}
	for _, receipt := range []attendance.Millis{heard, attendance.LostReceipt} {
		card := attendance.Tap{UserID: 2, At: heard, Claim: receipt, WallClock: true}
		if err := u.note(nil, attendance.Event{At: heard + 1, Principal: kiosk, Detail: card}); err != nil {
			t.Fatal(err)
		}
	}
	if got := u.gates[kiosk.ID].Received; got != heard {
		t.Errorf("the kiosk was last heard at %d, want %d", got, heard)
	}
}
