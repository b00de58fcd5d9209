package http_test

import (
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/export/gateway/gatewaytest"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/texts/texttest"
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
	wantParts(t, s.page(adminID, path), "address is not public")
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
	wantAbsent(t, s.page(adminID, path), "address is not public")
	wantParts(t, try(http.StatusOK), "Apakah pesannya sampai?")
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

func TestGatewayLearnsItsSuccessFromAConfirmedTrial(t *testing.T) {
	t.Parallel()
	s, server := newSchool(t), gatewaytest.New(t)
	server.AnswerWith(func(gateway.Message) gatewaytest.Answer { return gatewaytest.Mumble })
	const path, request = "/admin/gateway", "Confirm a test message"
	set := func(address string) {
		request := url.Values{"url": {address}, "body": {server.Endpoint.Body}}.Encode()
		s.form(adminID, path, request+"&private=true&enabled=true&pause_seconds=5&language=id", http.StatusSeeOther)
	}
	wantTrial := func(want string) {
		t.Helper()
		wantParts(t, string(s.must(adminID, "POST /gateway/trial", `{"phone":"0812 3456 7890"}`).body), want)
	}

	set(server.Endpoint.URL)
	wantTrial(`"sent":false,"fault":"unconfirmed"`)
	question := s.form(adminID, path+"/trial", "phone=081234567890", http.StatusOK).body
	shape := regexp.MustCompile(`name="shape" value="(\w+)"`).FindSubmatch(question)
	if text := server.Taken()[0].Text; shape == nil || !strings.Contains(text, "\n") || !strings.Contains(text, "://") {
		t.Fatalf("the trial %q has led to %s", text, question)
	}
	answer := "shape=" + string(shape[1]) + "&arrived="
	wantParts(t, string(s.form(adminID, path+"/arrived", answer+"no", http.StatusOK).body), "tidak sampai")
	wantParts(t, s.page(adminID, "/admin"), request)

	s.form(adminID, path+"/arrived", answer+"yes", http.StatusSeeOther)
	set(server.Endpoint.URL)
	wantAbsent(t, s.page(adminID, "/admin"), request)
	wantTrial(`{"sent":true}`)

	set(server.Endpoint.URL + "/other")
	s.form(adminID, path+"/arrived", answer+"yes", http.StatusConflict)
	wantParts(t, s.page(adminID, "/admin"), request)
	wantTrial(`"fault":"unconfirmed"`)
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

func TestGatewayFromTheAPINeedsASignOfSuccess(t *testing.T) {
	t.Parallel()
	s, server := newSchool(t), gatewaytest.New(t)
	server.AnswerWith(func(gateway.Message) gatewaytest.Answer { return gatewaytest.Mumble })
	put, err := notices.SettingsItem(itemKeys).Put(notices.Settings{Enabled: true, Gateway: server.Endpoint})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.node.apply(cluster.Request{Command: attendance.SystemCommand("n1", "", put)}); err != nil {
		t.Fatal(err)
	}
	wantParts(t, s.page(adminID, "/admin"), "Confirm a test message")

	trial := s.must(adminID, "POST /gateway/trial", `{"phone":"0812 3456 7890"}`)
	wantParts(t, string(trial.body), `"sent":false`, `"fault":"unconfirmed"`)
}

func TestGatewayPageWarnsOfAPlainTextToTheCloudAPI(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "PUT /gateway", fmt.Sprintf(`{"url":"http://127.0.0.1:1/","body":%q}`,
		`{"messaging_product":"whatsapp","to":"{phone}","text":{"body":"{text}"}}`))
	wantParts(t, s.page(adminID, "/admin/gateway"), "WhatsApp drops a plain text")
}

func TestLinkToTheDemosGatewayStaysAtTheLoadBalancer(t *testing.T) {
	t.Parallel()
	s := newSchool(t, func(c *httpapi.Config) {
		c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})
	const address = "http://127.0.0.1:1/demo/gateway"
	s.must(adminID, "PUT /gateway", fmt.Sprintf(`{"url":%q,"body":"to={phone}&text={text}","private":true}`, address))

	wantParts(t, s.page(adminID, "/admin/gateway"), `href="`+address+`"`)
	proxied := s.do(adminID, "GET", "/admin/gateway", "", "X-Forwarded-For", "192.0.2.7")
	wantParts(t, string(proxied.body), `href="/demo/gateway"`)
}

func TestMessageToTheCloudAPIIsShownAsAccepted(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "08:05")
	s.callRolls(1, monday, monday, aniID)
	s.addGuardian(aniID, anisPhone)
	s.addNotice(monday, aniID, attendance.NoticeSent, "")
	s.wantWords(teacherID, "/groups/1", "Told at")

	s.must(adminID, "PUT /gateway", fmt.Sprintf(`{"url":%q,"body":%q}`, gatewaytest.New(t).Endpoint.URL,
		`{"messaging_product":"whatsapp","to":"{phone}","template":{parameters}}`))
	s.wantWords(teacherID, "/groups/1", "Accepted by WhatsApp at", "!"+texttest.Phrase(t, "untold.at", "Told at"))
	s.wantWords(teacherID, "/desk/messages", "Accepted by WhatsApp at", "1 accepted by WhatsApp",
		"!"+texttest.English(t, "notices.sent", 1))
	s.wantWords(adminID, "/desk", "1 accepted by WhatsApp", "!"+texttest.Phrase(t, "desk.told.one", "has been told"),
		"!"+texttest.English(t, "notices.sent", 1))
	s.wantWords(adminID, "/admin/gateway", "The Cloud API is experimental")
}

func TestArrivalMessagesAreOfferedWithAGateOrWhileTheyAreOn(t *testing.T) {
	t.Parallel()
	s, server := newSchool(t), gatewaytest.New(t)
	const page, box = "/admin/gateway?preset=other", `name="arrivals"`
	wantParts(t, s.page(adminID, page), box)
	s.node.setUp(s.t, settings.Gate.Put(false))
	wantAbsent(t, s.page(adminID, page), box)
	s.must(adminID, "PUT /gateway",
		fmt.Sprintf(`{"url":%q,"body":%q,"arrivals":true}`, server.Endpoint.URL, server.Endpoint.Body))
	wantParts(t, s.page(adminID, page), box)
}
