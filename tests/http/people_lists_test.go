package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/hadir-school/hadir/httpapi"
)

const wednesday = "2026-11-25"

func at(day, clock string) step { return func(s school) { s.setClock(day, clock) } }

// came checks Ani in.
func came(day, clock string) step {
	return func(s school) {
		s.setClock(day, clock)
		s.must(deviceID, "POST /checkins", `{"user_id":3,"type":"in"}`)
	}
}

func submit(path, body string) step {
	return func(s school) { s.form(adminID, path, body, http.StatusSeeOther) }
}

// groupHours gives a group its own sessions on all days.
func groupHours(group int, sessions string) step {
	return func(s school) {
		week := strings.Repeat(sessions+",", 6) + sessions
		id := s.must(adminID, "POST /schedules", `{"name":"Lain","since":"2026-11-01","week":[`+week+`]}`).at("id")
		const assign = `{"to":"group","group_id":%d,"schedule_id":%v,"since":"2026-11-01"}`
		s.must(adminID, "POST /assignments", fmt.Sprintf(assign, group, id))
	}
}

func TestChangesOfListsLeaveTheDayItsAttendanceCodes(t *testing.T) {
	t.Parallel()
	const (
		early     = `[{"start":"06:00","end":"11:00"}]`
		afternoon = `[{"start":"13:00","end":"17:00"}]`
		night     = `[{"start":"22:00","end":"30:00"}]`
		header    = "name,email,role,class\n"
	)
	imports := func(file, query string) step {
		return func(s school) {
			w := importWorld{s.world, s.config.Jobs.(*fakeJobs)}
			w.jobs.api = func() *httpapi.API { return s.api }
			w.finish(w.send(header+file, query))
		}
	}
	join := func(group int, dates string) step {
		return enter(fmt.Sprintf("POST /groups/%d/join", group), `{"users":[3],`+dates+`}`)
	}
	var (
		present    = []step{groupHours(2, early), came(tuesday, "06:55"), at(tuesday, "10:00")}
		remove     = enter("PATCH /groups/1", `{"remove_members":[3]}`)
		add        = enter("PATCH /groups/1", `{"add_members":[3]}`)
		deactivate = enter("DELETE /users/3", "")
		activate   = enter("PATCH /users/3", `{"active":true}`)
		move       = join(2, `"since":"2026-11-24"`)
		promote    = enter("POST /groups/promote", `{"from":1,"to":2,"on":"2026-11-24"}`)
		sick       = enter("POST /notes", `{"user_id":3,"code":"sick","first":"2026-11-24"}`)
		outside    = join(1, `"since":"2026-11-02","until":"2026-11-02"`)
	)
	after := func(steps ...step) []step { return append(present[:len(present):len(present)], steps...) }
	const left, moved = "?, present, ", "?, present, ?"

	for _, c := range []struct {
		name  string
		steps []step
		want  string // Ani's attendance codes from Monday to Wednesday
		group int    // that has her Tuesday; 0 for none
	}{
		{"deactivated", after(deactivate), left, 1},
		{"deactivated by a change", after(enter("PATCH /users/3", `{"active":false}`)), left, 1},
		{"deactivated on the page", after(submit("/admin/people/3/active", "active=false")), left, 1},
		{"deactivated and erased", after(deactivate, enter("POST /users/3/erase", "")), left, 1},
		{"deactivated and removed", after(deactivate, remove), left, 1},
		{"deactivated and activated", after(deactivate, at(tuesday, "15:00"), activate), moved, 1},
		{"removed", after(remove), left, 1},
		{"removed on the page", after(submit("/admin/groups/1/leave", "as=member&pick.3=on")), left, 1},
		{"left out of the whole list", after(enter("PATCH /groups/1", `{"members":[4]}`)), left, 1},
		{"ended today", after(join(1, `"since":"2026-11-24","until":"2026-11-24"`)), left, 1},
		{"class deleted", after(enter("DELETE /groups/1", "")), left, 1},
		{"graduated", after(enter("POST /groups/promote", `{"from":1,"graduate":true,"on":"2026-11-24"}`)), left, 1},
		{"missing in a complete list",
			after(imports("Budi,budi@sekolah.test,student,X-1\n", "deactivate_missing=true")), left, 1},
		{"removed and added elsewhere", after(remove, enter("PATCH /groups/2", `{"add_members":[3]}`)), moved, 1},
		{"added to a second class", after(enter("PATCH /groups/2", `{"add_members":[3]}`)), moved, 1},
		{"moved", after(move), moved, 1},
		{"moved on the page", after(submit("/admin/people/3/class", "class=2&on=2026-11-24")), moved, 1},
		{"moved by an import", after(imports("Ani,ani@sekolah.test,student,X-2\n", "")), moved, 1},
		{"promoted", after(promote), moved, 1},
		{"made a teacher", after(enter("PATCH /users/3", `{"role":"teacher"}`)), left, 1},
		{"class made a department", after(enter("PATCH /groups/1", `{"kind":"department"}`)), moved, 1},

		{"moved since yesterday", after(join(2, `"since":"2026-11-23"`)), "?, late 55, ?", 2},
		{"moved, then since yesterday", after(move, join(2, `"since":"2026-11-23"`)), "?, late 55, ?", 2},
		{"removed, then since yesterday",
			after(remove, join(1, `"since":"2026-11-23","until":"2026-11-23"`)), ", , ", 0},
		{"promotion undone", after(promote, enter("DELETE /groups/1/promotion", "")), moved, 1},

		{"moved to the same hours", []step{came(tuesday, "06:55"), at(tuesday, "10:00"), move}, moved, 2},
		{"absent and removed", []step{at(tuesday, "10:00"), remove}, "?, ?, ", 1},
		{"sick and deactivated", []step{at(tuesday, "06:00"), sick, deactivate}, "?, sick, ", 1},
		{"deactivated before school", []step{at(tuesday, "06:00"), deactivate}, "?, , ", 0},
		{"check-in that waited", []step{at(tuesday, "07:30"), remove, gate("in", tuesday, "06:55")}, left, 1},
		{"moved before school", []step{groupHours(2, early), at(tuesday, "05:00"), move, came(tuesday, "06:55")},
			"?, late 55, ?", 2},
		{"absent and moved to the afternoon",
			[]step{groupHours(2, afternoon), at(tuesday, "10:00"), move, came(tuesday, "12:55")}, moved, 2},
		{"moved from the afternoon",
			[]step{groupHours(1, afternoon), at(tuesday, "10:00"), move, came(tuesday, "12:55")}, moved, 1},
		{"moved to the afternoon, came, and a note for two days", []step{
			groupHours(2, afternoon), at(tuesday, "06:00"), move, came(tuesday, "12:55"),
			enter("POST /notes", `{"user_id":3,"code":"sick","first":"2026-11-24","last":"2026-11-25"}`),
		}, "?, present, sick", 2},
		{"sick and moved, and the note changed", []step{
			groupHours(2, afternoon), at(tuesday, "06:00"), sick, move, enter("PATCH /notes/1", `{"code":"excused"}`),
		}, "?, excused, ?", 1},
		{"moved, and a request approved", []step{
			groupHours(2, afternoon), at(tuesday, "06:00"),
			enter("POST /notes", `{"user_id":3,"code":"sick","first":"2026-11-24","state":"requested"}`),
			move, enter("PATCH /notes/1", `{"state":"approved"}`),
		}, "?, sick, ?", 2},
		{"deactivated between two sessions",
			[]step{groupHours(1, splitDay), came(tuesday, "06:55"), at(tuesday, "10:00"), deactivate},
			"?/?, present, ", 1},
		{"deactivated in the evening of a night",
			[]step{groupHours(1, night), came(tuesday, "21:55"), at(tuesday, "23:00"), deactivate}, left, 1},
		{"deactivated in the morning of a night",
			[]step{groupHours(1, night), came(tuesday, "21:55"), at(wednesday, "01:00"), deactivate}, left, 1},

		{"added and checked in", []step{outside, at(tuesday, "09:00"), add, came(tuesday, "09:01")},
			", late 121, ?", 1},
		{"checked in and added", []step{outside, came(tuesday, "06:55"), at(tuesday, "15:00"), add},
			", present, ?", 1},
		{"added after school", []step{outside, at(tuesday, "15:00"), add}, ", , ?", 0},
		{"added after school with a date", []step{outside, at(tuesday, "15:00"), join(1, `"since":"2026-11-24"`)},
			", ?, ?", 1},
		{"added by mistake", []step{outside, at(tuesday, "10:00"), add, at(tuesday, "10:05"), remove}, ", , ", 0},
		{"activated after school", []step{at(monday, "07:30"), deactivate, at(tuesday, "15:00"), activate},
			", , ?", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newSchool(t)
			for _, step := range c.steps {
				step(s)
			}
			s.setClock(friday, "07:00")

			want := strings.ReplaceAll(c.want, "?", unknown)
			if got := s.dayMarks("user_id=3&from=" + monday + "&to=" + wednesday); got != want {
				t.Errorf("Monday to Wednesday: %q, want %q", got, want)
			}
			got := 0
			for _, sheet := range s.sheets(adminID, "from="+tuesday+"&to="+tuesday) {
				for _, row := range sheet.Rows {
					if row.Name == "Ani" || row.Name == "#3" {
						got += map[string]int{"X-1": 1, "X-2": 2}[sheet.Name]
					}
				}
			}
			if got != c.group {
				t.Errorf("Tuesday is on the sheets %d, want %d", got, c.group)
			}
		})
	}
}

