package notices

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/longtest"
)

// itemsOf returns the status of each item that an index finds without reading any class list.
func (s *school) itemsOf(x *openIndex) map[PupilSession]Status {
	items := make(map[PupilSession]Status)
	s.withView(func(v *view) error {
		days, err := x.stale(v)
		s.Must(err)
		for _, d := range days {
			found, err := x.statusesOf(v, d, false, func(store.Notice) bool { return true })
			s.Must(err)
			for _, t := range found {
				items[t.PupilSession] = t.Status
			}
		}
		return nil
	})
	return items
}

// anyChange returns a command about today or yesterday in class 1. It may be refused.
func (s *school) anyChange(random *rand.Rand) attendance.Body {
	pupil, day := 1+random.Uint64N(6), s.Today()-attendance.Day(random.IntN(2))
	from := attendance.Minute(7+random.IntN(6)) * 60
	slot := attendance.Slot{GroupID: 1, TeacherID: 20, Day: day, From: from, Until: from + 45}
	dates := attendance.Dates{First: day, Last: day}
	lesson := attendance.Lesson{Slot: slot, Title: "IPA", State: attendance.LessonHeld, Present: []uint64{pupil}}
	seen := attendance.Observation{UserID: pupil, Day: day, Session: 1, Saw: attendance.Present, GroupID: 1}
	seen.At = min(s.Now(), s.zone.At(day, from))
	if random.IntN(2) == 0 {
		lesson.Present, lesson.Missing = nil, lesson.Present
		seen.Saw = attendance.Absent
	}
	lesson.Observations.Added = []attendance.Observation{seen}
	contents := []attendance.Content{
		lesson,
		attendance.Note{UserID: pupil, Dates: dates, Code: attendance.Sick, State: attendance.Approved},
		attendance.Correction{UserID: pupil, Day: day, Session: 1, Code: attendance.Present, Reason: "seen"},
		attendance.RollCall{GroupID: 1, Day: day, Session: 1, Missing: []uint64{pupil}},
		attendance.Guardian{UserID: pupil, Phone: phoneOf(pupil + 100*random.Uint64N(2))},
		attendance.SpecialDay{Name: "flood", Dates: dates},
	}
	put := attendance.PutFact{Content: contents[random.IntN(len(contents))]}

	var old attendance.Fact
	s.withView(func(v *view) (err error) {
		for row := range v.FactRows(put.Kind(), 0) {
			if old.ID == 0 || random.IntN(2) == 0 {
				old, err = v.Fact(put.Kind(), row.ID)
				s.Must(err)
			}
		}
		return nil
	})
	update := attendance.PutFact{ID: old.ID, Seq: old.Seq, Content: put.Content}
	if old.ID != 0 && old.Subject() != put.Subject() {
		update = put
	}

	late := s.Now() - s.zone.At(day, 6*60+55)
	bodies := []attendance.Body{
		put, put, update, attendance.DeleteFact{Kind: put.Kind(), ID: old.ID, Seq: old.Seq},
		attendance.CheckIn{UserID: pupil, Kind: attendance.Out},
		attendance.CheckIn{UserID: pupil, Kind: attendance.In, Age: late, Recorded: true},
		attendance.PutUser{UserID: pupil, Active: new(random.IntN(2) == 0)},
	}
	return bodies[random.IntN(len(bodies))]
}

func TestKeptOpenItemsEqualFreshOnes(t *testing.T) {
	t.Parallel()
	seen := make(map[Status]bool)
	seeds := uint64(10)
	if longtest.Enabled(t) {
		seeds = 100
	}
	for seed := range seeds {
		s := newSchool(t)
		random, kept := rand.New(rand.NewPCG(seed, 0)), new(openIndex)
		s.morning([]uint64{1, 2, 3, 4, 5, 6}[:1+seed%6]...)
		var story []string
		for range 30 {
			s.runFor(time.Minute)
			s.Clock.Advance(time.Duration(random.IntN(150)) * time.Minute)
			change := s.anyChange(random)
			if s.Try(change) {
				story = append(story, fmt.Sprintf("%s %T %+[2]v\n", s.Clock.Now(), change))
			}

			got, want := s.itemsOf(kept), s.itemsOf(new(openIndex))
			if !maps.Equal(got, want) {
				t.Fatalf("seed %d: kept %v, fresh %v, after\n%s", seed, got, want, story)
			}
			for _, status := range want {
				seen[status] = true
			}
		}
	}
	if !seen[StatusRetracted] || !seen[StatusExpired] || !seen[StatusWaiting] {
		t.Errorf("the schools had only the statuses %v", seen)
	}
}
