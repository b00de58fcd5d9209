package acts

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/schooltest"
)

func TestCheckOutIsNamedInEachSentence(t *testing.T) {
	s := newSchool(t)
	s.At(schooltest.Monday, "07:00")
	s.DoAs(person(ani), attendance.CheckIn{UserID: ani, Kind: attendance.In})
	s.At(schooltest.Monday, "13:00")
	out := attendance.CheckIn{UserID: ani, Kind: attendance.Out}
	s.DoAs(person(ani), out, out)
	s.DoAs(person(agus), attendance.CheckIn{UserID: budi, Kind: attendance.Out})

	s.want(Query{Kind: All},
		"Ani, X-1, checked in | Arrival 07:00",
		"Ani, X-1, checked out | Departure 13:00",
		"Ani, X-1, checked out twice | Departure 13:00",
		"Agus recorded a check-out for Budi, X-1 | Departure 13:00")
}

func TestOnlyAListedCheckInNeedsAReview(t *testing.T) {
	s := newSchool(t)
	hours := []attendance.Hours{attendance.NewHours(7*60, 13*60)}
	s.AddSchedule(x1, attendance.Week{hours, hours, hours, hours, hours, hours, hours})
	s.At(schooltest.Monday, "06:50")
	s.CheckIn(attendance.In, ani)
	s.begin = s.Meta().Seq

	// Both phones were offline at 06:55. Ani is present anyway, but Budi's attendance depends on the decision.
	s.At(schooltest.Monday, "06:55")
	claimed := s.Now()
	s.At(schooltest.Monday, "10:00")
	offline := attendance.CheckIn{UserID: ani, Kind: attendance.In, Offline: true, ClientTime: claimed}
	s.DoAs(person(ani), offline)
	offline.UserID = budi
	open := s.DoAs(person(budi), offline)
	const repeat = "Ani, X-1, sent a check-in | Arrival 06:55 | Made offline | It needs no review"
	s.want(Query{Kind: CheckIns}, repeat,
		"Budi, X-1, sent a check-in that needs a review | Arrival 06:55 | Its time counts once it is accepted.")

	s.do(ratna, attendance.Resolve{Seq: open.Seq, Accept: true})
	s.want(Query{Kind: CheckIns}, repeat,
		"Budi, X-1, sent a check-in | Arrival 06:55 | Made offline | It has since been decided")
}
