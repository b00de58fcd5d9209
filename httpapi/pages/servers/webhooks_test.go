package servers_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestWebhooks(t *testing.T) {
	t.Parallel()
	w := world.New(t, world.WithHooks)
	r := w.Get(world.AdminID, "/api/v1/webhooks")
	w.Want(r, http.StatusOK, "")
	items, _ := r.At("items").([]any)
	if len(items) != 2 {
		t.Fatalf("webhooks: %s", r.Bytes)
	}
	second, _ := items[1].(map[string]any)
	got := fmt.Sprintf("%v %v %v %v", second["name"], second["state"], second["lag_events"], second["failed_at"])
	if got != "sms waiting 5 2026-11-22T23:00:00.000Z" {
		t.Errorf("webhook: %v", second)
	}
	for _, who := range []int{world.AniID, world.TeacherID} {
		w.Want(w.Get(who, "/api/v1/webhooks"), http.StatusForbidden, "forbidden")
	}
}
