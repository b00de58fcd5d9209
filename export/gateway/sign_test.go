package gateway_test

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hadir-school/hadir/export/gateway"
)

// plain is an endpoint without a preset.
var plain = gateway.Endpoint{URL: "https://h/", Body: "to={phone}&text={text}"}

var (
	trial = gateway.Message{
		Phone: "6281200000001", Text: "This is a trial about Sample Pupil.\nSchool", Kind: gateway.Trial,
	}
	absence = gateway.Message{
		Phone: "6281200000002", Kind: gateway.AbsenceWithLink, Language: "id",
		Text: "Dear parent, Ani is not at school (session 2).\nhttps://s.test/k/Kunci-Key9",
		Params: []gateway.Param{
			{Name: "name", Value: "Ani\t Putri\n"}, {Name: "class", Value: " "}, {Name: "date", Value: "Monday     1"},
			{Name: "link", Value: "https://s.test/k/Kunci-Key9"},
		},
	}
)

func preset(t *testing.T, key string) gateway.Endpoint {
	e, ok := gateway.PresetOf(key)
	if !ok {
		t.Fatalf("no preset %s", key)
	}
	return e
}

// scripted is a new endpoint whose gateway answers as a test chooses.
type scripted struct {
	gateway.Endpoint
	t    *testing.T
	next atomic.Pointer[http.HandlerFunc]
}

func script(t *testing.T, e gateway.Endpoint) *scripted {
	s := &scripted{t: t}
	s.Endpoint = served(t, e, func(w http.ResponseWriter, r *http.Request) { (*s.next.Load())(w, r) })
	s.URL = strings.Replace(s.URL, "{PHONE_NUMBER_ID}", "1", 1)
	return s
}

// try sends a message. In the body of the answer, TEXT stands for its text and START for the beginning of that.
func (s *scripted) try(m gateway.Message, status int, body string) (shape string, failure gateway.Error) {
	text := strings.ReplaceAll(m.Text, "\n", `\n`)
	s.next.Store(new(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_, _ = strings.NewReplacer("TEXT", text, "START", text[:30], "PHONE", m.Phone).WriteString(w, body)
	})))
	shape, err := s.Try(s.t.Context(), m)
	if found, ok := errors.AsType[*gateway.Error](err); ok {
		failure = *found
	} else if err != nil {
		s.t.Fatal(err)
	}
	return shape, failure
}

// want checks that some answers are successes, and that others are not understood.
func (s *scripted) want(status int, successes, others []string) {
	s.t.Helper()
	for _, body := range successes {
		if _, failure := s.try(absence, status, body); failure.Class != nil {
			s.t.Errorf("%s: %v", body, &failure)
		}
	}
	for _, body := range others {
		if _, failure := s.try(absence, status, body); failure.Fault != gateway.Unconfirmed ||
			!errors.Is(&failure, gateway.ErrUnknown) {
			s.t.Errorf("%s: %#v, want the fault unconfirmed", body, failure)
		}
	}
}

func TestEachPresetNeedsItsOwnSign(t *testing.T) {
	strange := []string{`OK`, `{}`, `{"success":true}`, `{"status":"1005"}`}
	for key, successes := range map[string][]string{
		"fonnte": {`{"detail":"success! message in queue","id":["80"],"process":"pending","status":true}`},
		"wablas": {`{"status":true,"data":{"messages":[{"id":"a","message":"TEXT","status":"pending"}]}}`},
		"waha": {
			`{"id":{"fromMe":true,"id":"3EB0"},"ack":0,"body":"TEXT"}`, `{"id":"true_PHONE@c.us_3EB0"}`,
			`{"key":{"id":"3EB0"},"message":{"extendedTextMessage":{"text":"TEXT"}},"status":"PENDING"}`, ``,
		},
		"whatsapp": {`{"messages":[{"id":"wamid.1"}]}`, `{"messages":[{"id":"wamid.1","message_status":"accepted"}]}`},
	} {
		s := script(t, preset(t, key))
		s.want(http.StatusCreated, successes, strange)
		s.want(http.StatusOK, nil, []string{
			``, `{"status":true,"data":[{"status":"failed"}]}`,
			`{"messages":[{"id":"wamid.1","message_status":"held_for_quality_assessment"}]}`,
			`{"messages":[{"id":"wamid.1","message_status":"paused"}]}`,
		})
		if shape, _ := s.try(trial, http.StatusCreated, successes[0]); shape != "" || s.NeedsTrial() {
			t.Errorf("%s asks for a confirmation", key)
		}
	}
}

