package presence_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/longtest"
)

// sizeOfLaws returns the number of generated schools, and the days of each.
func sizeOfLaws(t *testing.T) (schools, days int) {
	if longtest.Enabled(t) {
		return 8, 5
	}
	return 2, 1
}

// TestNoEntryChangesTheAttendanceCodeOfAClassmate adds one entry after another to a generated day.
func TestNoEntryChangesTheAttendanceCodeOfAClassmate(t *testing.T) {
	t.Parallel()
	schools, days := sizeOfLaws(t)
	eachSchool(t, schools, func(t *testing.T, k kindOfSchool, random *rand.Rand) {
		s := newTerm(t, k)
		for range days {
			// Without roll calls and lessons, each absence depends on the gate, and so on the classmates' cards.
			w, isUnattended := newWorld(k, random), k.hasGate && random.IntN(2) == 0
			s.live(w, func(w *world, a act) {
				if a.saw == nil || !isUnattended {
					s.perform(w, a)
				}
			})
			for _, c := range s.classes {
				s.checkEntries(c, random)
			}
			s.nextDay()
		}
	})
}

func (s *term) checkEntries(c class, random *rand.Rand) {
	kinds := []string{"note", "observation", "correction"}
	if s.gate != nil {
		kinds = append(kinds, "late check-in", "discard")
	}

	for _, kind := range kinds {
		before := s.codes(c)
		pupil := oneOf(random, c.members...)
		switch kind {
		case "note":
			s.enterLeave(s.homeroom, pupil, leave{code: "sick"})
		case "observation":
			s.observe(c, pupil, oneOf(random, ticked, late, missing))
		case "correction":
			s.correct(pupil, "code", oneOf(random, "present", "absent"))
		case "late check-in":
			s.tap(pupil, "in", 8*60+1+minute(random.IntN(6*60)))
		case "discard":
			s.tap(pupil, "in", 14*60) // A discard needs a check-in. It takes her first one.
			s.correct(pupil, "in", "none")
		}

		after := s.codes(c)
		delete(before, pupil)
		delete(after, pupil)
		if !maps.Equal(before, after) {
			s.T.Errorf("%s: a %s of %d has changed the others from %v to %v", s.day, kind, pupil, before, after)
		}
	}
}

// observe enters a lesson of which one pupil is part.
func (s *term) observe(c class, pupil uint64, a answer) {
	e := entry{by: s.homeroom, isSure: true, answers: make(map[uint64]answer)}
	for _, id := range c.members {
		e.answers[id] = notPart
	}
	e.answers[pupil] = a
	s.saveLesson(c, lesson{subject: "Remedial", first: "4"}, e)
}

// TestSecondSavesAndDeletedLessonsLeaveNoTrace lives through each day in two schools. In one of them, each teacher
// first enters a wrong lesson and deletes it, and opens her saved form again to save it as it is.
func TestSecondSavesAndDeletedLessonsLeaveNoTrace(t *testing.T) {
	t.Parallel()
	schools, days := sizeOfLaws(t)
	eachSchool(t, schools, func(t *testing.T, k kindOfSchool, random *rand.Rand) {
		plain, clumsy := newTerm(t, k), newTerm(t, k)
		for range days {
			w := newWorld(k, random)
			plain.live(w, plain.perform)
			clumsy.live(w, func(w *world, a act) {
				if a.saw == nil {
					clumsy.perform(w, a)
					return
				}
				clumsy.enterAndDeleteLesson(a, random)
				clumsy.perform(w, a)
				a.saw, a.isCareful = nil, true
				clumsy.perform(w, a)
			})

			for class := range plain.classes {
				want := plain.outcomes(class)
				for seat, got := range clumsy.outcomes(class) {
					if got != want[seat] {
						clumsy.fail(w, class, seat, "%s, want %s", got, want[seat])
					}
				}
			}
			plain.nextDay()
			clumsy.nextDay()
		}
	})
}

// enterAndDeleteLesson enters a lesson with random answers in the class of an act.
func (s *term) enterAndDeleteLesson(a act, random *rand.Rand) {
	c := s.classes[a.class]
	e := entry{by: s.homeroom, isSure: true, answers: make(map[uint64]answer)}
	for _, id := range c.members {
		e.answers[id] = oneOf(random, ticked, late, missing)
	}

	wrong := slotsOfDay[a.slot].lesson
	wrong.subject = "Wrong class"
	s.saveLesson(c, wrong, e)
	s.deleteLesson(c, wrong.subject, e.by)
}

// outcomes returns the attendance code, the marks and the messages of each seat.
func (s *term) outcomes(class int) []string {
	all := s.results(class)
	for seat, id := range s.classes[class].members {
		all[seat] += fmt.Sprintf(" and the messages %q", s.messages(id))
	}
	return all
}

// results returns the attendance code and the marks of each seat.
func (s *term) results(class int) (all []string) {
	c := s.classes[class]
	codes, lessons := s.codes(c), s.lessons(c)
	for _, id := range c.members {
		var marks []string
		for _, slot := range slotsOfDay {
			marks = append(marks, lessons[slot.subject].marks[id])
		}
		all = append(all, fmt.Sprintf("%s with the marks %q", codes[id], marks))
	}
	return all
}

// TestOrderOfNoteAndObservationMakesNoDifference has pairs of pupils with one day. One has her note before the
// teacher saves a form, and the other gets it afterwards.
//
// This excludes a roll call that marks a pupil on leave present: that asks for confirmation, and is a correction.
func TestOrderOfNoteAndObservationMakesNoDifference(t *testing.T) {
	t.Parallel()
	notes := []string{"S", "I 07:00 10:00", "I 07:00 08:30", "I 08:45 10:15", "I 07:00 13:15", "D 12:00 14:15"}
	for _, form := range []string{"L2 a-l=H", "L2 a-l=T", "L2 a-l=A", "roll a-l=A"} {
		for _, cards := range []string{"", "06:50 in m-H; ", "06:50 in a-H; ", "06:50 in m-H; 08:20 in a-l; "} {
			t.Run(cards+form, func(t *testing.T) {
				t.Parallel()
				var before, after strings.Builder
				for i, note := range notes {
					fmt.Fprintf(&before, "06:00 leave %c %s; ", seats[2*i], note)
					fmt.Fprintf(&after, "08:55 leave %c %s; ", seats[2*i+1], note)
				}

				steps := fmt.Sprintf("%s%s08:49 %s m-H=H; %s15:00", &before, cards, form, &after)
				p := newPlay(t, of(len(seats)), steps)
				codes, marks := p.codes(p.class), p.lessons(p.class)["L2"].marks
				for i, note := range notes {
					first, second := p.members[2*i], p.members[2*i+1]
					if codes[first] != codes[second] || marks[first] != marks[second] {
						t.Errorf("leave %s: letter and mark are %s %s with the note first, and otherwise %s %s",
							note, codes[first], marks[first], codes[second], marks[second])
					}
				}
			})
		}
	}
}
