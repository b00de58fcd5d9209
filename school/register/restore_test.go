package register

import (
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

func TestLostIntervalEndsAtTheRestoreDespiteAWrongClock(t *testing.T) {
	const year = 365 * 24 * time.Hour
	for name, c := range map[string]struct {
		ahead, want         time.Duration
		isSetBack, isPruned bool
	}{
		"right clock":           {want: time.Hour},
		"pruned events":         {want: time.Hour, isPruned: true},
		"behind":                {ahead: -year, want: 2 * time.Hour},
		"ahead":                 {ahead: year, want: 2 * time.Hour},
		"ahead, then corrected": {ahead: year, want: 2 * time.Hour, isSetBack: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := schooltest.New(t)
			s.AddUser("Ani", attendance.Student)
			backup := s.Clock.Now()
			s.Clock.Set(backup.Add(time.Hour + c.ahead))
			s.Restore(s.Entries())
			if c.isSetBack {
				s.AddUser("Budi", attendance.Student)
			}

			s.Clock.Set(backup.Add(2 * time.Hour))
			if c.isSetBack {
				s.Do(attendance.SetClock{Clock: s.Now()})
			}
			s.AddUser("Citra", attendance.Student)
			s.Clock.Advance(24 * time.Hour)
			s.AddUser("Dewi", attendance.Student)

			want := attendance.Span{From: attendance.MillisOf(backup), Until: attendance.MillisOf(backup.Add(c.want))}
			s.Must(s.State.Update(func(tx *store.Tx) error {
				if c.isPruned {
					tx.SetMeta(func(m *store.Meta) { m.FirstSeq = m.Seq + 1 })
				}
				got, err := tx.LostIntervals()
				s.Must(err)
				if !slices.Equal(got, attendance.LostIntervals{want}) {
					t.Errorf("got %v, want %v", got, want)
				}
				return nil
			}))
		})
	}
}
