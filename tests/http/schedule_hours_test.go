package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestClubLeavesTheClassWeekAloneUnlessItReplacesIt(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	club := s.AddDepartment("Paduan", "2,3")
	off := fmt.Sprintf(`{"name":"Libur","first":%q,"kind":"off","groups":[%v]}`, world.LastFriday, club)
	world.WantParts(t, string(s.Must(world.AdminID, "POST /special-days", off).Bytes), `"replaces_class":false`)
	s.WantAni(world.LastFriday, world.Unknown)
	s.WantDayMarks(world.TeacherID, world.LastFriday, "no_school")
	s.Must(world.AdminID, "PATCH /special-days/1", `{"replaces_class":true}`)
	s.Must(world.AdminID, "PATCH /special-days/1", `{"name":"PKL"}`)
	s.WantAni(world.LastFriday, "no_school")
	s.Want(s.Send(world.AdminID, "PATCH /special-days/1", `{"groups":[],"replaces_class":true}`),
		http.StatusBadRequest, "")

	form := fmt.Sprintf("name=PKL&kind=off&pick.%v=on&first=", club)
	s.Confirm(world.AdminID, "/admin/calendar", form+"2026-11-18")
	s.Confirm(world.AdminID, "/admin/calendar", form+"2026-11-19&replaces_class=on")
	s.WantAni("2026-11-18", world.Unknown)
	s.WantAni("2026-11-19", "no_school")
	world.WantParts(t, s.Page(world.AdminID, "/admin/time"), "the class week stays", "replaces the class week")

	s.Must(world.AdminID, "POST /special-days",
		strings.Replace(off, world.LastFriday+`"`, `2026-11-17","replaces_class":true`, 1))
	s.WantAni("2026-11-17", "no_school")
	s.AssignHours(fmt.Sprint(`"group_id":`, club), "15:00", "17:00")
	s.WantAni("2026-11-22", "no_school")
	s.AssignHours(fmt.Sprint(`"replaces_class":true,"group_id":`, club), "08:00", "16:00")
	s.WantAni("2026-11-22", world.Unknown)

	s.Must(world.AdminID, fmt.Sprint("DELETE /groups/", club), "")
	s.WantAni("2026-11-18", world.Unknown)
}
