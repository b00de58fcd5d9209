package admin_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/tests/http/world"
)

const wednesday = "2026-11-25"

func at(day, clock string) world.Step { return func(s world.School) { s.SetClock(day, clock) } }

func submit(path, body string) world.Step {
	return func(s world.School) { s.Form(world.AdminID, path, body, http.StatusSeeOther) }
}

func TestChangesOfListsLeaveTheDayItsAttendanceCodes(t *testing.T) {
	t.Parallel()
	const (
		early     = `[{"start":"06:00","end":"11:00"}]`
		afternoon = `[{"start":"13:00","end":"17:00"}]`
		night     = `[{"start":"22:00","end":"30:00"}]`
		header    = "name,email,role,class\n"
	)
	imports := func(file, query string) world.Step {
		return func(s world.School) {
			w := world.ImportWorld{World: s.World, Jobs: s.Config.Jobs.(*world.FakeJobs)}
			w.Jobs.API = func() *httpapi.API { return s.API }
			w.Finish(w.Send(header+file, query))
		}
	}
	join := func(group int, dates string) world.Step {
		return world.Enter(fmt.Sprintf("POST /groups/%d/join", group), `{"users":[3],`+dates+`}`)
	}
	var (
		present = []world.Step{
			world.GroupHours(2, early), world.Came(world.Tuesday, "06:55"), at(world.Tuesday, "10:00"),
		}
		remove     = world.Enter("PATCH /groups/1", `{"remove_members":[3]}`)
		add        = world.Enter("PATCH /groups/1", `{"add_members":[3]}`)
		deactivate = world.Enter("DELETE /users/3", "")
		activate   = world.Enter("PATCH /users/3", `{"active":true}`)
		move       = join(2, `"since":"2026-11-24"`)
		promote    = world.Enter("POST /groups/promote", `{"from":1,"to":2,"on":"2026-11-24"}`)
		sick       = world.Enter("POST /notes", `{"user_id":3,"code":"sick","first":"2026-11-24"}`)
		outside    = join(1, `"since":"2026-11-02","until":"2026-11-02"`)
	)
	after := func(steps ...world.Step) []world.Step { return append(present[:len(present):len(present)], steps...) }
	const left, moved = "?, present, ", "?, present, ?"

	for _, c := range []struct {
		name  string
		steps []world.Step
		want  string // Ani's attendance codes from Monday to Wednesday
		group int    // that has her Tuesday; 0 for none
	}{
		{"deactivated", after(deactivate), left, 1},
		{"deactivated by a change", after(world.Enter("PATCH /users/3", `{"active":false}`)), left, 1},
		{"deactivated on the page", after(submit("/admin/people/3/active", "active=false")), left, 1},
		{"deactivated and erased", after(deactivate, world.Enter("POST /users/3/erase", "")), left, 1},
		{"deactivated and removed", after(deactivate, remove), left, 1},
		{"deactivated and activated", after(deactivate, at(world.Tuesday, "15:00"), activate), moved, 1},
		{"removed", after(remove), left, 1},
		{"removed on the page", after(submit("/admin/groups/1/leave", "as=member&pick.3=on")), left, 1},
		{"left out of the whole list", after(world.Enter("PATCH /groups/1", `{"members":[4]}`)), left, 1},
		{"ended today", after(join(1, `"since":"2026-11-24","until":"2026-11-24"`)), left, 1},
		{"class deleted", after(world.Enter("DELETE /groups/1", "")), left, 1},
		{
			"graduated", after(world.Enter("POST /groups/promote", `{"from":1,"graduate":true,"on":"2026-11-24"}`)),
			left, 1,
		},
		{"missing in a complete list",
			after(imports("Budi,budi@sekolah.test,student,X-1\n", "deactivate_missing=true")), left, 1},
		{"removed and added elsewhere", after(remove, world.Enter("PATCH /groups/2", `{"add_members":[3]}`)), moved, 1},
		{"added to a second class", after(world.Enter("PATCH /groups/2", `{"add_members":[3]}`)), moved, 1},
		{"moved", after(move), moved, 1},
		{"moved on the page", after(submit("/admin/people/3/class", "class=2&on=2026-11-24")), moved, 1},
		{"moved by an import", after(imports("Ani,ani@sekolah.test,student,X-2\n", "")), moved, 1},
		{"promoted", after(promote), moved, 1},
		{"made a teacher", after(world.Enter("PATCH /users/3", `{"role":"teacher"}`)), left, 1},
		{"class made a department", after(world.Enter("PATCH /groups/1", `{"kind":"department"}`)), moved, 1},

		{"moved since yesterday", after(join(2, `"since":"2026-11-23"`)), "?, late 55, ?", 2},
		{"moved, then since yesterday", after(move, join(2, `"since":"2026-11-23"`)), "?, late 55, ?", 2},
		{"removed, then since yesterday",
			after(remove, join(1, `"since":"2026-11-23","until":"2026-11-23"`)), ", , ", 0},
		{"promotion undone", after(promote, world.Enter("DELETE /groups/1/promotion", "")), moved, 1},

		{
			"moved to the same hours",
			[]world.Step{world.Came(world.Tuesday, "06:55"), at(world.Tuesday, "10:00"), move}, moved, 2,
		},
		{"absent and removed", []world.Step{at(world.Tuesday, "10:00"), remove}, "?, ?, ", 1},
		{"sick and deactivated", []world.Step{at(world.Tuesday, "06:00"), sick, deactivate}, "?, sick, ", 1},
		{"deactivated before school", []world.Step{at(world.Tuesday, "06:00"), deactivate}, "?, , ", 0},
		{
			"check-in that waited",
			[]world.Step{at(world.Tuesday, "07:30"), remove, world.Gate("in", world.Tuesday, "06:55")}, left, 1,
		},
		{"moved before school", []world.Step{
			world.GroupHours(2, early), at(world.Tuesday, "05:00"), move, world.Came(world.Tuesday, "06:55"),
		},
			"?, late 55, ?", 2},
		{"absent and moved to the afternoon",
			[]world.Step{
				world.GroupHours(2, afternoon), at(world.Tuesday, "10:00"), move, world.Came(world.Tuesday, "12:55"),
			}, moved, 2},
		{"moved from the afternoon",
			[]world.Step{
				world.GroupHours(1, afternoon), at(world.Tuesday, "10:00"), move, world.Came(world.Tuesday, "12:55"),
			}, moved, 1},
		{"moved to the afternoon, came, and a note for two days", []world.Step{
			world.GroupHours(2, afternoon), at(world.Tuesday, "06:00"), move, world.Came(world.Tuesday, "12:55"),
			world.Enter("POST /notes", `{"user_id":3,"code":"sick","first":"2026-11-24","last":"2026-11-25"}`),
		}, "?, present, sick", 2},
		{"sick and moved, and the note changed", []world.Step{
			world.GroupHours(2, afternoon), at(world.Tuesday, "06:00"), sick, move,
			world.Enter("PATCH /notes/1", `{"code":"excused"}`),
		}, "?, excused, ?", 1},
		{"moved, and a request approved", []world.Step{
			world.GroupHours(2, afternoon), at(world.Tuesday, "06:00"),
			world.Enter("POST /notes", `{"user_id":3,"code":"sick","first":"2026-11-24","state":"requested"}`),
			move, world.Enter("PATCH /notes/1", `{"state":"approved"}`),
		}, "?, sick, ?", 2},
		{"deactivated between two sessions",
			[]world.Step{
				world.GroupHours(1, world.SplitDay), world.Came(world.Tuesday, "06:55"), at(world.Tuesday, "10:00"),
				deactivate,
			},
			"?/?, present, ", 1},
		{"deactivated in the evening of a night",
			[]world.Step{
				world.GroupHours(1, night), world.Came(world.Tuesday, "21:55"), at(world.Tuesday, "23:00"), deactivate,
			}, left, 1},
		{"deactivated in the morning of a night",
			[]world.Step{
				world.GroupHours(1, night), world.Came(world.Tuesday, "21:55"), at(wednesday, "01:00"), deactivate,
			}, left, 1},

		{"added and checked in", []world.Step{
			outside, at(world.Tuesday, "09:00"), add, world.Came(world.Tuesday, "09:01"),
		},
			", late 121, ?", 1},
		{"checked in and added", []world.Step{
			outside, world.Came(world.Tuesday, "06:55"), at(world.Tuesday, "15:00"), add,
		},
			", present, ?", 1},
		{"added after school", []world.Step{outside, at(world.Tuesday, "15:00"), add}, ", , ?", 0},
		{"added after school with a date", []world.Step{
			outside, at(world.Tuesday, "15:00"), join(1, `"since":"2026-11-24"`),
		},
			", ?, ?", 1},
		{
			"added by mistake",
			[]world.Step{outside, at(world.Tuesday, "10:00"), add, at(world.Tuesday, "10:05"), remove}, ", , ", 0,
		},
		{"activated after school", []world.Step{
			at(world.Monday, "07:30"), deactivate, at(world.Tuesday, "15:00"), activate,
		},
			", , ?", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := world.NewSchool(t)
			for _, step := range c.steps {
				step(s)
			}
			s.SetClock(world.Friday, "07:00")

			want := strings.ReplaceAll(c.want, "?", world.Unknown)
			if got := s.DayMarks("user_id=3&from=" + world.Monday + "&to=" + wednesday); got != want {
				t.Errorf("Monday to Wednesday: %q, want %q", got, want)
			}
			got := 0
			for _, sheet := range s.Sheets(world.AdminID, "from="+world.Tuesday+"&to="+world.Tuesday) {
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
	s := world.NewSchool(t)
	s.AssignHours(fmt.Sprint(`"group_id":`, s.AddDepartment("Tahfiz", "3")), "05:00", "06:00")
	for _, step := range []world.Step{
		world.Came(world.Tuesday, "06:55"), world.Enter("PATCH /groups/1", `{"kind":"department"}`),
		world.Came(wednesday, "06:55"), world.Enter("PATCH /groups/1", `{"kind":"class"}`),
		world.Came(thursday, "06:55"), world.Enter("PATCH /groups/3", `{"kind":"class"}`),
		world.Enter("DELETE /groups/3", ""),
	} {
		step(s)
	}
	const want = "present, " + world.Unknown + ", present"
	if got := s.DayMarks("user_id=3&from=" + world.Tuesday + "&to=" + thursday); got != want {
		t.Errorf("Tuesday to Thursday: %q, want %q", got, want)
	}
}

func TestEvacuationListKeepsADeactivatedPupilOfADeletedClass(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.Came(world.Tuesday, "06:55")(s)
	for _, request := range []string{"DELETE /groups/1", "DELETE /users/3"} {
		s.Must(world.AdminID, request, "")
		world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/desk/inside")), "Ani")
	}
}

func TestDeletedClassKeepsItsPast(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	const card = "view=report_card&group_id=2&from=2026-11-01&to=2026-12-01"
	world.GroupHours(3, world.LaterDay)(s)
	s.Must(world.AdminID, "POST /special-days", `{"name":"Libur X/3","first":"2026-11-03","kind":"off","groups":[3]}`)
	s.Must(world.AdminID, "POST /closings", `{"month":"2026-11","group_id":3}`)
	s.Must(world.AdminID, "POST /groups/2/join", `{"users":[7],"since":"2026-12-01"}`)
	past := func() []any {
		return []any{s.Sheet(world.November), s.Sheet(card), s.DayMarks("group_id=3&from=2026-11-01&to=2026-11-30")}
	}
	before := past()
	s.Must(world.AdminID, "DELETE /groups/3", "")

	if diff := cmp.Diff(before, past()); diff != "" {
		t.Error(diff)
	}
	for _, request := range []string{
		"GET /groups/3", "DELETE /groups/3",
		"GET /recap?group_id=3&month=2027-01", "GET /days?group_id=3&date=2026-12-02",
	} {
		s.Want(s.Send(world.AdminID, request, ""), http.StatusNotFound, "not_found")
	}
	for _, path := range []string{
		"/api/v1/groups", "/api/v1/users/8", "/admin/groups", "/admin/promotion", "/dashboard",
	} {
		if strings.Contains(s.Page(world.AdminID, path), "X/3") {
			t.Errorf("%s has the class", path)
		}
	}
	if !strings.Contains(s.Page(world.AdminID, "/admin/people/8"), "/recap?group_id=3&amp;month=2026-11") {
		t.Error("the page of a pupil has no link to the last sheet")
	}

	s.Must(world.AdminID, "POST /corrections", `{"user_id":8,"date":"2026-11-20","code":"sick","reason":"surat"}`)
	if got := s.Sheet(world.November).Revision; got != 2 {
		t.Errorf("revision %d after a correction, want 2", got)
	}

	s.Must(world.AdminID, "POST /groups", `{"name":"X/3","kind":"class"}`)
	if !strings.Contains(s.Page(world.AdminID, "/admin/groups/4"), "permanently deleted") {
		t.Error("the page does not announce the deletion")
	}
}

func TestDesksKeepWhoseDayStaysWithTheClass(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]world.Step{
		"deactivated": world.Enter("DELETE /users/3", ""),
		"removed":     world.Enter("PATCH /groups/1", `{"remove_members":[3]}`),
		"moved":       world.Enter("POST /groups/2/join", `{"users":[3],"since":"2026-11-23"}`),
	} {
		s := world.NewSchool(t)
		world.GroupHours(2, world.LaterDay)(s)
		s.CheckInAt("09:00", world.AniID, "in")
		change(s)
		for path, want := range map[string]bool{"/groups/1": true, "/groups/2": false, "/desk/inside": true} {
			if got := strings.Contains(s.Page(world.AdminID, path), "Ani"); got != want {
				t.Errorf("%s: %s has Ani: %v", name, path, got)
			}
		}
		s.Must(world.TeacherID, "POST /roll-calls", `{"group_id":1,"date":"2026-11-23","missing":[3]}`)
		s.Must(world.TeacherID, "POST /corrections",
			`{"user_id":3,"date":"2026-11-23","code":"sick","reason":"pulang"}`)
		s.WantAni(world.Monday, "sick corrected")
	}
}
