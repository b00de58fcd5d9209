package access

import (
	"crypto/sha256"
	"encoding/binary"
	"testing"

	"github.com/hadir-school/hadir/store"
)

func TestIdentitiesAreBounded(t *testing.T) {
	var known identities
	who := identity{principals: &store.Principals{}}
	for i := range uint64(3 * maxIdentities) {
		hash := sha256.Sum256(binary.BigEndian.AppendUint64(nil, i))
		known.add(hash, who)
		if _, ok := known.find(who.principals, hash); !ok {
			t.Fatalf("identity %d is not found", i)
		}
	}
	if n := len(known.byHash); n > maxIdentities {
		t.Errorf("%d identities", n)
	}
}
