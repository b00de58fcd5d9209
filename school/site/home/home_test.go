package home_test

import (
	"testing"

	"github.com/hadir-school/hadir/school/site/home"
)

const origin = "https://hadir.example.org"

func TestOriginNeedsAWayAndACheck(t *testing.T) {
	for _, tt := range []struct {
		settings           home.Settings
		guardians, members string
	}{
		{home.Settings{AdmitsMembers: true}, "", ""},
		{home.Settings{IsOpen: true}, origin, ""},
		{home.Settings{IsOpen: true, AdmitsMembers: true}, origin, origin},
		{home.Settings{IsOpen: true, AdmitsMembers: true, NeedsCheck: true}, "", ""},
		{home.Settings{IsDirect: true}, origin, origin},
	} {
		s := tt.settings
		s.Address = origin
		if s.Origin() != tt.guardians || s.MembersOrigin() != tt.members {
			t.Errorf("%+v: guardians get %q, and members %q", s, s.Origin(), s.MembersOrigin())
		}
	}
}
