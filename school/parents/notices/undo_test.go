package notices

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
)

// office is the sender of the entries that are undone. It is a user other than the pupils concerned.
var office = attendance.Principal{Kind: attendance.UserPrincipal, ID: 20}

func (s *school) undo(seq uint64) {
	s.T.Helper()
	s.DoAs(office, attendance.Undo{Seq: seq})
}

func TestUndoneRollCallRetractsItsMessage(t *testing.T) {
	// The session closes at 18:00, and messages rest from 21:00 to 06:00.
	for undone, told := range map[string]string{"08:30": "08:32", "19:00": "19:02", "22:00": "30:02"} {
		s := newSchool(t)
		s.jump("08:05")
		s.miss(1)
		call := s.Meta().Seq
		s.runFor(2 * time.Minute)
		s.wantTaken("p1 absent")

		s.jump(undone)
		s.undo(call)
		s.runFor(10 * time.Second)
		s.jump(told)
		s.runFor(time.Minute)
		s.wantTaken("p1 may have been at school, which we have yet to confirm")
	}
}

func TestRollCallThatIsUndoneAtOnceSendsNothing(t *testing.T) {
	s := newSchool(t)
	s.jump("08:05")
	s.miss(1)
	call := s.Meta().Seq
	s.runFor(10 * time.Second)
	s.undo(call)
	s.runFor(5 * time.Minute)
	s.wantTaken()
}

func TestUndoneArrivalIsRetracted(t *testing.T) {
	s := newFollowedSchool(t, []uint64{1})
	s.jump("06:40")
	entry := s.DoAs(office, attendance.CheckIn{UserID: 1, Kind: attendance.In})
	s.runUntil("06:45")
	s.undo(entry.Seq)
	s.runUntil("06:50")
	s.arrive(1)
	s.runUntil("06:55")
	s.wantPassages("p1 in 06:40", "p1 is not recorded as present yet, and may still come", "p1 in 06:50")
}

func TestArrivalThatAnAbsenceHasCorrectedIsNotRetractedAgain(t *testing.T) {
	s := newFollowedSchool(t, []uint64{1})
	s.jump("06:40")
	entry := s.DoAs(office, attendance.CheckIn{UserID: 1, Kind: attendance.In})
	s.arrive(allBut(1)...)
	s.runUntil("06:45")
	s.jump("08:05")
	s.undo(entry.Seq)
	s.miss(1)
	s.runUntil("08:15")
	s.note(1, attendance.Sick, attendance.Approved)
	s.runUntil("08:25")
	s.wantPassages("p1 in 06:40", "p1 absent", "p1 is recorded as sick")
}

func TestUndoneCheckOutIsRetracted(t *testing.T) {
	s := newFollowedSchool(t, []uint64{1})
	s.jump("06:50")
	s.arrive(allBut()...)
	s.runUntil("06:55")
	s.jump("10:00")
	entry := s.DoAs(office, attendance.CheckIn{UserID: 1, Kind: attendance.Out})
	s.runUntil("10:05")
	s.undo(entry.Seq)
	s.runUntil("10:10")
	s.jump("14:00")
	s.checkOut(1)
	s.runUntil("14:05")
	s.wantPassages("p1 in 06:50", "p1 out 10:00", "p1 is recorded as present, and arrived at 06:50", "p1 out 14:00")
}

// The gate refuses the card of a pupil who has left, so her missing check-in proves nothing.
func TestUndoneDepartureReportsNoAbsence(t *testing.T) {
	for _, undone := range []string{"07:30", "08:10"} {
		s := newSchool(t)
		result, err := s.Cluster.Submit(t.Context(), attendance.Command{
			Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "n1", Key: "leave",
			Act: attendance.NameAct(attendance.DepartureAct, "leave"), Body: attendance.DeactivateUser{UserID: 1},
		})
		s.Must(err)
		s.Must(access.Refusal(result.Outcome))
		s.jump("06:50")
		s.arrive(allBut(1)...)

		s.jump(undone)
		s.runFor(time.Minute)
		s.undo(result.Outcome.Seq)
		s.runUntil("08:20")
		s.wantTaken()
	}
}

func TestPresenceAfterARetractedArrivalIsReportedOnce(t *testing.T) {
	const notYet, present = "p1 is not recorded as present yet, and may still come", "p1 is recorded as present"
	for _, isMarkedFirst := range []bool{false, true} {
		s := newFollowedSchool(t, []uint64{1})
		s.jump("06:40")
		entry := s.DoAs(office, attendance.CheckIn{UserID: 1, Kind: attendance.In})
		s.runUntil("06:45")
		s.undo(entry.Seq)
		want := []string{"p1 in 06:40", present}
		if !isMarkedFirst {
			s.runUntil("06:50")
			want = []string{"p1 in 06:40", notYet, present}
		}
		s.correct(1, attendance.Present)
		s.runUntil("07:00")
		s.wantPassages(want...)
	}
}
