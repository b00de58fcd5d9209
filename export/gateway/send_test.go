package gateway_test

import (
	"encoding/json"
	"errors"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/url"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/export/gateway/gatewaytest"
)

const token = "t0k+en/.s3cret&key"

var message = gateway.Message{
	ID: "e1-27", Phone: "6281234567890",
	Text: "Ni'mah \"N\" \\ &target=1 +100% {token} {phone}\n\",\"chatId\":\"x é 😀",
}

// served returns the endpoint with the host of a server on loopback.
func served(t *testing.T, e gateway.Endpoint, h http.HandlerFunc) gateway.Endpoint {
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	e.URL = server.URL + strings.TrimPrefix(e.URL, e.Origin())
	e.Token, e.Private = token, true
	return e
}

// accepting returns a handler that shows each request to see, and reports a success.
func accepting(see func(*http.Request)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		see(r)
		_, _ = io.WriteString(w, `{"status":true}`)
	}
}

func TestPresetsSendWhatTheirGatewaysDocument(t *testing.T) {
	type request struct{ path, tokenHeader, media, phoneField, phone, textField string }
	form := "application/x-www-form-urlencoded"
	want := map[string]request{
		"fonnte": {"/send", "Authorization", form, "target", message.Phone, "message"},
		"wablas": {"/api/send-message", "Authorization", form, "phone", message.Phone, "message"},
		"waha":   {"/api/sendText", "X-Api-Key", "application/json", "chatId", message.Phone + "@c.us", "text"},
	}
	for key, w := range want {
		t.Run(key, func(t *testing.T) {
			calls := make(chan bool, 1)
			e := served(t, preset(t, key), func(reply http.ResponseWriter, r *http.Request) {
				calls <- true
				fields := fieldsOf(t, r)
				if r.Method != http.MethodPost || r.URL.Path != w.path || r.Header.Get("Content-Type") != w.media ||
					r.Header.Get(w.tokenHeader) != token || r.Header.Get(gateway.IDHeader) != message.ID ||
					fields[w.phoneField] != w.phone || fields[w.textField] != message.Text {
					t.Errorf("%s %s\n%v\n%q", r.Method, r.URL, r.Header, fields)
				}
				_, _ = io.WriteString(reply, `{"status":true,"id":"A1"}`)
			})
			if err := errors.Join(e.Check(), e.Send(t.Context(), message)); err != nil || len(calls) != 1 {
				t.Errorf("%d requests: %v", len(calls), err)
			}
		})
	}
}

// fieldsOf returns the fields of a body. Like PHP, it takes the last of a repeated field.
func fieldsOf(t *testing.T, r *http.Request) map[string]string {
	body, _ := io.ReadAll(r.Body)
	fields := map[string]string{}
	if json.Unmarshal(body, &fields) == nil {
		return fields
	}
	values, err := url.ParseQuery(string(body))
	if err != nil {
		t.Error(err)
	}
	for name, v := range values {
		fields[name] = v[len(v)-1]
	}
	return fields
}

func TestValuesStayTextInTheURL(t *testing.T) {
	got := make(chan *url.URL, 1)
	e := served(t, gateway.Endpoint{URL: "http://host/{token}/send?to={phone}&text={text}"},
		accepting(func(r *http.Request) { got <- r.URL }))
	if err := errors.Join(e.Check(), e.Send(t.Context(), message)); err != nil {
		t.Fatal(err)
	}
	if u := <-got; u.Path != "/"+token+"/send" || u.Query().Get("text") != message.Text || len(u.Query()) != 2 {
		t.Errorf("URL %s", u)
	}
}

func TestValuesStayTextInJSONWithinAnotherValue(t *testing.T) {
	const inner = `[{"to":{phone},"text":"{text}"}]`
	for _, e := range []gateway.Endpoint{
		{URL: "http://host/", Body: "key={token}&data=" + inner},
		{URL: "http://host/", Body: `data=%5B%7B%22to%22:{phone},%22text%22:%22{text}%22%7D%5D`},
		{URL: "http://host/?data=" + inner},
		{URL: "http://host/", Body: `{"data":"[{\"to\":{phone},\"text\":\"{text}\"}]"}`},
	} {
		got := make(chan string, 1)
		e = served(t, e, accepting(func(r *http.Request) {
			got <- fieldsOf(t, r)["data"] + r.URL.Query().Get("data")
		}))
		if err := errors.Join(e.Check(), e.Send(t.Context(), message)); err != nil {
			t.Fatal(err)
		}

		var data []struct{ Text string }
		if err := json.Unmarshal([]byte(<-got), &data); err != nil || len(data) != 1 || data[0].Text != message.Text {
			t.Errorf("%s %s: %q, %v", e.URL, e.Body, data, err)
		}
	}
}

