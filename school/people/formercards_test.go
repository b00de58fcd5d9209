package people_test

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/schooltest"
)

func TestReplacedCardIsKnownWhileItsHolderIsAtTheSchool(t *testing.T) {
	s := schooltest.New(t)
	ani, budi := s.AddUser("Ani", attendance.Student), s.AddUser("Budi", attendance.Student)
	admin := s.Caller(s.AddUser("Admin", attendance.Admin))
	lost := attendance.Identifier{Kind: attendance.Card, Value: "0563537489"}
	give := func(user uint64, card string) {
		id := attendance.Identifier{Kind: attendance.Card, Value: card}
		s.Do(attendance.PutUser{UserID: user, Identifiers: []attendance.Identifier{id}})
	}
	var following people.FormerCards
	wantHolder := func(step string, want uint64) {
		t.Helper()
		for _, cards := range []*people.FormerCards{&following, new(people.FormerCards)} {
			s.Must(admin.Find(t.Context(), func(scope *access.Scope) error {
				u, err := cards.Holder(scope, lost)
				if err != nil {
					return err
				}
				if u.ID != want {
					t.Errorf("%s: the former holder is %d, want %d", step, u.ID, want)
				}
				return nil
			}))
		}
	}

	wantHolder("new", 0)
	give(ani, lost.Value)
	s.CheckIn(attendance.In, ani)
	wantHolder("in use", 0)
	give(ani, "0563537555")
	wantHolder("replaced", ani)
	give(budi, lost.Value)
	wantHolder("passed on", 0)
	give(budi, "")
	wantHolder("removed", budi)
	s.Do(attendance.DeactivateUser{UserID: budi})
	wantHolder("of a leaver", 0)
	s.Do(attendance.EraseUser{UserID: budi})
	if err := admin.Find(t.Context(), func(scope *access.Scope) error {
		_, err := new(people.FormerCards).Holder(scope, lost)
		return err
	}); err != nil {
		t.Errorf("with erased events: %v", err)
	}
}
