package store

import (
	"sync"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// Each reader must see the rows in memory that belong to its transaction, while a writer moves them
// to the file.
func TestReadersSeeTheRowsOfTheirTransaction(t *testing.T) {
	s := newState(t)
	const user, records = 7, 400
	done := make(chan struct{})
	var readers sync.WaitGroup
	for range 3 {
		readers.Go(func() {
			for {
				view(t, s, func(tx *ReadTx) {
					found := uint64(0)
					tx.times(timeRow{day: -maxDay}, func(timeRow) bool { found++; return true })
					if want := tx.Meta().Records; found != want {
						t.Errorf("found %d of %d records", found, want)
					}
				})
				select {
				case <-done:
					return
				default:
				}
			}
		})
	}
	for i := range records {
		update(t, s, func(tx *Tx) error {
			_, err := accept(tx, user, attendance.In, testClock+attendance.Millis(i)*attendance.DefaultParams().Window, "n1")
			return err
		})
	}
	close(done)
	readers.Wait()
}