func TestErrorHasNoPartOfATokenInAnyForm(t *testing.T) {
	e := served(t, gateway.Presets()[0].Endpoint, func(w http.ResponseWriter, _ *http.Request) {
		echo := token + " " + url.QueryEscape(url.QueryEscape("s3cret&"))
		_ = json.NewEncoder(w).Encode(map[string]string{"error": echo})
	})
	// The text is a part of the token.
	if err := e.Send(t.Context(), gateway.Message{Text: "3"}); err == nil || strings.Contains(err.Error(), "cret") {
		t.Error(err)
	}
}

// waha returns the body with which WAHA reports an exception.
func waha(message string) string {
	return `{"statusCode":500,"exception":{"message":"` + message + `","name":"Error"}}`
}

// evolution returns the body with which Evolution API reports an error.
func evolution(message string) string {
	return `{"error":"Bad Request","response":{"message":` + message + `}}`
}

func TestResponsesAreClassified(t *testing.T) {
	down, refused, unknown := gateway.ErrUnavailable, gateway.ErrRefused, gateway.ErrUnknown
	for _, tc := range []struct {
		status int
		body   string
		class  error
		fault  gateway.Fault
	}{
		{200, `{"detail":"queued","id":["1"],"process":"pending","status":true}`, nil, ""},
		{200, `{"status":true,"message":"pending","data":{"quota":8,"messages":[{"status":"pending"}]}}`, nil, ""},
		{201, `{"key":{"id":"A"},"message":{"text":"error"},"status":"PENDING"}`, nil, ""},
		{200, `{"status":200,"error":null}`, nil, ""},
		{200, `{"error":false}`, nil, ""},
		{200, `OK`, nil, ""},
		{204, ``, unknown, gateway.Unconfirmed},
		{200, `{"Status":false,"reason":"token invalid"}`, down, gateway.WrongToken},
		{200, "\ufeff" + `{"status":false,"reason":"insufficient quota"}`, down, gateway.NoQuota},
		{200, `{"status":false,"reason":"disconnected device"}`, down, gateway.Disconnected},
		{200, `{"status":false,"reason":"target invalid"}`, refused, gateway.WrongNumber},
		{200, `{"success":false}`, refused, gateway.Other},
		{200, `{"status":"error","message":"Nomor tidak terdaftar"}`, refused, gateway.WrongNumber},
		{200, `{"error":"bad input"}`, refused, gateway.Other},
		{200, "\n<!DOCTYPE html><title>Hotspot</title>", unknown, gateway.WrongURL},
		{301, ``, down, gateway.WrongURL},
		{302, ``, unknown, gateway.WrongURL},
		{400, `{"message":["a","b"]}`, refused, gateway.Other},
		{401, ``, down, gateway.WrongToken},
		{404, ``, down, gateway.WrongURL},
		{422, `{"error":"Session status is not as expected","status":"STOPPED"}`, down, gateway.Disconnected},
		{429, ``, down, gateway.RateLimited},
		{500, ``, unknown, gateway.Unclear},
		{500, `{"status":false,"message":"token invalid or device expired"}`, down, gateway.WrongToken},
		{500, `{"status":false,"message":"device disconnected"}`, down, gateway.Disconnected},
		{500, waha("invalid chatId"), refused, gateway.WrongNumber},
		{400, `{"message":"cannot send to 6281234567890"}`, refused, gateway.WrongNumber},
		{404, `{"message":"Number not found"}`, refused, gateway.WrongNumber},
		{200, `{"status":false,"reason":"request timed out"}`, unknown, gateway.Unclear},
		// The words of a server's error prove nothing.
		{500, waha("Protocol error: Session closed"), unknown, gateway.Unclear},
		{500, waha("Unexpected token in the phone's answer"), unknown, gateway.Unclear},
		// github.com/devlikeapro/waha, issues 1714, 2094 and 2214, and github.com/rmyndharis/OpenWA, issue 580
		{500, waha("2 UNKNOWN: no LID found for 62812@s.whatsapp.net from server"), refused, gateway.WrongNumber},
		{500, waha("Evaluation failed: Error: No LID for user"), refused, gateway.WrongNumber},
		// WAHA's issues 1904, 1992 and 2050, and its manual on message capping
		{500, waha("2 UNKNOWN: server returned error 463"), refused, gateway.Restricted},
		{500, waha("2 UNKNOWN: server returned error 475"), refused, gateway.Restricted},
		// github.com/chrishubert/whatsapp-api, issues 352 and 355: the message was delivered.
		{500, waha("Cannot read properties of undefined (reading 'serialize')"), unknown, gateway.Unclear},
		{500, `{"success":false,"error":"Evaluation failed: TypeError"}`, unknown, gateway.Unclear},
		{502, `<html>`, unknown, gateway.NoAnswer},
		{503, `{"message":"queue timeout"}`, down, gateway.Unreachable},
		{504, ``, unknown, gateway.NoAnswer},
		// Cloudflare's manual on its 5xx errors
		{520, `error code: 520`, unknown, gateway.NoAnswer},
		{521, `error code: 521`, down, gateway.Unreachable},
		{522, `{"title":"Error 522","detail":"Connection timed out"}`, down, gateway.Unreachable},
		{523, ``, down, gateway.Unreachable},
		{524, ``, unknown, gateway.NoAnswer},
		{525, ``, down, gateway.Unreachable},
		{526, ``, down, gateway.Unreachable},
		{530, `error code: 1033`, down, gateway.Unreachable},
		{403, `error code: 1020`, down, gateway.Unreachable},
		// nginx, ngrok and Envoy. Issue 1628 of ngrok's manual reports 8012 with the status 400.
		{400, `<html><head><title>400 Bad Request</title></head></html>`, down, gateway.Unreachable},
		{413, `<html><h1>413</h1></html>`, down, gateway.Unreachable},
		{404, `<html><h1>phone not found</h1></html>`, down, gateway.WrongURL},
		{500, `<html><h1>token invalid</h1></html>`, unknown, gateway.Unclear},
		{404, "offline\nERR_NGROK_3200", down, gateway.Unreachable},
		{400, "ERR_NGROK_8012", down, gateway.Unreachable},
		{502, "<html>ERR_NGROK_8012</html>", down, gateway.Unreachable},
		{200, "<html>ERR_NGROK_6024</html>", down, gateway.Unreachable},
		{503, "ERR_NGROK_3004", unknown, gateway.NoAnswer},
		{503, "reset reason: connection termination", unknown, gateway.NoAnswer},
		{502, "dial tcp: connection refused", down, gateway.Unreachable},
		{500, "database: connection refused", unknown, gateway.Unclear},
		{511, "", down, gateway.Unreachable},
		// A page is never a success. Other markup needs a sign.
		{200, `<HTML>OK</HTML>`, unknown, gateway.WrongURL},
		{200, `<div>Pesan terkirim</div>`, nil, ""},
		{200, `<div>Pesan tidak terkirim</div>`, unknown, gateway.Unconfirmed},
		{200, "<!-- portal -->\n<HTML>OK</HTML>", unknown, gateway.WrongURL},
		{200, `<?xml version="1.0"?><!DOCTYPE html><p>success`, unknown, gateway.WrongURL},
		{200, `<script>location="/login"</script>`, unknown, gateway.Unconfirmed},
		{200, `<meta http-equiv="refresh" content="0">`, unknown, gateway.Unconfirmed},
		{201, `<Message><Body>a</Body><Status>queued</Status></Message>`, nil, ""},
		// Evolution API's issues 1286 and 2229
		{400, evolution(`["Error: Connection Closed"]`), down, gateway.Disconnected},
		{500, evolution(`"Connection Closed"`), down, gateway.Disconnected},
		{400, evolution(`["Error: Timed Out"]`), unknown, gateway.Unclear},
		{400, evolution(`[{"exists":false,"number":"628"}]`), refused, gateway.WrongNumber},
		{400, `{"errors":[{"detail":"insufficient quota"}]}`, down, gateway.NoQuota},
		{200, `[{"success":false,"data":{"reason":"target invalid"}}]`, refused, gateway.WrongNumber},
		{200, `{"status":"1005","message":"WhatsApp Instance Not Started"}`, down, gateway.Disconnected},
		// An unlinked phone at go-whatsapp-web-multidevice, Whapi, WPPConnect, whatsapp-api, WAHA and Evolution API
		{401, `{"code":"AUTHENTICATION_ERROR","message":"you are not logged in"}`, down, gateway.Disconnected},
		{401, `{"message":"you are not connect to services server"}`, down, gateway.Disconnected},
		{404, `{"code":"DEVICE_NOT_FOUND","message":"device not found"}`, down, gateway.Disconnected},
		{401, `{"error":{"code":401,"message":"need channel authorization"}}`, down, gateway.Disconnected},
		{404, `{"response":null,"status":"Disconnected"}`, down, gateway.Disconnected},
		{404, `{"success":false,"error":"session_not_connected"}`, down, gateway.Disconnected},
		{404, `{"success":false,"error":"session_not_found"}`, down, gateway.Disconnected},
		{404, `{"success":false,"error":"session closed"}`, down, gateway.Disconnected},
		{404, `{"message":"We didn't find a session","error":"Not Found"}`, down, gateway.Disconnected},
		{404, evolution(`["The \"school-phone\" instance does not exist"]`), down, gateway.Disconnected},
		{401, `{"error":true,"message":"phone isn't connected"}`, down, gateway.Disconnected},
		// A wrong token or URL may also mention a session.
		{401, `{"error":"wrong session or token"}`, down, gateway.WrongToken},
		{401, `{"message":"You are not logged in: send an API key"}`, down, gateway.WrongToken},
		{404, `{"message":"Cannot POST /api/session/send","error":"Not Found"}`, down, gateway.WrongURL},
		{500, waha("session closed"), unknown, gateway.Unclear},
		// A retry would add a copy to the gateway's queue.
		{200, `{"message":"device disconnected, message queued"}`, unknown, gateway.Unconfirmed},
		{200, `{"status":1,"message":"device disconnected, will be sent on reconnect"}`, unknown, gateway.Unconfirmed},
		{200, `{"status":1,"message":"device disconnected"}`, unknown, gateway.Unconfirmed},
		{200, `{"status":0,"message":"device disconnected"}`, down, gateway.Disconnected},
		{200, `{"error":"0","id":"A1"}`, nil, ""},
		// A sign of a failure counts.
		{200, `{"status":"1005"}`, unknown, gateway.Unconfirmed},
		{200, `{"id":"A1","delivery_status":"failed"}`, unknown, gateway.Unconfirmed},
		{200, `{"isSuccess":false}`, unknown, gateway.Unconfirmed},
	} {
		e := served(t, plain, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Location", "/send")
			w.WriteHeader(tc.status)
			_, _ = io.WriteString(w, tc.body)
		})
		err := e.Send(t.Context(), message)
		if failure, _ := errors.AsType[*gateway.Error](err); !errors.Is(err, tc.class) ||
			err != nil && failure.Fault != tc.fault {
			t.Errorf("%d %s: %#v", tc.status, tc.body, err)
		}
	}
}

