package store

import (
	"sync/atomic"

	"github.com/hadir-school/hadir/attendance"
)

// version is what a transaction has in memory: scalars that it need not decode, and the rows that are
// not in the file yet.
type version struct {
	id         int // of the transaction that wrote it
	meta       Meta
	params     attendance.Params
	retention  *Retention
	principals *Principals        // nil after a change, until the commit
	places     []attendance.Place // never changed, only replaced
	mem        *memtable
}

// Principals identifies a version of the data that authenticates requests: users, device tokens, secrets, ended
// sessions and the global session epoch. The store returns the same pointer until any of that data changes.
type Principals struct {
	NextUser     uint64 // all user ids are lower
	SessionEpoch uint64
}

// versions has the versions of the last two write transactions, the newer one first. A commit takes
// effect between the moments before and after it, so a reader looks for the one that belongs to its
// own transaction.
type versions struct{ last atomic.Pointer[[2]version] }

// publish must be called before the commit.
func (v *versions) publish(next version) {
	last := [2]version{next}
	if old := v.last.Load(); old != nil {
		last[1] = old[0]
		if old[0].id == next.id { // the commit has failed
			last[1] = old[1]
		}
	}
	v.last.Store(&last)
}

// at returns the version of the state that a read transaction sees. ok is false if there were two
// commits since it began.
func (v *versions) at(id int) (found version, ok bool) {
	for _, version := range v.last.Load() {
		if version.id == id {
			return version, true
		}
	}
	return version{}, false
}