func TestChangeOfKindCountsFromTomorrow(t *testing.T) {
	t.Parallel()
	const thursday = "2026-11-26"
	s := newSchool(t)
	s.assignHours(fmt.Sprint(`"group_id":`, s.addDepartment("Tahfiz", "3")), "05:00", "06:00")
	for _, step := range []step{
		came(tuesday, "06:55"), enter("PATCH /groups/1", `{"kind":"department"}`),
		came(wednesday, "06:55"), enter("PATCH /groups/1", `{"kind":"class"}`),
		came(thursday, "06:55"), enter("PATCH /groups/3", `{"kind":"class"}`), enter("DELETE /groups/3", ""),
	} {
		step(s)
	}
	const want = "present, " + unknown + ", present"
	if got := s.dayMarks("user_id=3&from=" + tuesday + "&to=" + thursday); got != want {
		t.Errorf("Tuesday to Thursday: %q, want %q", got, want)
	}
}

func TestEvacuationListKeepsADeactivatedPupilOfADeletedClass(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	came(tuesday, "06:55")(s)
	for _, request := range []string{"DELETE /groups/1", "DELETE /users/3"} {
		s.must(adminID, request, "")
		wantParts(t, wordsOf(s.page(adminID, "/desk/inside")), "Ani")
	}
}