func TestNewGatewayNeedsWordsOfSuccess(t *testing.T) {
	script(t, plain).want(http.StatusOK, []string{
		`OK`, `true`, `{"status":true}`, `{"code":200,"error":null}`, `{"success":1}`, `{"error":false}`,
		`{"status":"PENDING","message":"TEXT"}`, `{"message":"Pesan berhasil dikirim"}`,
	}, []string{
		``, `{}`, `false`, `{"id":"A1"}`, `{"status":"1005"}`, `{"status":0}`, `{"success":0}`, `{"message":"TEXT"}`,
		`{"status":200,"message":"Message not sent"}`, `{"status":true,"data":{"sent":false}}`,
		`{"status":"ok","message":"device disconnected"}`, `{"code":200,"ack":"fatal_error"}`, `Pesan tidak terkirim`,
	})
}

func TestConfirmedTrialTeachesTheShape(t *testing.T) {
	for _, tc := range []struct {
		trial             string
		successes, others []string
	}{
		{
			`{"status":"1000","ack":"done","id":"A1","at":"2026-08-17 08:00","to":"PHONE","message":"TEXT","quota":9}`,
			[]string{
				`{"id":7,"status":"1000","ack":"done","at":"2026-09-01 11:30","message":"TEXT","quota":8,"preview":{}}`,
				`{"status":"1000","ack":"done","id":"B2","message":"START…"}`,
			},
			[]string{
				`{"status":"1005","ack":"done","id":"B2"}`, `{"status":"1000","ack":"done","id":null}`,
				`{"status":"1000","ack":"done","id":0}`, `{"status":"1000","ack":"done","id":"B2","error":"E7"}`,
				`{"status":"1000","ack":"done","id":"B2","message":"saldo kurang"}`, `{"status":true}`, `OK`, ``,
			},
		},
		{
			`{"code":0,"info":"Sent to Ani, 120 left"}`,
			[]string{`{"code":0,"info":"Sent to Budi Santoso, 119 left"}`},
			[]string{`{"code":0,"info":"Not sent to Budi"}`, `{"code":-1,"info":"Sent"}`},
		},
		{
			`{"data":{"PHONE":{"result":"a81f03bc77","state":"Q"}}}`,
			[]string{`{"data":{"PHONE":{"result":"77bc03f1aa","state":"Q"}}}`},
			[]string{`{"data":{"PHONE":{"result":"77bc03f1aa","state":"F"}}}`},
		},
		{`{"isSuccess":true}`, []string{`{"isSuccess":true}`}, []string{`{"isSuccess":false}`}},
		{`{"data":true}`, []string{`{"data":true}`}, []string{`{"data":false}`}},
		{`{"id":1,"data":true}`, []string{`{"id":2,"data":true}`}, []string{`{"id":2,"data":false}`}},
		{`{"a":{"b":true}}`, []string{`{"a":{"b":true}}`}, []string{`{"a":{"b":false}}`}},
		{`{"id":1,"n_failed":0}`, []string{`{"id":2,"n_failed":0}`}, []string{`{"id":2,"n_failed":1}`}},
		{
			`{"id":1,"delivery_status":"sent","date_sent":"Mon, 17 Aug 2026"}`,
			[]string{`{"id":2,"delivery_status":"queued","date_sent":"Tue, 18 Aug 2026"}`},
			[]string{`{"id":2,"delivery_status":"failed","date_sent":"Tue, 18 Aug 2026"}`},
		},
		{
			`{"result":4711}`,
			[]string{`{"result":4712}`, `{"result":10023}`},
			[]string{`{"result":0}`, `{"result":-12}`, `{"result":401}`},
		},
		{`{"result":1000}`, []string{`{"result":1000}`}, []string{`{"result":1005}`, `{"result":2310}`}},
		{
			`{"key":{"id":"A"},"message":{"conversation":"TEXT"}}`,
			[]string{`{"key":{"id":"B"},"message":{"preview":{"description":"Session expired","isLarge":false}}}`},
			[]string{`{"key":{"id":"B"},"description":"No credit"}`},
		},
		{`<div>Selesai</div>`, []string{`<div>Selesai</div>`}, []string{`<div>Masuk dahulu</div>`}},
		{`{"ref":"x1"}`, []string{`{"ref":"y2"}`}, []string{`{"ref":""}`, `{"problem":"x1"}`}},
		{`Enviada 08:00 #88120`, []string{`Enviada 11:31 #9`}, []string{`Erro 11:31`}},
		{`1701|PHONE|a81f03`, []string{`1701|PHONE|b9e2`}, []string{`1702|PHONE|b9e2`}},
		{``, []string{``}, []string{`-1`, `{"status":true}`}},
	} {
		s := script(t, plain)
		s.Shape, _ = s.try(trial, http.StatusOK, tc.trial)
		if s.NeedsTrial() || strings.Trim(s.Shape, "0123456789abcdef") != "" {
			t.Errorf("%s: shape %q", tc.trial, s.Shape)
		}
		s.want(http.StatusOK, tc.successes, tc.others)
		s.want(http.StatusAccepted, nil, tc.successes)
	}
}

