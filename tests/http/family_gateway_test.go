package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/export/gateway/gatewaytest"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestGatewayIsSetAndTriedThroughTheAPI(t *testing.T) {
	t.Parallel()
	s, server := world.NewSchool(t), gatewaytest.New(t)
	s.Want(s.Send(world.AdminID, "PUT /gateway", `{"preset":"other"}`), http.StatusBadRequest, "invalid_body")
	s.Want(s.Send(world.AdminID, "PUT /gateway", `{"preset":"fonnte"}`), http.StatusBadRequest, "invalid_body")
	s.Must(world.AdminID, "PUT /gateway",
		fmt.Sprintf(`{"preset":"fonnte","url":%q,"headers":"A: {token}","token":"s3cret",
		"body":"target={phone}&message={text}","private":true,"enabled":true,"lateness":true,"pause_seconds":0,
		"language":"en","absent_text":"{name}?","late_text":"{name}!","retraction_text":"{name}:\n{status}",
		"arrivals":true,"sent_home":true}`,
			server.Endpoint.URL))
	got := string(s.Must(world.AdminID, "GET /gateway", "").Bytes)
	world.WantParts(t, got, `"enabled":true`, `"pause_seconds":0`, `"retraction_text":"{name}:\n{status}"`)
	world.WantParts(t, got, `"arrivals":true`, `"sent_home":true`)
	world.WantAbsent(t, got, "s3cret")

	const to = `{"phone":"0812 3456 7890"}`
	world.WantParts(t, string(s.Must(world.AdminID, "POST /gateway/trial", to).Bytes), `{"sent":true}`)
	server.AnswerWith(func(gateway.Message) gatewaytest.Answer { return gatewaytest.Limit })
	world.WantParts(t, string(s.Must(world.AdminID, "POST /gateway/trial", to).Bytes), `"sent":false,"fault":"limit"`)

	s.Must(world.AdminID, "DELETE /gateway", "")
	s.Want(s.Send(world.AdminID, "GET /gateway", ""), http.StatusNotFound, "not_found")
}
