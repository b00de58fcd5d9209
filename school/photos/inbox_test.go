package photos

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/clock"
)

// holding begins a user's upload of size bytes, of which held have arrived. An interruption releases them.
func holding(t *testing.T, in *inbox, user uint64, size, held int64) (a *arrival) {
	t.Helper()
	a, err := in.begin(sender{principal: attendance.Principal{ID: user}}, size, func() { go in.release(a) })
	if err != nil {
		t.Fatal(err)
	}
	if held == 0 {
		return a
	}
	if err := in.take(t.Context(), a, held); err != nil {
		t.Fatal(err)
	}
	return a
}

func TestLargestSlowUploadMakesRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		in, start := newInbox(clock.System{}, 12), time.Now()
		large, small := holding(t, in, 1, 8, 7), holding(t, in, 2, 5, 4)
		holding(t, in, 3, 2, 2)

		if waited := time.Since(start); waited != slowAfter {
			t.Errorf("the third upload has waited for %s", waited)
		}
		if err := in.finish(large); !errors.Is(err, errBusy) {
			t.Errorf("the largest upload continues: %v", err)
		}
		if err := errors.Join(in.take(t.Context(), small, 1), in.finish(small)); err != nil {
			t.Errorf("the smaller upload has ended, too: %v", err)
		}
	})
}

func TestCompleteFileKeepsItsMemoryAndItsPlace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		in, start := newInbox(clock.System{}, 12), time.Now()
		first := holding(t, in, 1, 8, 8)
		if err := in.finish(first); err != nil {
			t.Fatal(err)
		}

		if _, err := in.begin(first.from, 1, nil); !errors.Is(err, errBusy) {
			t.Errorf("a retry beside a complete file: %v", err)
		}
		err := in.take(t.Context(), holding(t, in, 2, 8, 0), 1)
		if waited := time.Since(start); !errors.Is(err, errBusy) || waited != maxWait {
			t.Errorf("%v after %s", err, waited)
		}
	})
}

// Each file alone fits, but all of them would fill the memory long before one is complete.
func TestSimultaneousLargeFilesAllArrive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const files, size = 6, 8
		in, results := newInbox(clock.System{}, 12), make(chan error)
		for user := range uint64(files) {
			a := holding(t, in, user, size, 0)
			go func() {
				defer in.release(a)
				var err error
				for range size {
					err = errors.Join(err, in.take(t.Context(), a, 1))
					time.Sleep(300 * time.Millisecond)
				}
				results <- errors.Join(err, in.finish(a))
			}()
		}
		for range files {
			if err := <-results; err != nil {
				t.Error(err)
			}
		}
	})
}
