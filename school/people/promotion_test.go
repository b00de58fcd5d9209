package people_test

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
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
