package proof

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// ui/src/lib/proof.test.ts has the same code.
const (
	shown attendance.Millis = 1_795_388_280_000
	code                    = "3.119692552.xqFAuPgO3_XV7w-b"
)

func TestGateCodeIsFreshFor30Seconds(t *testing.T) {
	key := []byte("key")
	if got := GateCode(key, 3, shown+stepTime-1); got != code {
		t.Errorf("code %s", got)
	}
	for age, want := range map[attendance.Millis]bool{-15_001: false, -15_000: true, 0: true, 29_999: true, 30_000: false} {
		if got := IsFresh(code, key, shown+age); got != want {
			t.Errorf("after %d ms: %t", age, got)
		}
	}
}

func TestChangedGateCodeIsRefused(t *testing.T) {
	for i := range code {
		for _, changed := range []string{code[:i], code[:i] + string(code[i]^1) + code[i+1:]} {
			if IsFresh(changed, []byte("key"), shown) {
				t.Errorf("%q is fresh", changed)
			}
		}
	}
}
