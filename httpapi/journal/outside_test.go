package journal

import (
	"log/slog"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

func TestFloodFromOutsideFillsLessThanHalfOfTheJournal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const hours, perHour = 3, 600
		to := &heldStore{}
		j := New(to, clock.System{}, slog.New(slog.DiscardHandler))
		for i := range hours * perHour {
			visitor := netip.AddrFrom4([4]byte{198, 18, byte(i >> 8), byte(i)})
			j.NoteOutside(visitor, store.JournalRow{Why: "school_only"})
			if err := clock.Sleep(t.Context(), j.clock, time.Hour/perHour, nil); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
		}
		if err := j.Close(); err != nil {
			t.Fatal(err)
		}

		if n := len(to.rows); n != hours*(maxOutside+1) || n/hours*24*maxDays > maxRows/2 {
			t.Errorf("%d rows in %d hours", n, hours)
		}
		if sum(to.rows) != hours*perHour {
			t.Errorf("the rows describe %d requests", sum(to.rows))
		}
	})
}