func TestLookalikeOfAPresetSendsAfterATrial(t *testing.T) {
	for _, key := range []string{"fonnte", "wablas", "waha"} {
		s := script(t, preset(t, key))
		s.want(http.StatusOK, nil, []string{`OK`, ``})
		s.Shape, _ = s.try(trial, http.StatusOK, `OK`)
		s.want(http.StatusOK, []string{`OK`}, []string{``, `{"status":"1005"}`})
	}
}

func TestPlainTextOfTheCloudAPIIsNeverASuccess(t *testing.T) {
	const body = `{"messaging_product":"whatsapp","to":"{phone}","type":"text","text":{"body":"{text}"}}`
	s := script(t, gateway.Endpoint{URL: "https://h/", Body: body})
	shape, failure := s.try(trial, http.StatusOK, `{"messages":[{"id":"wamid.1","message_status":"accepted"}]}`)
	if shape != "" || failure.Fault != gateway.PlainText || !errors.Is(&failure, gateway.ErrUnknown) {
		t.Errorf("shape %q, %#v", shape, failure)
	}
}

func TestCodeThatEqualsTheClassIsNoEcho(t *testing.T) {
	s, m := script(t, plain), absence
	m.Params = []gateway.Param{{Name: "class", Value: "5"}}
	if _, failure := s.try(m, http.StatusOK, `{"status":true,"code":5}`); failure.Fault != gateway.Unconfirmed {
		t.Errorf("%#v", failure)
	}
}

func TestShapeIsVoidForAnotherRequest(t *testing.T) {
	s := script(t, plain)
	s.Shape, _ = s.try(trial, http.StatusOK, `{"code":7}`)
	s.Token = "another"
	s.want(http.StatusOK, []string{`{"code":7}`}, nil)

	s.URL += "other"
	s.want(http.StatusOK, nil, []string{`{"code":7}`})
	if !s.NeedsTrial() {
		t.Error("no trial is needed")
	}
}

func TestRefusalAndPageHaveNoShape(t *testing.T) {
	s := script(t, plain)
	for _, body := range []string{`{"status":false}`, `<html>Welcome</html>`, `{"msg":"invalid token"}`} {
		if shape, failure := s.try(trial, http.StatusOK, body); shape != "" || failure.Class == nil {
			t.Errorf("%s: shape %q, %#v", body, shape, failure)
		}
	}
}

func TestEchoIsNeitherACauseNorKept(t *testing.T) {
	s := script(t, plain)
	for _, echo := range []string{
		"TEXT", "no such link: https%3A%2F%2Fs.test%2Fk%2FKunci-Key9", "START",
		"https://s.test/k/Kunc",
	} {
		_, failure := s.try(absence, http.StatusBadRequest, `{"message":"`+echo+`"}`)
		if failure.Fault != gateway.Other || strings.Contains(failure.Detail, "Kunc") ||
			strings.Contains(failure.Detail, "Key9") {
			t.Errorf("%s: %#v", echo, failure)
		}
	}
}

