package people_test

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/schooltest"
)

func TestPromotionOfAClassWithADeactivatedPupilCanBeRepeated(t *testing.T) {
	s := schooltest.New(t)
	admin := s.AddUser("Admin", attendance.Admin)
	ani, budi := s.AddUser("Ani", attendance.Student), s.AddUser("Budi", attendance.Student)
	from, to := s.AddGroup("7A", attendance.Class, []uint64{ani, budi}), s.AddGroup("8A", attendance.Class, nil)
	s.Do(attendance.PutUser{UserID: budi, Active: new(false)})
	s.At(schooltest.Monday+7, "10:00")

	callers := access.Callers{Cluster: s.Cluster}
	caller, err := callers.ByToken(t.Context(), s.Token(admin), access.Purpose{Access: access.Admins}, s.Now())
	s.Must(err)

	promotion := people.Promotions{Targets: map[uint64]uint64{from: to}, On: s.Today()}
	for attempt := range 2 {
		got, err := people.Promote(t.Context(), caller, "key", promotion)
		if err != nil || !slices.Equal(got.Users, []uint64{ani}) {
			t.Fatalf("attempt %d moves %v, %v; want only Ani", attempt+1, got.Users, err)
		}
	}
}

// After a power cut the form is lost, so the second request has a new key, and only the values that the page offers.
func TestPromotionWithoutClassesMarksNoRepeater(t *testing.T) {
	s := schooltest.New(t)
	admin, ani := s.AddUser("Admin", attendance.Admin), s.AddUser("Ani", attendance.Student)
	s.AddGroup("7A", attendance.Class, []uint64{ani})
	caller := s.Caller(admin)

	request := people.Promotions{On: s.Today() + 7, Except: []uint64{ani}}
	if _, err := people.PromoteClasses(t.Context(), caller, "key", request); err == nil {
		t.Fatal("a promotion without classes has succeeded")
	}
	_, err := caller.Read(t.Context(), access.Strong, func(tx *access.Scope) error {
		if version := unchecked.Tx(tx).ItemVersion("repeaters"); version != 0 {
			t.Errorf("the refusal has stored version %d of the repeaters", version)
		}
		return nil
	})
	s.Must(err)
}

func TestInterruptedPromotionKeepsItsRepeaters(t *testing.T) {
	schooltest.EachFault(t, func(s *schooltest.School, inject func(func())) {
		admin := s.AddUser("Admin", attendance.Admin)
		var pupils []uint64
		for _, name := range []string{"Ani", "Budi", "Citra", "Dewi"} {
			pupils = append(pupils, s.AddUser(name, attendance.Student))
		}
		seventh := s.AddGroup("7A", attendance.Class, pupils[:2])
		eighth := s.AddGroup("8A", attendance.Class, pupils[2:])
		ninth := s.AddGroup("9A", attendance.Class, nil)
		s.At(schooltest.Monday+1, "10:00")
		caller, ctx := s.Caller(admin), s.T.Context()
		readChange := func() (change people.YearChange) {
			_, err := caller.Read(ctx, access.Strong, func(tx *access.Scope) (err error) {
				change, err = people.ReadYearChange(tx)
				return err
			})
			s.Must(err)
			return change
		}

		repeaters := []uint64{pupils[0], pupils[2]}
		request := people.Promotions{
			Targets: map[uint64]uint64{seventh: eighth, eighth: ninth}, On: s.Today() + 7, Except: repeaters,
		}
		var err error
		inject(func() { _, err = people.PromoteClasses(ctx, caller, "first", request) })
		if change := readChange(); len(change.Unfinished.Targets) > 0 {
			_, err = people.PromoteClasses(ctx, caller, "second", change.Unfinished)
			s.Must(err)
		} else if err != nil && len(change.Recent) == 0 {
			return // The page shows that nothing has happened.
		}

		change := readChange()
		var repeating []uint64
		for _, stray := range change.Strays {
			if stray.Repeats {
				repeating = append(repeating, stray.ID)
			}
		}
		if len(change.Recent) != 2 || !slices.Equal(repeating, repeaters) || len(change.Unfinished.Targets) > 0 {
			s.T.Errorf("promotions %+v, repeaters %v, unfinished %+v", change.Recent, repeating, change.Unfinished)
		}
	})
}
