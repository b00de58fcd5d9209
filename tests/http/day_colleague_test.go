package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestFrontDeskReadsAndDecidesOnlyTodaysSickReportOfAColleague(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		first, last  attendance.Day
		read, decide int
	}{
		"today":      {weekStart, weekStart, http.StatusOK, http.StatusOK},
		"three days": {weekStart, weekStart + 2, http.StatusOK, http.StatusForbidden},
		"tomorrow":   {weekStart + 1, weekStart + 1, http.StatusForbidden, http.StatusForbidden},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(t)
			s.assignDuty("front_desk")
			s.node.setUp(t, attendance.PutUser{Name: "Sari", Role: attendance.Teacher, Active: new(true)})
			for i, state := range []string{"approved", "refused"} {
				s.node.setUp(t, attendance.PutFact{Content: attendance.Note{
					UserID: sariID, Dates: attendance.Dates{First: tt.first, Last: tt.last},
					Code: attendance.Sick, State: attendance.Requested, Text: "demam",
				}})
				path := fmt.Sprint("/notes/", i+1)
				r := s.send(teacherID, "GET "+path, "")
				if r.StatusCode != tt.read || (r.doc["text"] == "demam") != (tt.read == http.StatusOK) {
					t.Errorf("read: status %d, want %d: %s", r.StatusCode, tt.read, r.body)
				}
				if r := s.send(teacherID, "PATCH "+path, `{"state":"`+state+`"}`); r.StatusCode != tt.decide {
					t.Errorf("%s: status %d, want %d: %s", state, r.StatusCode, tt.decide, r.body)
				}
			}
		})
	}
}
