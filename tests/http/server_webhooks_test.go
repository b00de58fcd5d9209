package http_test

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/hadir-school/hadir/export/webhook"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/tests/http/world"
)

// skipBody names an event of a webhook that does not exist.
const skipBody = `{"name":"x","seq":1}`

// failingHook retries one event after the other, until it is skipped.
type failingHook struct{ seq atomic.Uint64 }

func (h *failingHook) Status(context.Context) ([]webhook.Status, error) {
	seq := h.seq.Load()
	return []webhook.Status{{
		Name: "payroll", Place: "https://payroll.test", Node: "n1", State: webhook.Pausing, Seq: seq, Lag: 3,
		Reason: "endpoint returned status 400", FailedSeq: seq + 1, Failures: 9,
	}}, nil
}

func (h *failingHook) Skip(_ context.Context, _ string, seq uint64) error {
	h.seq.Store(seq)
	return nil
}

func TestFailingWebhookIsReportedAndItsEventSkipped(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t, func(c *httpapi.Config) { c.Webhooks = new(failingHook) })
	for _, path := range []string{"/admin", "/health"} {
		world.WantParts(t, s.Page(world.AdminID, path), "The webhook payroll cannot deliver")
	}
	world.WantParts(t, s.Page(world.AdminID, "/admin/queue"), "Skip this event", `name="seq" value="1"`)

	s.Form(world.AdminID, "/admin/queue/skip", "hook=payroll&seq=1", http.StatusSeeOther)
	s.Form(world.AdminID, "/admin/queue/skip", "hook=payroll&seq=1", http.StatusConflict)
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin/audit")),
		"skipped an event of the webhook payroll #1")

	s.Want(s.Send(world.AdminID, "POST /webhooks/skip", `{"name":"payroll","seq":3}`), http.StatusConflict, "not_now")
	s.Want(s.Send(world.AdminID, "POST /webhooks/skip", `{"name":"other","seq":2}`), http.StatusNotFound, "not_found")
	world.WantParts(t, string(s.Must(world.AdminID, "POST /webhooks/skip", `{"name":"payroll","seq":2}`).Bytes),
		`"failed_seq":3`)
}
