package http_test

import (
	"strings"
	"testing"
)

func TestOnlyAnApprovalIsUndoneToARequest(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(aniID, "POST /notes", `{"first":"2026-11-23","code":"sick"}`)
	// The page of another day lists the note with its own buttons.
	const day, undo = "/people/3/days/" + sunday, `name="state" value="requested"`
	for _, change := range []string{`{"last":"2026-11-25"}`, `{"text":"flu"}`, `{"code":"excused"}`} {
		s.must(teacherID, "PATCH /notes/1", `{"state":"requested"}`)
		s.must(teacherID, "PATCH /notes/1", `{"state":"approved"}`)
		wantParts(t, s.page(teacherID, day), undo)

		s.must(teacherID, "PATCH /notes/1", change)
		page := s.page(teacherID, day)
		if strings.Contains(page, undo) || !strings.Contains(page, `value="withdrawn">Withdraw<`) {
			t.Errorf("after %s: %s", change, wordsOf(page))
		}
	}
}

func TestRowOfARequestNamesItsReason(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	s.must(sariID, "POST /notes", `{"first":"2026-11-23","reason":"annual_leave"}`)
	s.must(tonoID, "POST /notes", `{"first":"2026-11-23","reason":"official_travel"}`)
	s.wantWords(teacherID, "/groups/3", "requests annual leave", "requests official travel")
}
