package family_test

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
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestGatewayIsSetAndTriedOnItsPage(t *testing.T) {
	t.Parallel()
	s, server := world.NewSchool(t), gatewaytest.New(t)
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
		return string(s.Form(world.AdminID, path+"/trial", "phone=%2B62+812-3456-7890", status).Bytes)
	}
	world.WantParts(t, s.Page(world.AdminID, path+"?preset=wablas"), "/api/send-message", "secret key")

	s.Form(world.AdminID, path, settings("token", token), http.StatusSeeOther)
	world.WantParts(t, s.Page(world.AdminID, path), "address is not public")
	for field, value := range map[string]string{
		"url": "gateway", "headers": "Bearer", "body": "{text}", "pause_seconds": "61", "language": "jv",
		"absent_text": "{nama}", "late_text": "late", "retraction_text": "{name}",
	} {
		page := string(s.Form(world.AdminID, path, settings("token", token, field, value), http.StatusBadRequest).Bytes)
		world.WantParts(t, page, `id="wrong-`+field+`"`)
		world.WantAbsent(t, page, token)
	}
	for _, change := range [][]string{ // Each could reveal the stored token.
		{"url", "http://127.0.0.1:1/"}, {"url", server.Endpoint.URL + "/echo"}, {"headers", "Echo: {token}"},
		{"body", server.Endpoint.Body + "{token}"},
	} {
		world.WantParts(t, string(s.Form(world.AdminID, path, settings(change...), http.StatusBadRequest).Bytes),
			`id="wrong-token"`)
	}
	world.WantParts(t, string(s.Form(world.AdminID, path+"/trial", "phone=0", http.StatusBadRequest).Bytes),
		`id="wrong-trial"`)
	world.WantParts(t, try(http.StatusOK), "address is not public")

	s.Form(world.AdminID, path, settings("private", "true"), http.StatusSeeOther) // keeps the token
	world.WantAbsent(t, s.Page(world.AdminID, path), "address is not public")
	world.WantParts(t, try(http.StatusOK), "Apakah pesannya sampai?")
	server.AnswerWith(func(gateway.Message) gatewaytest.Answer { return gatewaytest.NoQuota })
	world.WantParts(t, try(http.StatusOK), "insufficient quota")
	if got := server.Taken(); len(got) != 1 || got[0].Phone != "6281234567890" || server.Attempts() != 2 {
		t.Errorf("%d attempts, taken: %q", server.Attempts(), got)
	}
	pages := s.Page(world.AdminID, path) + s.Page(world.AdminID,
		"/admin/audit") + string(s.Must(world.AdminID, "GET /logs", "").Bytes)
	world.WantParts(t, pages, "Messages are off", "Dear parent", "gateway.trial")
	world.WantAbsent(t, pages, token, "81234567890")

	s.Form(world.AdminID, path+"/delete", "delete=gateway", http.StatusSeeOther)
	try(http.StatusConflict)
}

func TestGatewayLearnsItsSuccessFromAConfirmedTrial(t *testing.T) {
	t.Parallel()
	s, server := world.NewSchool(t), gatewaytest.New(t)
	server.AnswerWith(func(gateway.Message) gatewaytest.Answer { return gatewaytest.Mumble })
	const path, request = "/admin/gateway", "Confirm a test message"
	set := func(address string) {
		request := url.Values{"url": {address}, "body": {server.Endpoint.Body}}.Encode()
		s.Form(world.AdminID, path, request+"&private=true&enabled=true&pause_seconds=5&language=id",
			http.StatusSeeOther)
	}
	wantTrial := func(want string) {
		t.Helper()
		world.WantParts(t, string(s.Must(world.AdminID, "POST /gateway/trial", `{"phone":"0812 3456 7890"}`).Bytes),
			want)
	}

	set(server.Endpoint.URL)
	wantTrial(`"sent":false,"fault":"unconfirmed"`)
	question := s.Form(world.AdminID, path+"/trial", "phone=081234567890", http.StatusOK).Bytes
	shape := regexp.MustCompile(`name="shape" value="(\w+)"`).FindSubmatch(question)
	if text := server.Taken()[0].Text; shape == nil || !strings.Contains(text, "\n") || !strings.Contains(text, "://") {
		t.Fatalf("the trial %q has led to %s", text, question)
	}
	answer := "shape=" + string(shape[1]) + "&arrived="
	world.WantParts(t, string(s.Form(world.AdminID, path+"/arrived", answer+"no", http.StatusOK).Bytes), "tidak sampai")
	world.WantParts(t, s.Page(world.AdminID, "/admin"), request)

	s.Form(world.AdminID, path+"/arrived", answer+"yes", http.StatusSeeOther)
	set(server.Endpoint.URL)
	world.WantAbsent(t, s.Page(world.AdminID, "/admin"), request)
	wantTrial(`{"sent":true}`)

	set(server.Endpoint.URL + "/other")
	s.Form(world.AdminID, path+"/arrived", answer+"yes", http.StatusConflict)
	world.WantParts(t, s.Page(world.AdminID, "/admin"), request)
	wantTrial(`"fault":"unconfirmed"`)
}

