package http_test

import (
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestHomeroomTeacherHasFourTabsWithAnyDuties(t *testing.T) {
	t.Parallel()
	for duties, want := range map[string]string{
		"":                                "Today, Class, Reports, Me*",
		"front_desk":                      "Today, Front desk, Class, Me*",
		"counsellor":                      "Today, Pupils, Class, Me*",
		"principal":                       "Overview, Class, Staff, Me*",
		"front_desk principal counsellor": "Overview, Front desk, Class, Me*",
	} {
		t.Run(duties, func(t *testing.T) {
			t.Parallel()
			s := world.NewSchool(t)
			for duty := range strings.FieldsSeq(duties) {
				s.AssignDuty(duty)
			}

			page := s.Page(world.TeacherID, "/me")
			if got := world.TabsOn(page); got != want {
				t.Errorf("the tabs are %s, want %s", got, want)
			}
			for _, path := range strings.Fields("/check-in /history /groups/1 /recap /dashboard /at-risk /account") {
				world.WantParts(t, page, `href="`+path+`"`)
			}
		})
	}
}

func TestPageLeadsBackToItsTab(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	for _, tc := range []struct {
		who              int
		path, tabs, back string
	}{
		{world.AniID, "/", "Check in*, History, Me", ""},
		{world.AniID, "/account", "Check in, History, Me*", "/me"},
		{world.TeacherID, "/", "Today*, Class, Reports, Me", ""},
		{world.TeacherID, "/timesheets", "Today, Class, Reports, Me*", "/me"},
		{world.AdminID, "/admin/data", "Home, School data*, Reports, Settings", ""},
		{world.AdminID, "/admin/people/3", "Home, School data*, Reports, Settings", "/admin/people"},
		{world.AdminID, "/admin/settings", "Home, School data, Reports, Settings*", ""},
		{world.AdminID, "/cluster", "Home, School data, Reports, Settings*", "/admin/settings"},
		{world.AdminID, "/admin/queue", "Home, School data, Reports, Settings*", "/admin/settings"},
		{world.AdminID, "/online", "Home, School data, Reports, Settings*", "/admin/settings"},
		{world.AdminID, "/admin/clock", "Home, School data, Reports, Settings*", "/admin/settings"},
		{world.AdminID, "/desk", "Home*, School data, Reports, Settings", "/admin"},
		{world.AdminID, "/account", "Home, School data, Reports, Settings", "/me"},
	} {
		page := s.Page(tc.who, tc.path)
		_, rest, _ := strings.Cut(page, `back" href="`)
		back, _, _ := strings.Cut(rest, `"`)
		if tabs := world.TabsOn(page); tabs != tc.tabs || back != tc.back {
			t.Errorf("%s has the tabs %s and leads back to %q, want %s and %q", tc.path, tabs, back, tc.tabs, tc.back)
		}
	}
}
