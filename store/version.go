package store

import (
	"sync/atomic"

	"github.com/hadir-school/hadir/attendance"
)

// version is the in-memory part of the state as of one commit: decoded copies of frequently read rows, and the index
// rows that are not yet in the file. A transaction must use the version that matches its view of the file.
type version struct {
	id         int // id of the bbolt transaction that wrote it
	meta       Meta
	params     attendance.Params
	retention  *Retention         // progress of deletions
	principals *Principals        // nil after a change, until the commit
	places     []attendance.Place // the school's areas; never changed, only replaced
	mem        *memtable          // the index rows that are not yet in the file
}

// Principals identifies a version of the data that authenticates requests: users, device tokens, secrets, ended
// sign-ins, the global sign-in epoch and the settings of remote access. The store returns the same pointer until any of
// that data changes.
type Principals struct {
	NextUser    uint64 // all user ids are lower
	SignInEpoch uint64
}

// versions contains the versions of the last two write transactions, the newer one first. A version is published just
// before its database commit, so a reader that begins around that time may see either state of the file. It picks the
// matching version by its transaction id.
type versions struct{ last atomic.Pointer[[2]version] }

// publish adds the version of a transaction that is about to commit.
func (v *versions) publish(next version) {
	last := [2]version{next}
	if old := v.last.Load(); old != nil {
		last[1] = old[0]
		if old[0].id == next.id { // The previous commit failed, so its id is reused.
			last[1] = old[1]
		}
	}
	v.last.Store(&last)
}

// at returns the version for the transaction id. ok is false if two newer versions have been published since.
func (v *versions) at(id int) (found version, ok bool) {
	for _, version := range v.last.Load() {
		if version.id == id {
			return version, true
		}
	}
	return version{}, false
}
