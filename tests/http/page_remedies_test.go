package http_test

import (
	"fmt"
	"testing"
)

func TestAdministratorIsLedToTheSettingThatIsInTheWay(t *testing.T) {
	t.Parallel()
	s := newPapersSchool(t)
	const remedy, sunday = `id="remedy"`, "/groups/1/roll-call?date=2026-11-29"
	wantParts(t, s.page(adminID, sunday), remedy, `class="button" href="/admin/schedule"`)
	wantAbsent(t, s.page(teacherID, sunday), remedy)
	wantAbsent(t, s.page(adminID, "/groups/1/roll-call?date=2026-11-30"), remedy)
	wantParts(t, s.page(adminID, "/groups/1/roll-call?date=2026-01-05"), remedy)

	const ownSheet = "/timesheets?user_id=%d"
	wantParts(t, s.page(adminID, fmt.Sprintf(ownSheet, adminID)), remedy)
	wantAbsent(t, s.page(teacherID, fmt.Sprintf(ownSheet, teacherID)), remedy)
}
