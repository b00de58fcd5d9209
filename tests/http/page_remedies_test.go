package http_test

import (
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestAdministratorIsLedToTheSettingThatIsInTheWay(t *testing.T) {
	t.Parallel()
	s := world.NewPapersSchool(t)
	const remedy, sunday = `id="remedy"`, "/groups/1/roll-call?date=2026-11-29"
	world.WantParts(t, s.Page(world.AdminID, sunday), remedy, `class="button" href="/admin/schedule"`)
	world.WantAbsent(t, s.Page(world.TeacherID, sunday), remedy)
	world.WantAbsent(t, s.Page(world.AdminID, "/groups/1/roll-call?date=2026-11-30"), remedy)
	world.WantParts(t, s.Page(world.AdminID, "/groups/1/roll-call?date=2026-01-05"), remedy)

	const ownSheet = "/timesheets?user_id=%d"
	world.WantParts(t, s.Page(world.AdminID, fmt.Sprintf(ownSheet, world.AdminID)), remedy)
	world.WantAbsent(t, s.Page(world.TeacherID, fmt.Sprintf(ownSheet, world.TeacherID)), remedy)
}
