package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestGuardianChoosesArrivalsOnThePage(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	s.addGuardian(aniID, "6285700001111")
	father := s.newParent()
	father.try(anisLink.Code(), "1111", http.StatusOK)
	const path = anisPage + "/arrivals"
	const start, stop = "Send me these messages", "Stop these messages"

	s.form(adminID, "/admin/gateway", gatewayForm+"&enabled=true", http.StatusSeeOther)
	wantNone(t, mother.open(anisPage, http.StatusOK), start, stop)
	mother.post(path, "arrivals=start", http.StatusConflict, "cannot be started now")

	s.form(adminID, "/admin/gateway", gatewayForm+"&enabled=true&arrivals=true", http.StatusSeeOther)
	mother.open(anisPage, http.StatusOK, start)
	mother.post(path, "arrivals=yes", http.StatusBadRequest)
	mother.post(path, "arrivals=start", http.StatusOK, "You will get a message", "each time Ani", stop)
	before := s.node.proposals()
	mother.post(path, "arrivals=start", http.StatusOK, stop)
	father.post(path, "arrivals=stop", http.StatusOK, start)
	if s.node.proposals() != before {
		t.Error("a repetition was proposed")
	}
	wantParts(t, s.page(adminID, "/admin/gateway"), "If all numbers choose it (2)", "Chosen so far: 1, about 1 min")
	wantParts(t, string(s.must(adminID, "GET /gateway", "").body), `"arrivals":true`)
	wantParts(t, string(s.must(adminID, fmt.Sprint("GET /guardians?user_id=", aniID), "").body), `"arrivals":true`)

	for range attendance.MaxDailyStarts - 1 {
		mother.post(path, "arrivals=stop", http.StatusOK, start)
		mother.post(path, "arrivals=start", http.StatusOK, stop)
	}
	mother.post(path, "arrivals=stop", http.StatusOK, "have stopped", start)
	mother.post(path, "arrivals=start", http.StatusConflict, "Try again tomorrow")
}

func TestTeacherSeesThatAConfirmationHasFailed(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	mother.post(anisReport, tiles("sick", monday), http.StatusOK)
	page := fmt.Sprintf("/people/%d/days/%s", aniID, monday)
	wantNone(t, s.page(adminID, page), texttest.Phrase(t, "family.unconfirmed", "call the parents"))

	key := attendance.NoticeKey{UserID: aniID, Day: 20_000, Phone: anisPhone, Topic: attendance.RequestTopic, Number: 1}
	failed := attendance.Notice{NoticeKey: key, State: attendance.NoticeFailed, Fault: "number"}
	s.node.setUp(t, attendance.PutFact{Content: failed})
	wantParts(t, s.page(adminID, page), "confirmation failed")

	s.want(s.send(adminID, "POST /notices/send", `{"ids":[1]}`), http.StatusNotFound, "")
	events := string(s.must(adminID, "GET /logs?limit=200", "").body)
	wantParts(t, events, `"kind":"bulletin"`, `"topic":"request","note_id":1,"state":"failed"`)
	wantNone(t, events, `"kind":"notice"`, anisPhone)
}