func TestOutcomeIsUnknownOnlyAfterAConnection(t *testing.T) {
	s := gatewaytest.New(t)
	s.AnswerWith(func(gateway.Message) gatewaytest.Answer { return gatewaytest.Lose })
	public := s.Endpoint
	public.Private = false
	secure := httptest.NewUnstartedServer(nil)
	secure.Config.ErrorLog = log.New(io.Discard, "", 0)
	secure.StartTLS()
	defer secure.Close()
	untrusted := s.Endpoint
	untrusted.URL = secure.URL
	notTLS := s.Endpoint
	notTLS.URL = strings.Replace(notTLS.URL, "http:", "https:", 1)

	for fault, e := range map[gateway.Fault]gateway.Endpoint{
		gateway.NoAnswer: s.Endpoint, gateway.NotPublic: public, gateway.Untrusted: untrusted,
		gateway.Unreachable: notTLS, gateway.Misconfigured: {},
	} {
		err := e.Send(t.Context(), message)
		failure, ok := errors.AsType[*gateway.Error](err)
		if !ok || failure.Fault != fault || errors.Is(err, gateway.ErrUnknown) != (fault == gateway.NoAnswer) {
			t.Errorf("%s: %#v", fault, err)
		}
	}
	if taken := s.Taken(); len(taken) != 1 || !reflect.DeepEqual(taken[0], message) {
		t.Errorf("taken: %q", taken)
	}
}

