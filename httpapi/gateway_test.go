package httpapi_test

import (
	"fmt"
	"net/http"
	"net/url"
	"testing"

	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/export/gateway/gatewaytest"
)

// gatewayForm sets a gateway on loopback that is not marked as private, so no request can reach it.
const gatewayForm = "url=http://127.0.0.1:1/&body=to%3D{phone}%26text%3D{text}&pause_seconds=5&language=id"

func TestGatewayIsSetAndTriedOnItsPage(t *testing.T) {
	t.Parallel()
	s, server := newSchool(t), gatewaytest.New(t)
	const path, token = "/admin/gateway", "token-of-a-test"
	settings := func(changes ...string) string {
		v := url.Values{
			"url": {server.Endpoint.URL}, "headers": {"A: {token}\r\nB: b"}, "body": {server.Endpoint.Body},
			"pause_seconds": {"3"}, "language": {"en"},
		}
		for i := 0; i < len(changes); i += 2 {
			v.Set(changes[i], changes[i+1])
		}
		return v.Encode()
	}
	try := func(status int) string {
		return string(s.form(adminID, path+"/trial", "phone=%2B62+812-3456-7890", status).body)
	}
	wantParts(t, s.page(adminID, path+"?preset=wablas"), "/api/send-message", "secret key")

	s.form(adminID, path, settings("token", token), http.StatusSeeOther)
	for field, value := range map[string]string{
		"url": "gateway", "headers": "Bearer", "body": "{text}", "pause_seconds": "61", "language": "jv",
		"absent_text": "{nama}", "late_text": "late", "retraction_text": "{name}",
	} {
		page := string(s.form(adminID, path, settings("token", token, field, value), http.StatusBadRequest).body)
		wantParts(t, page, `id="wrong-`+field+`"`)
		wantAbsent(t, page, token)
	}
	for _, change := range [][]string{ // Each could reveal the stored token.
		{"url", "http://127.0.0.1:1/"}, {"url", server.Endpoint.URL + "/echo"}, {"headers", "Echo: {token}"},
		{"body", server.Endpoint.Body + "{token}"},
	} {
		wantParts(t, string(s.form(adminID, path, settings(change...), http.StatusBadRequest).body), `id="wrong-token"`)
	}
	wantParts(t, string(s.form(adminID, path+"/trial", "phone=0", http.StatusBadRequest).body), `id="wrong-trial"`)
	wantParts(t, try(http.StatusOK), "address is not public")

	s.form(adminID, path, settings("private", "true"), http.StatusSeeOther) // keeps the token
	try(http.StatusSeeOther)
	server.AnswerWith(func(gateway.Message) gatewaytest.Answer { return gatewaytest.NoQuota })
	wantParts(t, try(http.StatusOK), "insufficient quota")
	if got := server.Taken(); len(got) != 1 || got[0].Phone != "6281234567890" || server.Attempts() != 2 {
		t.Errorf("%d attempts, taken: %q", server.Attempts(), got)
	}
	pages := s.page(adminID, path) + s.page(adminID, "/admin/audit") + string(s.must(adminID, "GET /logs", "").body)
	wantParts(t, pages, "Messages are off", "Dear parent", "gateway.trial")
	wantAbsent(t, pages, token, "81234567890")

	s.form(adminID, path+"/delete", "delete=gateway", http.StatusSeeOther)
	try(http.StatusConflict)
}

func TestGatewayIsSetAndTriedThroughTheAPI(t *testing.T) {
	t.Parallel()
	s, server := newSchool(t), gatewaytest.New(t)
	s.want(s.send(adminID, "PUT /gateway", `{"preset":"other"}`), http.StatusBadRequest, "invalid_body")
	s.want(s.send(adminID, "PUT /gateway", `{"preset":"fonnte"}`), http.StatusBadRequest, "invalid_body")
	s.must(adminID, "PUT /gateway", fmt.Sprintf(`{"preset":"fonnte","url":%q,"headers":"A: {token}","token":"s3cret",
		"body":"target={phone}&message={text}","private":true,"enabled":true,"lateness":true,"pause_seconds":0,
		"language":"en","absent_text":"{name}?","late_text":"{name}!","retraction_text":"{name}:\n{status}",
		"arrivals":true,"sent_home":true}`,
		server.Endpoint.URL))
	got := string(s.must(adminID, "GET /gateway", "").body)
	wantParts(t, got, `"enabled":true`, `"pause_seconds":0`, `"retraction_text":"{name}:\n{status}"`)
	wantParts(t, got, `"arrivals":true`, `"sent_home":true`)
	wantAbsent(t, got, "s3cret")

	const to = `{"phone":"0812 3456 7890"}`
	wantParts(t, string(s.must(adminID, "POST /gateway/trial", to).body), `{"sent":true}`)
	server.AnswerWith(func(gateway.Message) gatewaytest.Answer { return gatewaytest.Limit })
	wantParts(t, string(s.must(adminID, "POST /gateway/trial", to).body), `"sent":false,"fault":"limit"`)

	s.must(adminID, "DELETE /gateway", "")
	s.want(s.send(adminID, "GET /gateway", ""), http.StatusNotFound, "not_found")
}
