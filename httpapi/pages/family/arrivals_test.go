package family_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestGuardianChoosesArrivalsOnThePage(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	s.AddGuardian(world.AniID, "6285700001111")
	father := s.NewParent()
	father.Try(world.AnisLink.Code(), "1111", http.StatusOK)
	const path = world.AnisPage + "/arrivals"
	const start, stop = "Send me these messages", "Stop these messages"

	s.Form(world.AdminID, "/admin/gateway", world.GatewayForm+"&enabled=true", http.StatusSeeOther)
	world.WantNone(t, mother.Open(world.AnisPage, http.StatusOK), start, stop)
	mother.Post(path, "arrivals=start", http.StatusConflict, "cannot be started now")

	s.Form(world.AdminID, "/admin/gateway", world.GatewayForm+"&enabled=true&arrivals=true", http.StatusSeeOther)
	mother.Open(world.AnisPage, http.StatusOK, start)
	mother.Post(path, "arrivals=yes", http.StatusBadRequest)
	mother.Post(path, "arrivals=start", http.StatusOK, "You will get a message", "each time Ani", stop)
	before := s.Node.Proposals()
	mother.Post(path, "arrivals=start", http.StatusOK, stop)
	father.Post(path, "arrivals=stop", http.StatusOK, start)
	if s.Node.Proposals() != before {
		t.Error("a repetition was proposed")
	}
	world.WantParts(t, s.Page(world.AdminID, "/admin/gateway"), "If all numbers choose it (2)",
		"Chosen so far: 1, about 1 min")
	world.WantParts(t, string(s.Must(world.AdminID, "GET /gateway", "").Bytes), `"arrivals":true`)
	world.WantParts(t, string(s.Must(world.AdminID, fmt.Sprint("GET /guardians?user_id=", world.AniID), "").Bytes),
		`"arrivals":true`)

	for range attendance.MaxDailyStarts - 1 {
		mother.Post(path, "arrivals=stop", http.StatusOK, start)
		mother.Post(path, "arrivals=start", http.StatusOK, stop)
	}
	mother.Post(path, "arrivals=stop", http.StatusOK, "have stopped", start)
	mother.Post(path, "arrivals=start", http.StatusConflict, "Try again tomorrow")
}

func TestTeacherSeesThatAConfirmationHasFailed(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	mother.Post(world.AnisReport, world.Tiles("sick", world.Monday), http.StatusOK)
	page := fmt.Sprintf("/people/%d/days/%s", world.AniID, world.Monday)
	world.WantNone(t, s.Page(world.AdminID, page), texttest.Phrase(t, "family.unconfirmed", "call the parents"))

	key := attendance.NoticeKey{
		UserID: world.AniID, Day: 20_000, Phone: world.AnisPhone, Topic: attendance.RequestTopic, Number: 1,
	}
	failed := attendance.Notice{NoticeKey: key, State: attendance.NoticeFailed, Fault: "number"}
	s.Node.SetUp(t, attendance.PutFact{Content: failed})
	world.WantParts(t, s.Page(world.AdminID, page), "confirmation failed")

	s.Want(s.Send(world.AdminID, "POST /notices/send", `{"ids":[1]}`), http.StatusNotFound, "")
	events := string(s.Must(world.AdminID, "GET /logs?limit=200", "").Bytes)
	world.WantParts(t, events, `"kind":"bulletin"`, `"topic":"request","note_id":1,"state":"failed"`)
	world.WantNone(t, events, `"kind":"notice"`, world.AnisPhone)
}
