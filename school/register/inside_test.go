package register

import (
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
)

func TestGraduateIsReadForTheEvacuationOnlyAfterASign(t *testing.T) {
	x := newIndexes(t, 0)
	const (
		silent = iota + 2
		reviewed
		corrected
		queued
		lately
	)
	for _, id := range []uint64{silent, reviewed, corrected, queued} {
		x.Do(attendance.DeactivateUser{UserID: id})
	}
	x.Clock.Advance(30 * 24 * time.Hour)
	x.Do(attendance.DeactivateUser{UserID: lately})
	x.Do(attendance.CheckIn{UserID: reviewed, Kind: attendance.In, Recorded: true})
	x.Do(attendance.Resolve{Seq: x.Meta().Seq, Accept: true})
	x.Do(attendance.PutFact{Content: attendance.Correction{
		UserID: corrected, Day: x.Today(), Session: 1, Code: attendance.Present, Reason: "r",
	}})

	x.view(func(s *access.Scope) {
		onRoll := []Roll{{Members: []Member{{ID: 1}, {ID: 7}, {ID: 8}, {ID: teacher}}}}
		got, err := OnNoRoll(s, onRoll, x.Today(), map[uint64]attendance.Sighting{queued: {}})
		if want := []uint64{reviewed, corrected, queued, lately, 9}; err != nil || !slices.Equal(got, want) {
			t.Errorf("got %v, want %v: %v", got, want, err)
		}
	})
}