// bodyFor returns the body of the request for the message about an absence.
func bodyFor(t *testing.T, e gateway.Endpoint) string {
	got := make(chan string, 1)
	s := script(t, e)
	s.next.Store(new(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil || (strings.Contains(e.URL, "graph") && r.Header.Get("Authorization") != "Bearer "+token) {
			t.Errorf("%v: %v", r.Header, err)
		}
		got <- string(body)
		_, _ = io.WriteString(w, `{"ok":true,"messages":[{"id":"wamid.1"}]}`)
	})))
	if err := errors.Join(s.Check(), s.Send(t.Context(), absence)); err != nil {
		t.Fatal(err)
	}
	return <-got
}

func TestCloudAPIGetsATemplateWithCleanParameters(t *testing.T) {
	var got struct {
		To, Type string
		Template struct {
			Name       string
			Language   struct{ Code string }
			Components []struct{ Parameters []map[string]string }
		}
	}
	if err := json.Unmarshal([]byte(bodyFor(t, preset(t, "whatsapp"))), &got); err != nil {
		t.Fatal(err)
	}

	all := []string{got.To, got.Type, got.Template.Name, got.Template.Language.Code}
	for _, p := range got.Template.Components[0].Parameters {
		all = append(all, p["type"]+" "+p["parameter_name"]+"="+p["text"])
	}
	const want = "6281200000002|template|hadir_absence_link|id|text name=Ani Putri|text class=-|text date=Monday 1|" +
		"text link=https://s.test/k/Kunci-Key9"
	if got := strings.Join(all, "|"); got != want {
		t.Errorf("sent %s", got)
	}
}

func TestAnyRequestHasThePartsOfAMessage(t *testing.T) {
	const line = "Dear parent, Ani is not at school (session 2). https://s.test/k/Kunci-Key9"
	const cloud = `{"messaging_product":"whatsapp","to":"{phone}","template":["{text}"]}`
	for body, want := range map[string]string{
		"to={phone}&k={kind}&n={name}&d={date}&s={status}": "k=absence_link&n=Ani%20Putri&d=Monday%201&s=-",
		`{"to":"{phone}","t":"{line}"}`:                    line,
		cloud:                                              line,
	} {
		if got := bodyFor(t, gateway.Endpoint{URL: "https://h/", Body: body}); !strings.Contains(got, want) {
			t.Errorf("%s lacks %s", got, want)
		}
	}
}

func TestErrorsOfTheCloudAPIAreClassifiedByCode(t *testing.T) {
	down, refused, unknown := gateway.ErrUnavailable, gateway.ErrRefused, gateway.ErrUnknown
	s := script(t, preset(t, "whatsapp"))
	for _, tc := range []struct {
		status int
		code   string
		class  error
		fault  gateway.Fault
	}{
		{401, "190", down, gateway.WrongToken},
		{400, `100,"error_subcode":33`, down, gateway.WrongURL},
		{400, "100", refused, gateway.Other},
		{400, "130429", down, gateway.RateLimited},
		{400, "131056", down, gateway.RateLimited},
		{400, "131042", down, gateway.NoQuota},
		{400, "133010", down, gateway.Disconnected},
		{500, "131016", down, gateway.Unreachable},
		{403, "131031", refused, gateway.Restricted},
		{400, "131026", refused, gateway.WrongNumber},
		{400, "131030", refused, gateway.WrongNumber},
		{404, "132001", refused, gateway.WrongTemplate},
		{400, "132018", refused, gateway.WrongTemplate},
		{400, "131000", unknown, gateway.Unclear},
		{500, "999999", unknown, gateway.Unclear},
	} {
		body := `{"error":{"message":"token session","error_data":{"details":"why"},"code":` + tc.code + `}}`
		_, failure := s.try(absence, tc.status, body)
		if !errors.Is(&failure, tc.class) || failure.Fault != tc.fault || failure.Detail != "why; token session" {
			t.Errorf("%s: %#v", tc.code, failure)
		}
	}
}
