package store

import (
	"math/bits"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestEveryKindOfFactCanBeFiled(t *testing.T) {
	var used uint64
	for _, k := range attendance.FactKinds() {
		if _, err := filedUnder(k.Empty()); err != nil {
			t.Error(err)
		}
		bit, has := factBits[k]
		if has && (bits.OnesCount64(bit) != 1 || bit < 1<<48 || used&bit != 0) {
			t.Errorf("a %s needs one high bit of its own, not %#x", k, bit)
		}
		used |= bit
	}
}