func TestGatewayFromTheAPINeedsASignOfSuccess(t *testing.T) {
	t.Parallel()
	s, server := world.NewSchool(t), gatewaytest.New(t)
	server.AnswerWith(func(gateway.Message) gatewaytest.Answer { return gatewaytest.Mumble })
	put, err := notices.SettingsItem(world.ItemKeys).Put(notices.Settings{Enabled: true, Gateway: server.Endpoint})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Node.Apply(cluster.Request{Command: attendance.SystemCommand("n1", "", put)}); err != nil {
		t.Fatal(err)
	}
	world.WantParts(t, s.Page(world.AdminID, "/admin"), "Confirm a test message")

	trial := s.Must(world.AdminID, "POST /gateway/trial", `{"phone":"0812 3456 7890"}`)
	world.WantParts(t, string(trial.Bytes), `"sent":false`, `"fault":"unconfirmed"`)
}

func TestGatewayPageWarnsOfAPlainTextToTheCloudAPI(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "PUT /gateway", fmt.Sprintf(`{"url":"http://127.0.0.1:1/","body":%q}`,
		`{"messaging_product":"whatsapp","to":"{phone}","text":{"body":"{text}"}}`))
	world.WantParts(t, s.Page(world.AdminID, "/admin/gateway"), "WhatsApp drops a plain text")
}

func TestLinkToTheDemosGatewayStaysAtTheLoadBalancer(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t, func(c *httpapi.Config) {
		c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})
	const address = "http://127.0.0.1:1/demo/gateway"
	s.Must(world.AdminID, "PUT /gateway",
		fmt.Sprintf(`{"url":%q,"body":"to={phone}&text={text}","private":true}`, address))

	world.WantParts(t, s.Page(world.AdminID, "/admin/gateway"), `href="`+address+`"`)
	proxied := s.Do(world.AdminID, "GET", "/admin/gateway", "", "X-Forwarded-For", "192.0.2.7")
	world.WantParts(t, string(proxied.Bytes), `href="/demo/gateway"`)
}

func TestMessageToTheCloudAPIIsShownAsAccepted(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "08:05")
	s.CallRolls(1, world.Monday, world.Monday, world.AniID)
	s.AddGuardian(world.AniID, world.AnisPhone)
	s.AddNotice(world.Monday, world.AniID, attendance.NoticeSent, "")
	s.WantWords(world.TeacherID, "/groups/1", "Told at")

	s.Must(world.AdminID, "PUT /gateway", fmt.Sprintf(`{"url":%q,"body":%q}`, gatewaytest.New(t).Endpoint.URL,
		`{"messaging_product":"whatsapp","to":"{phone}","template":{parameters}}`))
	s.WantWords(world.TeacherID, "/groups/1", "Accepted by WhatsApp at", "!"+texttest.Phrase(t, "untold.at", "Told at"))
	s.WantWords(world.TeacherID, "/desk/messages", "Accepted by WhatsApp at", "1 accepted by WhatsApp",
		"!"+texttest.English(t, "notices.sent", 1))
	s.WantWords(world.AdminID, "/desk", "1 accepted by WhatsApp",
		"!"+texttest.Phrase(t, "desk.told.one", "has been told"),
		"!"+texttest.English(t, "notices.sent", 1))
	s.WantWords(world.AdminID, "/admin/gateway", "The Cloud API is experimental")
}

func TestArrivalMessagesAreOfferedWithAGateOrWhileTheyAreOn(t *testing.T) {
	t.Parallel()
	s, server := world.NewSchool(t), gatewaytest.New(t)
	const page, box = "/admin/gateway?preset=other", `name="arrivals"`
	world.WantParts(t, s.Page(world.AdminID, page), box)
	s.Node.SetUp(s.T, settings.Gate.Put(false))
	world.WantAbsent(t, s.Page(world.AdminID, page), box)
	s.Must(world.AdminID, "PUT /gateway",
		fmt.Sprintf(`{"url":%q,"body":%q,"arrivals":true}`, server.Endpoint.URL, server.Endpoint.Body))
	world.WantParts(t, s.Page(world.AdminID, page), box)
}
