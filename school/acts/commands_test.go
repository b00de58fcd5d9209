package acts

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

// anyCommand returns a command that may store several events. n makes it differ from the others.
func (s *school) anyCommand(r *rand.Rand, n int) attendance.Body {
	day, user := schooltest.Monday+attendance.Day(n), uint64(ani+r.IntN(3))
	var marks attendance.ObservationChanges
	for _, id := range []uint64{ani, budi, citra}[:r.IntN(4)] {
		o := attendance.Observation{UserID: id, Day: day, Session: 1, Saw: attendance.Absent, At: s.Now(), GroupID: x1}
		marks.Added = append(marks.Added, o)
	}
	trip := note(0, attendance.OnDuty, attendance.Approved)
	all := []attendance.Body{
		attendance.PutRoll{
			Seq: 1 << 40, Call: attendance.RollCall{GroupID: x1, Day: day, Session: 1, IsObserved: true},
			Codes: []attendance.RollCode{{UserID: user, Note: attendance.Sick}}, Reason: "roll", Observations: marks,
		},
		put(attendance.Lesson{
			Slot:  attendance.Slot{GroupID: x1, TeacherID: agus, Day: day, From: 480, Until: 520},
			Title: "IPA", State: attendance.LessonHeld, Missing: []uint64{user}, Observations: marks,
		}),
		attendance.PutBatch{Note: trip, Users: []uint64{ani, budi, citra}[:1+r.IntN(3)]},
		put(note(user, attendance.Sick, attendance.Approved)),
		attendance.PutUser{UserID: user, Name: fmt.Sprint("Pupil ", n)},
	}
	return all[r.IntN(len(all))]
}

// anyHistory decides random commands, often several in one Raft entry and at the same time, and undoes some. It
// returns the seqs of their decisions, as the state machine has reported them.
func (s *school) anyHistory(r *rand.Rand) (decisions []uint64) {
	for n := 0; n < 40; {
		var entry []attendance.Body
		for range 1 + r.IntN(4) {
			entry = append(entry, s.anyCommand(r, n))
			n++
		}
		first := s.Meta().Seq + 1
		last := s.DoAs(person(ratna), entry...).Seq
		if _, isUser := entry[len(entry)-1].(attendance.PutUser); !isUser && r.IntN(2) == 0 {
			s.Try(attendance.Undo{Seq: last, OneSave: r.IntN(2) == 0}) // The undo of a lesson is refused.
		}

		s.view(func(tx *store.ReadTx) {
			for seq := first; seq <= tx.Meta().Seq; seq++ {
				e, err := tx.Event(seq)
				s.Must(err)
				if e.Key != "" { // Each of these commands has a key.
					decisions = append(decisions, seq)
				}
			}
		})
	}
	return decisions
}

func (s *school) view(f func(*store.ReadTx)) {
	_, err := s.School.Read(s.T.Context(), cluster.Read{}, func(tx *store.ReadTx) error {
		f(tx)
		return nil
	})
	s.Must(err)
}

func TestLogUndoAndLateFormsGroupEventsAlike(t *testing.T) {
	for seed := range uint64(10) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := newSchool(t)
			decisions := s.anyHistory(rand.New(rand.NewPCG(seed, 9)))
			s.view(func(tx *store.ReadTx) {
				inLog := make(map[uint64]uint64)
				for a, err := range actsUpTo(tx, tx.Meta().Seq) {
					s.Must(err)
					for _, c := range a.commands {
						inLog[c.Seq] = c.Seq
						for _, part := range c.parts {
							inLog[part.Seq] = c.Seq
						}
					}
				}
				for seq := s.begin + 1; seq <= tx.Meta().Seq; seq++ {
					i, _ := slices.BinarySearch(decisions, seq)
					if inLog[seq] != decisions[i] {
						t.Errorf("the log puts event %d with %d, want %d", seq, inLog[seq], decisions[i])
					}
					s.wantDecision(tx, seq, decisions[i])
				}
			})
		})
	}
}

// wantDecision checks that late forms, batches and undo find the same decision for the event seq.
func (s *school) wantDecision(tx *store.ReadTx, seq, want uint64) {
	s.T.Helper()
	decision, err := tx.DecisionOf(seq)
	s.Must(err)
	events, err := tx.EventsOf(want)
	s.Must(err)
	isListed := slices.ContainsFunc(events, func(e attendance.Event) bool { return e.Seq == seq })
	isOtherKeyed := func(e attendance.Event) bool { return e.Key != "" && e.Seq != want }
	if decision.Seq != want || !isListed || slices.ContainsFunc(events, isOtherKeyed) {
		s.T.Errorf("event %d has the decision %d, want %d, whose events are %+v", seq, decision.Seq, want, events)
	}

	act, err := tx.FindAct(seq, true)
	isAct := decision.Type != attendance.ActUndone && contentOf(decision) != nil &&
		contentOf(decision).Kind() != attendance.LessonFact
	if errors.Is(err, store.ErrNotFound) && !isAct {
		return
	}
	if err != nil || act.ID != want {
		s.T.Errorf("event %d is undone with %d, %v, want %d", seq, act.ID, err, want)
	}
}
