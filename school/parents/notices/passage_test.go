package notices

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/store"
)

// newFollowedSchool returns a school that offers the passages, and in which the guardians of some pupils have chosen
// them.
func newFollowedSchool(t *testing.T, pupils []uint64, sessions ...attendance.Hours) *school {
	s := newSchool(t, sessions...)
	s.configure(func(c *Settings) { c.Arrivals = true })

	for _, pupil := range pupils {
		link := attendance.Link{UserID: pupil, Change: attendance.LinkIssued, Secret: strings.Repeat("a", 26)}
		s.Put(link)
		var put attendance.PutFact
		s.Must(s.State.View(func(tx *store.ReadTx) error {
			f, err := tx.Fact(attendance.GuardianFact, pupil)
			put = attendance.PutFact(f)
			return err
		}))

		choice := attendance.Choice{Arrivals: true}
		put.Content = attendance.Guardian{UserID: pupil, Phone: phoneOf(pupil), Choice: choice}
		result, err := s.Cluster.Submit(s.T.Context(), attendance.Command{
			Principal: attendance.Principal{Kind: attendance.GuardianPrincipal, ID: pupil}, Node: "n1", Body: put,
			Sender: attendance.Sender{SignIn: link.SignIn(phoneOf(pupil)), Secret: 1},
		})
		s.Must(err)
		s.Must(access.Refusal(result.Outcome))
	}
	return s
}

// wantPassages checks the passages that the gateway has taken, in a short form such as "p1 in 06:50".
func (s *school) wantPassages(want ...string) {
	s.T.Helper()
	for i, m := range s.taken {
		if words := strings.Fields(m.Text); slices.Contains(words, "checked") {
			clock := strings.TrimSuffix(words[len(words)-3], ".")
			s.taken[i].Text = fmt.Sprint(words[0], " ", words[3], " ", clock)
		}
	}
	s.wantTaken(want...)
}

func TestPassagesAreTrue(t *testing.T) {
	two := []attendance.Hours{attendance.NewHours(7*60, 12*60), attendance.NewHours(13*60, 17*60)}
	const returns, sessions = "in 06:50, out 09:00, in 10:30, out 14:00", "in 06:50, out 12:00, in 12:50, out 17:00"
	for name, c := range map[string]struct {
		sessions   []attendance.Hours
		taps, want string
	}{
		"a usual day":     {nil, "in 06:50, out 14:00", "in 06:50, out 14:00"},
		"a return":        {nil, returns, returns},
		"each tap twice":  {nil, "in 06:50, in 06:58, out 14:00, out 14:20", "in 06:50, out 14:00"},
		"out on arriving": {nil, "out 06:50, out 07:30", ""},
		"out, then in":    {nil, "out 06:50, in 06:50", "in 06:50"},
		"in, then out":    {nil, "in 06:50, out 06:50, out 07:05", "in 06:50"},
		"late, then out":  {nil, "in 07:30, out 07:36", "in 07:30"},
		"a mended button": {nil, "in 06:50, out 10:00, in 10:00", "in 06:50"},
		"in on leaving":   {nil, "in 06:50, in 14:05", "in 06:50"},
		"back for a bag":  {nil, "in 06:50, out 14:00, in 14:20, out 14:40", "in 06:50, out 14:00"},
		"two sessions":    {two, sessions, sessions},
		"one long stay":   {two, "in 06:50, out 17:00", "in 06:50, out 17:00"},
		"in at noon":      {two, "in 06:50, in 12:05, out 17:00", "in 06:50, out 17:00"},
		"at night":        {nil, "in 06:50, out 21:10", "in 06:50"},
		"in and out all day": {
			nil, "in 06:50, out 08:00, in 08:30, out 09:00, in 09:30, out 10:00, in 10:30, out 11:00",
			"in 06:50, out 08:00, in 08:30, out 09:00, in 09:30, out 10:00",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFollowedSchool(t, []uint64{1}, c.sessions...)
			s.answer = func(m gateway.Message) error { // The classmates stay away.
				if !strings.Contains(m.Text, "checked") {
					return &gateway.Error{Class: gateway.ErrRefused, Fault: gateway.Other}
				}
				return nil
			}
			for tap := range strings.SplitSeq(c.taps, ", ") {
				button, clock, _ := strings.Cut(tap, " ")
				if at := s.at(clock); at > s.Now() {
					s.runFor(2 * time.Minute)
					s.jump(clock)
				}
				kind := map[string]attendance.Kind{"in": attendance.In, "out": attendance.Out}[button]
				s.Do(attendance.CheckIn{UserID: 1, Kind: kind})
				s.runFor(10 * time.Second)
			}
			s.runFor(2 * time.Minute)

			var want []string
			for passage := range strings.SplitSeq(c.want, ", ") {
				if passage != "" {
					want = append(want, "p1 "+passage)
				}
			}
			s.wantPassages(want...)
		})
	}
}