func TestErrorHasThePauseAndNoSecret(t *testing.T) {
	e := served(t, gateway.Presets()[0].Endpoint, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Retry-After", "7")
		w.WriteHeader(http.StatusTooManyRequests)
		echo := []string{"limit:", token, "s3cret&key", r.FormValue("target"), r.FormValue("message")}
		_ = json.NewEncoder(w).Encode(map[string]string{"message": strings.Join(echo, " ")})
	})
	failure, _ := errors.AsType[*gateway.Error](e.Send(t.Context(), message))
	if failure.RetryAfter != 7*time.Second || failure.Error() != "gateway is unavailable: status 429: limit: … … … …" {
		t.Errorf("%v after %v", failure, failure.RetryAfter)
	}
}

func TestCheckNamesTheField(t *testing.T) {
	const form = "to={phone}&text={text}"
	for want, endpoints := range map[string][]gateway.Endpoint{
		"url missing": {{Body: form}},
		"url not_url": {
			{URL: "ftp://h/", Body: form}, {URL: "https://u:p@h/", Body: form}, {URL: "h/send", Body: form},
			{URL: "https://{phone}.example/", Body: form},
		},
		"token missing":       {{URL: "https://h/", Headers: "A: {token}", Body: form}},
		"token control":       {{URL: "https://h/", Headers: "A: {token}", Body: form, Token: "a\r\nB: c"}},
		"headers not_headers": {{URL: "https://h/", Headers: "Bearer x", Body: form}},
		"headers placeholder": {{URL: "https://h/", Headers: "A: {text}", Body: form}},
		"headers choice":      {{URL: "https://h/", Headers: "Content-Type: text/xml", Body: form}},
		"body requires":       {{URL: "https://h/", Body: "to={phone}"}},
		"body placeholder": {
			{URL: "https://h/", Body: form + "&x={nama}"}, {URL: "https://h/", Body: "to={{phone}}&text={text}"},
			{URL: "https://h/", Body: form + "&x={parameters}"},
			{URL: "https://h/", Body: `{"to":"{phone}","x":"{parameters}"}`},
		},
		"url placeholder": {preset(t, "whatsapp")},
		"body not_body": {
			{URL: "https://h/", Body: `{"to":"{phone}","text":{text}}`},
			{URL: "https://h/", Body: `data={"to":"{phone}","text":{text}}`},
			{URL: "https://h/", Body: `data={'to':'{phone}','text':'{text}'}`},
			{URL: "https://h/", Body: "to={phone}\ntext={text}"},
			{URL: "https://h/", Headers: "Content-Type: application/json", Body: form},
		},
	} {
		for _, e := range endpoints {
			if field, _ := errors.AsType[invalid.Field](e.Check()); field.Name+" "+string(field.Code) != want {
				t.Errorf("%+v: %v, want %s", e, e.Check(), want)
			}
		}
	}
}

func TestStoredTemplateThatCheckNowRefusesKeepsSending(t *testing.T) {
	var got string
	e := gateway.Endpoint{URL: "https://h/", Body: `data={'to':'{phone}','text':'{text}'}`}
	e = served(t, e, accepting(func(r *http.Request) { got = r.PostFormValue("data") }))

	err := e.Send(t.Context(), gateway.Message{Phone: "628", Text: "Ani"})
	if err != nil || got != `{'to':'628','text':'Ani'}` || e.Check() == nil {
		t.Errorf("sent %q: %v; Check returns %v", got, err, e.Check())
	}
}

func TestStoredEndpointMakesThePreviousReleaseRequireASign(t *testing.T) {
	want := gateway.Endpoint{URL: "https://gateway.example", Body: "to={phone}", Token: token, Shape: "abc"}
	stored, err := json.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}

	var got gateway.Endpoint
	if err := json.Unmarshal(stored, &got); err != nil {
		t.Fatal(err)
	}
	if got != want || !strings.Contains(string(stored), `"needs_sign":true`) {
		t.Errorf("stored %s, and read %+v", stored, got)
	}
}
