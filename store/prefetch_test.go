package store

import (
	"errors"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestPrefetchChangesNoTimes(t *testing.T) {
	const users, days = 20, 12
	s, first := newState(t), attendance.UTCDay(testClock)
	add := func(tx *Tx, kind attendance.Kind, offset attendance.Millis) (err error) {
		for n := range uint64(users * days) {
			if n%7 != 0 {
				at := testClock + attendance.Millis(n/users)*attendance.DayMillis + offset
				_, errAccept := accept(tx, 1+n%users, kind, at, "n1")
				err = errors.Join(err, errAccept)
			}
		}
		return err
	}

	// The first times are on disk, and the others in memory.
	s.opts.Collect = 1
	update(t, s, func(tx *Tx) error { return add(tx, attendance.Out, 1_000) })
	s.opts.Collect = 1_000_000
	update(t, s, func(tx *Tx) error { return errors.Join(add(tx, attendance.In, 0), add(tx, attendance.In, 2_000)) })

	view(t, s, func(tx *ReadTx) {
		if onDisk, _ := tx.tx.Bucket(bucketTimes).Cursor().First(); onDisk == nil || tx.mem.active.Len() == 0 {
			t.Fatal("the times are in one place")
		}
		plain := Register{tx: tx, period: (first + 5).Only()}
		fast := plain
		fast.Prefetch([]uint64{2, 3, 5, 11, 17, 18, users + 1})
		for _, last := range []attendance.Day{first + 3, first + 9, first + days} {
			for user := uint64(1); user <= users; user++ {
				got, want := fast.userDays(user, first+2, last), plain.userDays(user, first+2, last)
				if len(want) == 0 || !slices.Equal(got, want) {
					t.Errorf("user %d until %s has %v, want %v", user, last, got, want)
				}
			}
		}
	})
}

func TestHasOverlayFindsChangedRecordsInAnyOrder(t *testing.T) {
	s, changed := newState(t), []uint64{3, 4, 8}
	for _, seq := range changed {
		update(t, s, func(tx *Tx) error { return tx.LowerFirstSeen(seq, testClock, testClock) })
	}
	view(t, s, func(tx *ReadTx) {
		g := Register{tx: tx}
		for n := range uint64(100) {
			for _, seq := range []uint64{1 + n/10, 1 + n%10} {
				if got := g.hasOverlay(seq); got != slices.Contains(changed, seq) {
					t.Errorf("record %d in pair %d: got %t", seq, n, got)
				}
			}
		}
	})
}