func TestPassageNeedsTheSchoolAndTheGuardian(t *testing.T) {
	s := newFollowedSchool(t, []uint64{1, 3})
	s.configure(func(*Settings) {})
	s.arrive(1, 2, 3)
	s.correct(3, attendance.Absent) // A friend had the card.
	s.runUntil("06:02")
	s.wantPassages()

	s.configure(func(c *Settings) { c.Arrivals = true })
	s.runUntil("06:04")
	s.wantPassages("p1 in 06:00")
	s.wantStates()
}

func TestLateArrivalGivesOneMessage(t *testing.T) {
	s := newFollowedSchool(t, []uint64{1, 2})
	s.configure(func(c *Settings) { c.Arrivals, c.Lateness = true, true })
	s.arrive(allBut(1, 2)...)
	s.jump("07:40")
	s.arrive(1)
	s.runUntil("07:42")
	s.jump("08:00")
	s.runUntil("08:02")
	s.configure(func(c *Settings) { c.Arrivals = true })
	s.arrive(2)
	s.runUntil("08:05")
	s.wantPassages("p1 late", "p2 absent", "p2 is recorded as late, and arrived at 08:02")
}

func TestPassagesDelayNoAbsenceAndNoRetraction(t *testing.T) {
	lenient := attendance.NewHours(7*60, 14*60)
	lenient.Tolerance = 59
	attemptsOf := func(followed []uint64) (urgent []time.Time) {
		s := newFollowedSchool(t, followed, lenient)
		s.configure(func(c *Settings) { c.Arrivals, c.Pause = true, time.Minute })
		s.answer = func(m gateway.Message) error {
			if !strings.Contains(m.Text, "checked") {
				urgent = append(urgent, s.Clock.Now().Truncate(2*tick))
			}
			return nil
		}
		s.jump("07:59")
		s.arrive(allBut(1)...)
		s.runUntil("08:01")
		for busy := len(s.taken); len(s.taken) == busy && followed != nil; { // The longest pause begins.
			s.runFor(time.Second)
		}

		changed := s.Clock.Now()
		s.note(1, attendance.Sick, attendance.Approved)
		s.runFor(undoTime + 2*tick)
		if len(urgent) != 2 {
			t.Fatalf("by %s after the change, the urgent attempts are %v", s.Clock.Now().Sub(changed), urgent)
		}
		return urgent
	}

	if alone, busy := attemptsOf(nil), attemptsOf(allBut()); !busy[0].Equal(alone[0]) {
		t.Errorf("the absence leaves at %s, and without passages at %s", busy[0], alone[0])
	}
}

func TestPassageIsDroppedAfterHalfAnHour(t *testing.T) {
	s := newFollowedSchool(t, []uint64{1, 2})
	s.answer = func(gateway.Message) error {
		return &gateway.Error{Class: gateway.ErrUnavailable, Fault: gateway.Unreachable}
	}
	s.arrive(1)
	s.runUntil("06:02")
	s.arrive(2)
	s.runUntil("06:03")
	s.jump("06:30")
	s.answer = nil
	s.runUntil("06:33")
	s.wantPassages("p2 in 06:02")

	stuck, err := s.nodes[0].sender.Failures(t.Context())
	s.Must(err)
	if report := s.nodes[0].sender.Report(); len(stuck) > 0 || len(report.Counts) > 0 {
		t.Errorf("the queue has %v, and the report %v", stuck, report)
	}
}

func TestPassageIsNeverRepeated(t *testing.T) {
	for name, fail := range map[string]func(*school) error{
		"lost response": func(*school) error {
			return &gateway.Error{Class: gateway.ErrUnknown, Fault: gateway.NoAnswer}
		},
		"dead leader": func(s *school) error {
			s.nodes[0].isDown = true
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFollowedSchool(t, []uint64{1, 2})
			s.answer = func(gateway.Message) error {
				s.answer = nil
				s.elect(1)
				return fail(s)
			}
			s.arrive(1, 2)
			s.runUntil("06:05")
			s.wantPassages("p1 in 06:00", "p2 in 06:00")
		})
	}
}

func TestPassageProvesNothingAboutTheQueues(t *testing.T) {
	s := newFollowedSchool(t, []uint64{2})
	s.nodes[1].isDown, s.reasons = true, incomplete.NodeAway
	s.jump("07:59")
	s.arrive(allBut(1)...)
	s.jump("08:01")
	s.runUntil("08:04")
	s.wantPassages("p2 in 07:59")
}

func TestTextCountsOnlyKnownAbsences(t *testing.T) {
	s := newSchool(t) // The ten days before Monday are not taken.
	s.configure(func(c *Settings) { c.Texts.Absent = "{name}: {absences}" })
	s.morning(1)
	s.runUntil("08:01")
	s.jump("30:50")
	s.arrive(allBut(1)...)
	s.jump("32:00")
	s.runUntil("32:01")
	s.wantTaken("p1: 1", "p1: 2")

	own := Settings{Texts: Texts{Absent: "{absences}"}}
	half := own.Message(gateway.Absence, Case{Zone: s.zone, Absences: 5}).Text
	if half != "2,5" {
		t.Errorf("five halves are %q", half)
	}
}
