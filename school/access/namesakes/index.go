// Package namesakes finds pupils who share a name, and chooses labels that distinguish them.
package namesakes

import (
	"hash/crc32"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/store"
)

// maxLag is the number of new events above which rebuilding the index is cheaper than applying them.
const maxLag = 2000

// Index finds pupils by name, so that a row of a list costs no read unless its name occurs twice. The zero value is
// ready for use, and its methods may be called concurrently.
type Index struct {
	mu     sync.Mutex
	events store.EventFollower // keeps the index up to date, by calling apply or rebuild
	byName map[uint32][]uint64 // by checksum, so that no erased name stays in memory; entries are only appended
}

func checksum(name string) uint32 { return crc32.ChecksumIEEE([]byte(names.Key(name))) }

// candidates returns the pupils who may have a name. Some of them may have been renamed or erased.
func (x *Index) candidates(tx *store.ReadTx, name string) ([]uint64, error) {
	sum := checksum(name)
	x.mu.Lock()
	defer x.mu.Unlock()
	if err := x.events.Follow(tx, store.Indexer{Rebuild: x.rebuild, Apply: x.apply, MaxLag: maxLag}); err != nil {
		return nil, err
	}
	return x.byName[sum], nil
}

func (x *Index) rebuild(tx *store.ReadTx) (seq uint64, _ error) {
	x.byName = make(map[uint32][]uint64)
	for u, err := range tx.UsersWithRemoved() { // Where a removed pupil still appears, she gets the label.
		if err != nil {
			return 0, err
		}
		x.add(u)
	}
	return tx.Meta().Seq, nil
}

func (x *Index) apply(_ *store.ReadTx, e attendance.Event) error {
	if change, ok := e.Detail.(attendance.UserChange); ok {
		x.add(change.User)
	}
	return nil
}

func (x *Index) add(u attendance.User) {
	if sum := checksum(u.Name); isPupil(u) && !slices.Contains(x.byName[sum], u.ID) {
		x.byName[sum] = append(x.byName[sum], u.ID)
	}
}

func isPupil(u attendance.User) bool { return u.Role == attendance.Student && !u.Erased }