func TestDeletedClassKeepsItsPast(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	const card = "view=report_card&group_id=2&from=2026-11-01&to=2026-12-01"
	groupHours(3, laterDay)(s)
	s.must(adminID, "POST /special-days", `{"name":"Libur X/3","first":"2026-11-03","kind":"off","groups":[3]}`)
	s.must(adminID, "POST /closings", `{"month":"2026-11","group_id":3}`)
	s.must(adminID, "POST /groups/2/join", `{"users":[7],"since":"2026-12-01"}`)
	past := func() []any {
		return []any{s.sheet(november), s.sheet(card), s.dayMarks("group_id=3&from=2026-11-01&to=2026-11-30")}
	}
	before := past()
	s.must(adminID, "DELETE /groups/3", "")

	if diff := cmp.Diff(before, past()); diff != "" {
		t.Error(diff)
	}
	for _, request := range []string{
		"GET /groups/3", "DELETE /groups/3",
		"GET /recap?group_id=3&month=2027-01", "GET /days?group_id=3&date=2026-12-02",
	} {
		s.want(s.send(adminID, request, ""), http.StatusNotFound, "not_found")
	}
	for _, path := range []string{
		"/api/v1/groups", "/api/v1/users/8", "/admin/groups", "/admin/promotion", "/dashboard",
	} {
		if strings.Contains(s.page(adminID, path), "X/3") {
			t.Errorf("%s has the class", path)
		}
	}
	if !strings.Contains(s.page(adminID, "/admin/people/8"), "/recap?group_id=3&amp;month=2026-11") {
		t.Error("the page of a pupil has no link to the last sheet")
	}

	s.must(adminID, "POST /corrections", `{"user_id":8,"date":"2026-11-20","code":"sick","reason":"surat"}`)
	if got := s.sheet(november).Revision; got != 2 {
		t.Errorf("revision %d after a correction, want 2", got)
	}

	s.must(adminID, "POST /groups", `{"name":"X/3","kind":"class"}`)
	if !strings.Contains(s.page(adminID, "/admin/groups/4"), "permanently deleted") {
		t.Error("the page does not announce the deletion")
	}
}

func TestDesksKeepWhoseDayStaysWithTheClass(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]step{
		"deactivated": enter("DELETE /users/3", ""),
		"removed":     enter("PATCH /groups/1", `{"remove_members":[3]}`),
		"moved":       enter("POST /groups/2/join", `{"users":[3],"since":"2026-11-23"}`),
	} {
		s := newSchool(t)
		groupHours(2, laterDay)(s)
		s.checkInAt("09:00", aniID, "in")
		change(s)
		for path, want := range map[string]bool{"/groups/1": true, "/groups/2": false, "/desk/inside": true} {
			if got := strings.Contains(s.page(adminID, path), "Ani"); got != want {
				t.Errorf("%s: %s has Ani: %v", name, path, got)
			}
		}
		s.must(teacherID, "POST /roll-calls", `{"group_id":1,"date":"2026-11-23","missing":[3]}`)
		s.must(teacherID, "POST /corrections", `{"user_id":3,"date":"2026-11-23","code":"sick","reason":"pulang"}`)
		s.wantAni(monday, "sick corrected")
	}
}
