package http_test

import (
	"regexp"
	"strings"
	"testing"
)

var tabLink = regexp.MustCompile(`<a href="[^"]+"( aria-current="page")?><svg.*?<span>([^<]+)</span></a>`)

// tabsOn returns the names of a page's tabs. The current one has a star.
func tabsOn(page string) string {
	var names []string
	for _, link := range tabLink.FindAllStringSubmatch(page, -1) {
		if link[1] != "" {
			link[2] += "*"
		}
		names = append(names, link[2])
	}
	return strings.Join(names, ", ")
}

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
			s := newSchool(t)
			for duty := range strings.FieldsSeq(duties) {
				s.assignDuty(duty)
			}

			page := s.page(teacherID, "/me")
			if got := tabsOn(page); got != want {
				t.Errorf("the tabs are %s, want %s", got, want)
			}
			for _, path := range strings.Fields("/check-in /history /groups/1 /recap /dashboard /at-risk /account") {
				wantParts(t, page, `href="`+path+`"`)
			}
		})
	}
}

func TestPageLeadsBackToItsTab(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	for _, tc := range []struct {
		who              int
		path, tabs, back string
	}{
		{aniID, "/", "Check in*, History, Me", ""},
		{aniID, "/account", "Check in, History, Me*", "/me"},
		{teacherID, "/", "Today*, Class, Reports, Me", ""},
		{teacherID, "/timesheets", "Today, Class, Reports, Me*", "/me"},
		{adminID, "/admin/data", "Home, School data*, Reports, Settings", ""},
		{adminID, "/admin/people/3", "Home, School data*, Reports, Settings", "/admin/people"},
		{adminID, "/admin/settings", "Home, School data, Reports, Settings*", ""},
		{adminID, "/cluster", "Home, School data, Reports, Settings*", "/admin/settings"},
		{adminID, "/admin/queue", "Home, School data, Reports, Settings*", "/admin/settings"},
		{adminID, "/online", "Home, School data, Reports, Settings*", "/admin/settings"},
		{adminID, "/admin/clock", "Home, School data, Reports, Settings*", "/admin/settings"},
		{adminID, "/desk", "Home*, School data, Reports, Settings", "/admin"},
		{adminID, "/account", "Home, School data, Reports, Settings", "/me"},
	} {
		page := s.page(tc.who, tc.path)
		_, rest, _ := strings.Cut(page, `back" href="`)
		back, _, _ := strings.Cut(rest, `"`)
		if tabs := tabsOn(page); tabs != tc.tabs || back != tc.back {
			t.Errorf("%s has the tabs %s and leads back to %q, want %s and %q", tc.path, tabs, back, tc.tabs, tc.back)
		}
	}
}
