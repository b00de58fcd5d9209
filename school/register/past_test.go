package register

import (
	"fmt"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/longtest"
)

// checkPast reads some of the pupils in some period, and fails unless the result is that of a new computation.
func (x *indexes) checkPast(s *access.Scope) {
	days := attendance.DayRange{
		Since: x.Today() - pick[attendance.Day](x.school, 20, 20, 20, 12, 30, 3),
		Until: x.Today() + pick[attendance.Day](x.school, 1, 1, 1, -2),
	}
	users := pick(x.school, []uint64{2, 3, 4, 5, 6, 7, 8, 9}, []uint64{2, 3, 4}, []uint64{x.pupil()})
	got, err := x.past.Read(unchecked.Tx(s), users, days, s.Now())
	x.Must(err)
	want, err := unchecked.Tx(s).Turnouts(days, s.Now()).Codes(users)
	x.Must(err)

	for i, fresh := range want {
		x.equal(fmt.Sprint("letters of ", fresh.User.ID, " from ", days.Since), got[i].Codes, fresh.Codes)
		x.equal("user", got[i].User, fresh.User)
		for class := uint64(1); class <= classes; class++ {
			x.equal("days in a class", got[i].Groups[class].Within(days), fresh.Facts.Groups[class].Within(days))
		}

		var t attendance.Totals
		t.Add(fresh.Codes...)
		x.seen["unknown letter"] += int(t[attendance.Unknown])
	}
}

// lateEvent returns a command about the last two weeks. It may move a fact to other days.
func (x *indexes) lateEvent() attendance.Body {
	ago := time.Duration(x.IntN(14*24*60)) * time.Minute
	x.Clock.Advance(-ago)
	put, then := attendance.PutFact{Content: x.fact()}, x.Now()
	x.Clock.Advance(ago)

	var old []attendance.Fact
	var open []uint64
	x.Must(x.State.View(func(tx *store.ReadTx) (err error) {
		open = tx.Open(0, store.MaxPage)
		old, err = tx.FactsAbout(put.Subject(), attendance.Always())
		return err
	}))
	move, removal := put, attendance.DeleteFact{}
	for _, f := range old {
		if f.Kind() == put.Kind() && x.IntN(2) == 0 {
			move.ID, move.Seq = f.ID, f.Seq
			removal = attendance.DeleteFact{Kind: f.Kind(), ID: f.ID, Seq: f.Seq}
		}
	}

	kind := pick(x.school, attendance.In, attendance.In, attendance.Out)
	queued := attendance.CheckIn{UserID: x.pupil(), Kind: kind, Age: x.Now() - then, Recorded: true}
	claim := attendance.CheckIn{UserID: x.pupil(), Kind: kind, Offline: true, ClientTime: then, Age: x.Now() - then}
	review := attendance.Resolve{Seq: 1, Accept: x.IntN(3) > 0}
	if len(open) > 0 {
		review.Seq = pick(x.school, open...)
	}
	update := attendance.PutUser{
		UserID: x.pupil(), Name: x.name(), Role: pick(x.school, 0, 0, attendance.Student, attendance.Teacher),
	}
	return pick[attendance.Body](x.school, put, move, move, removal, queued, queued, claim, review, review, update)
}

func TestCachedAttendanceCodesEqualFreshOnes(t *testing.T) {
	t.Parallel()
	schools := uint64(6)
	if longtest.Enabled(t) {
		schools = 40
	}
	for seed := range schools {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			x := newIndexes(t, seed)
			x.Do(attendance.PutGroup{GroupID: 1, AddMembers: []uint64{2, 3, 4, 5, 6, 7}})
			for range 400 {
				x.Clock.Advance(time.Duration(x.IntN(240)) * time.Minute)
				if x.IntN(4) == 0 { // Attendance codes also change without an event, at a cut-off.
					x.view(x.checkPast)
				}
				x.Try(pick(x.school, x.event(), x.lateEvent(), x.lateEvent()))
				x.view(x.checkPast)
			}
			if x.seen["unknown letter"] == 0 {
				t.Error("no letter was unknown")
			}
		})
	}
}
