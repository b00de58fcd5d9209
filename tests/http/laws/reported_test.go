//go:build !race

package laws

import (
	"testing"
	"time"
)

// reportedWalks are faults that users have met, or that a random walk has found. Each runs in every sample. A walk only
// says what was pressed: the laws decide what is right.
var reportedWalks = map[string][]Step{
	"undo after the second save of a roll call": {
		{who: theHomeroom, page: "/groups/1/roll-call?date=2026-12-02", button: "/groups/*/roll-call Save",
			fields: "why.4=excused"},
	},
	"a coach on the page of a member": {
		{who: theCoach, page: "/people/5/days/$today"},
		{who: theCoach, call: `POST /corrections {"user_id":3,"date":"$today","code":"excused","reason":"$reason"}`},
	},
	"a cancelled last day and a planned move": {
		{who: theAdmin, page: "/admin/people/3", button: "/admin/people/*/active Save", fields: "last_day=2026-12-08"},
	},
	"a cancelled last day and a successor": {
		{who: theAdmin, page: "/admin/people/2", button: "/admin/people/*/active Save", fields: "last_day=2026-12-08"},
		{who: theAdmin, page: "/admin/groups", button: "/admin/groups/handover",
			fields: "head.1=11&handover=2026-12-09"},
		{Wait: 24 * time.Hour},
	},
	"two undos of a note that begins in a closed month": {
		{who: theHomeroom, call: `PATCH /notes/2 {"last":"2026-12-04"}`},
	},
	"the Undo in a row, and the text of a note in a closed month": {
		{who: theAdmin,
			call: `POST /roll-calls {"group_id":1,"date":"$today","marks":[{"user_id":14,"code":"absent"}]}`},
		{who: theHomeroom, page: "/groups/1", button: "/people/*/notes S"},
		{who: theHomeroom, call: `PATCH /notes/2 {"text":"$text"}`},
	},
	"a teacher who stays present after the undo of her roll call": {
		{Wait: 24 * time.Hour},
		{who: theHomeroom, call: `POST /roll-calls {"group_id":1,"date":"$today","all_present":true}`},
	},
	"the parents of an erased pupil": {
		{who: theAdmin, call: `DELETE /users/3`},
		{who: theAdmin, page: "/admin/people/3", button: "/admin/people/*/erase"},
	},
	"the reason of an undo in a closed month": {
		{who: theAdmin, call: `POST /corrections {"user_id":3,"date":"2026-11-27","code":"sick","reason":"$reason"}`},
	},
}

func TestReportedWalksObeyTheLaws(t *testing.T) {
	t.Parallel()
	school := NewSchool(t)
	for name, steps := range reportedWalks {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			school.Check(t, Walk{Steps: steps})
		})
	}
}

func TestReasonOfAnUndoLeavesTheExportWithItsPerson(t *testing.T) {
	t.Parallel()
	NewSchool(t).Check(t, Walk{IsErased: true, Steps: []Step{
		{who: theHomeroom, call: `PATCH /notes/5 {"state":"approved"}`},
		{who: theAdmin, call: `POST /events/$latest/undo {"reason":"$reason"}`},
		{who: theAdmin, call: `POST /note-batches {"user_ids":[3],"first":"2026-12-09","code":"on_duty"}`},
		{who: theAdmin, call: `POST /events/$latest/undo {"reason":"$reason"}`, dice: 1},
	}})
}
