package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/imports/roster"
)

// request is one that a fakeUsers has received.
type request struct {
	target, key string // method and URI
	body        map[string]string
	file        string
}

// fakeUsers is a server with two users. It records the requests.
type fakeUsers struct {
	*httptest.Server
	requests  []request
	responses []func(w http.ResponseWriter) // to the next writes, before the default ones
}

func newFakeUsers(t *testing.T) *fakeUsers {
	t.Helper()
	o := &fakeUsers{}
	o.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		a := request{target: r.Method + " " + r.URL.RequestURI(), key: r.Header.Get("Idempotency-Key")}
		body, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		if r.Header.Get("Content-Type") == "application/json" {
			if err := json.Unmarshal(body, &a.body); err != nil {
				t.Errorf("%s: %v", a.target, err)
			}
		} else {
			a.file = string(body)
		}
		o.requests = append(o.requests, a)
		w.Header().Set("Content-Type", "application/json")
		const admin, ani = `{"id":1,"name":"Admin","email":"admin@sekolah.test","role":"admin"}`, `{"id":3,"name":"Ani","email":"ani@sekolah.test","role":"student",` +
			`"identifiers":[{"kind":"nis","value":"12"},{"kind":"machine_pin","value":"34"}]}`
		switch {
		case a.target == "POST /api/v1/session":
			fmt.Fprint(w, `{"token":"t"}`)
		case a.target == "GET /api/v1/session":
			fmt.Fprint(w, `{"user":`+admin+`}`)
		case strings.HasPrefix(a.target, "GET /api/v1/users?"):
			fmt.Fprint(w, `{"items":[`+admin+`,`+ani+`],"next_cursor":null}`)
		case len(o.responses) > 0:
			respond := o.responses[0]
			o.responses = o.responses[1:]
			respond(w)
		case a.target == "POST /api/v1/users":
			w.WriteHeader(201)
			fmt.Fprintf(w, `{"id":7,"name":%q,"email":%q,"role":%q}`, a.body["name"], a.body["email"], a.body["role"])
		case strings.HasSuffix(a.target, "/password"):
			w.WriteHeader(204)
		default:
			t.Errorf("not expected: %s", a.target)
		}
	}))
	t.Cleanup(o.Close)
	return o
}

// problemResponse returns a response with a problem.
func problemResponse(status int, code, detail string) func(http.ResponseWriter) {
	return func(w http.ResponseWriter) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(status)
		fmt.Fprintf(w, `{"status":%d,"code":%q,"detail":%q,"errors":[{"field":"email","reason":"is another person's"}]}`, status, code, detail)
	}
}

// user runs hadir user. typed are the passwords that are entered at the terminal.
func (o *fakeUsers) user(t *testing.T, typed []string, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, errs bytes.Buffer
	signals := make(chan os.Signal)
	close(signals)
	code = run(append([]string{"user"}, append(args, "--url="+o.URL)...), &process{
		stdout: &out, stderr: &errs,
		program: os.Args[0], signals: signals, exit: func(int) { panic("exit") },
		readPassword: func(context.Context, string) (string, error) {
			if len(typed) == 0 {
				return "", errors.New("there is no terminal")
			}
			line := typed[0]
			typed = typed[1:]
			return line, nil
		},
	})
	http.DefaultClient.CloseIdleConnections()
	return code, out.String(), errs.String()
}

func write(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestUserAddSendsThePasswordFromFileOrTerminal(t *testing.T) {
	o := newFakeUsers(t)
	file := write(t, "word", "kata-sandi\n")
	for _, c := range []struct {
		typed    []string
		args     []string
		code     int
		want     string
		password string
	}{
		{nil, []string{"add", "dewi@sekolah.test", "Dewi Sartika", "--role=teacher", "--new-password-file=" + file}, 0, "created 7: Dewi Sartika <dewi@sekolah.test>, teacher\n", "kata-sandi"},
		{[]string{"typed one", "typed one"}, []string{"add", "dewi@sekolah.test", "Dewi"}, 0, "student", "typed one"},
		{[]string{"typed one", "typed two"}, []string{"add", "dewi@sekolah.test", "Dewi"}, 1, "differ", ""},
		{nil, []string{"add", "dewi@sekolah.test", "Dewi"}, 1, "--new-password-file", ""},
		{nil, []string{"add", "dewi@sekolah.test", "Dewi", "--no-password", "--json"}, 0, `"id": 7`, ""},
		{nil, []string{"add", "dewi@sekolah.test", "Dewi", "--no-password", "--new-password-file=x"}, 2, "--no-password", ""},
		{nil, []string{"add", "dewi@sekolah.test", "Dewi", "--role=boss"}, 2, "--role", ""},
		{nil, []string{"add", "dewi@sekolah.test"}, 2, "<name>", ""},
		{nil, []string{"add", "dewi@sekolah.test", "Dewi", "--no-password", "--email=a@b"}, 2, "--password-file", ""},
	} {
		o.requests = nil
		code, out, errs := o.user(t, c.typed, c.args...)
		if code != c.code || !strings.Contains(out+errs, c.want) || strings.Contains(out+errs, "kata-sandi") {
			t.Errorf("%v: code %d, %q %q", c.args, code, out, errs)
		}
		var sent []request
		for _, a := range o.requests {
			if a.target == "POST /api/v1/users" {
				sent = append(sent, a)
			}
		}
		if (len(sent) == 1) != (c.code == 0) || (len(sent) == 1 && (sent[0].body["password"] != c.password || sent[0].key == "")) {
			t.Errorf("%v: sent %v", c.args, sent)
		}
	}
}

func TestEachReadingOfAPasswordFileIsTried(t *testing.T) {
	o := newFakeUsers(t)
	users := o.Config.Handler
	var right string
	o.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		reply := httptest.NewRecorder()
		users.ServeHTTP(reply, r)
		last := o.requests[len(o.requests)-1]
		if last.target == "POST /api/v1/session" && last.body["password"] != right {
			problemResponse(http.StatusUnauthorized, "unauthenticated", "Wrong.")(w)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(reply.Code)
		fmt.Fprint(w, reply.Body)
	})
	passwd := func(next string) (int, string) {
		code, _, errs := o.user(t, nil, "passwd", "--email=admin@sekolah.test",
			"--password-file="+write(t, "old", "\ufeffkata-sandi \r\n"), "--new-password-file="+write(t, "new", next))
		return code, errs
	}
	for _, right = range []string{"kata-sandi", "kata-sandi ", "\ufeffkata-sandi "} {
		code, errs := passwd("\ufeffkapal-biru\r\n")
		sent := slices.Sorted(maps.Values(o.requests[len(o.requests)-1].body))
		if code != 0 || !slices.Equal(sent, []string{"kapal-biru", right}) {
			t.Errorf("%q: code %d, %s, sent %q", right, code, errs, sent)
		}
	}
	if code, errs := passwd("kapal-biru \r\n"); code != 1 || !strings.Contains(errs, "trailing space: remove") {
		t.Errorf("a new password with a space: code %d, %s", code, errs)
	}
	right = "another"
	if code, errs := passwd("kapal-biru"); code != 1 || !strings.Contains(errs, "the password is wrong") {
		t.Errorf("a wrong password: code %d, %s", code, errs)
	}
}

func TestUserAddIsRetriedUnderOneKeyUntilDecided(t *testing.T) {
	o := newFakeUsers(t)
	o.responses = []func(http.ResponseWriter){problemResponse(503, "no_leader", "Wait."), problemResponse(503, "unknown_outcome", "Wait.")}
	if code, out, errs := o.user(t, nil, "add", "dewi@sekolah.test", "Dewi", "--no-password"); code != 0 {
		t.Errorf("code %d, %s %s", code, out, errs)
	}
	keys := make(map[string]int)
	for _, a := range o.requests {
		if a.target == "POST /api/v1/users" {
			keys[a.key]++
		}
	}
	if len(keys) != 1 || keys[o.requests[len(o.requests)-1].key] != 3 {
		t.Errorf("keys %v", keys)
	}
	o.responses = []func(http.ResponseWriter){problemResponse(409, "email_taken", "Another person has it.")}
	code, _, errs := o.user(t, nil, "add", "ani@sekolah.test", "Ani", "--no-password")
	if want := "hadir: " + adviceTaken + " (email_taken)\n"; code != 1 || errs != want {
		t.Errorf("code %d, %q, want %q", code, errs, want)
	}
}

func TestUserPasswdNeedsTheCurrentPasswordForTheOwnAccount(t *testing.T) {
	o := newFakeUsers(t)
	file, own, token := write(t, "word", "kata-sandi\n"), write(t, "own", "rahasia\n"), write(t, "token", "t\n")
	for _, c := range []struct {
		typed           []string
		args            []string
		code            int
		want            string
		target, current string
	}{
		{nil, []string{"ANI@sekolah.test", "--new-password-file=" + file}, 0, "ani@sekolah.test is set", "POST /api/v1/users/3/password", ""},
		{nil, []string{"--email=admin@sekolah.test", "--password-file=" + own, "--new-password-file=" + file}, 0, "admin@sekolah.test is set", "POST /api/v1/users/1/password", "rahasia"},
		{nil, []string{"Admin@sekolah.test", "--new-password-file=" + file}, 0, "is set", "POST /api/v1/users/1/password", "hadir-demo-admin"},
		{[]string{"now", "typed one", "typed one"}, []string{"--token-file=" + token}, 0, "is set", "POST /api/v1/users/1/password", "now"},
		{nil, []string{"--token-file=" + token, "--new-password-file=" + file}, 1, "--password-file", "", ""},
		{nil, []string{"12", "--new-password-file=" + file}, 0, "is set", "POST /api/v1/users/3/password", ""},
		{nil, []string{"34", "--new-password-file=" + file}, 1, "no user signs in as", "", ""},
		{nil, []string{"nobody@sekolah.test", "--new-password-file=" + file}, 1, "no user signs in as", "", ""},
		{nil, []string{"ani@sekolah.test", "--new-password-file=" + file + "x"}, 1, "--new-password-file", "", ""},
		{nil, []string{"ani@sekolah.test", "kata-sandi"}, 2, "kata-sandi", "", ""}, // never an argument
	} {
		o.requests = nil
		code, out, errs := o.user(t, c.typed, append([]string{"passwd"}, c.args...)...)
		if code != c.code || !strings.Contains(out+errs, c.want) {
			t.Errorf("%v: code %d, %q %q", c.args, code, out, errs)
		}
		at := slices.IndexFunc(o.requests, func(a request) bool { return strings.HasSuffix(a.target, "/password") })
		switch {
		case at < 0 && c.target != "", at >= 0 && o.requests[at].target != c.target:
			t.Errorf("%v: asked %v", c.args, o.requests)
		case at >= 0 && (o.requests[at].body["current_password"] != c.current || len(o.requests[at].body["password"]) < 8):
			t.Errorf("%v: sent %v", c.args, o.requests[at].body)
		}
	}
}

// jsonResponse returns a response with a value.
func jsonResponse(v any) func(http.ResponseWriter) {
	return func(w http.ResponseWriter) {
		json.NewEncoder(w).Encode(v) //nolint:errcheck // test
	}
}

func TestUserImportWaitsForItsJobAndSummarisesIt(t *testing.T) {
	job := func(state string) func(http.ResponseWriter) {
		return jsonResponse(map[string]any{"id": "j", "state": state, "reason": "no leader", "progress": map[string]int{"done": 3, "of": 4}})
	}
	ani := roster.Row{Status: roster.Moved, Name: "Ani", Login: "12", Class: "X-2", OldClass: "X-1", Changed: []string{"class"}}
	wrong := roster.Row{Status: roster.Refused, Line: 3, Field: "name", Reason: "is missing"}
	other := roster.Row{Status: roster.Refused, Line: 9, Field: "role", Reason: "is missing"}
	for name, c := range map[string]struct {
		responses []func(http.ResponseWriter)
		args      []string
		code      int
		out       string
		stderr    string // a part of it
		requests  int
	}{
		"through a failover": {
			[]func(http.ResponseWriter){
				problemResponse(503, "no_leader", "Wait."), job("waiting"), job("running"), problemResponse(502, "", ""), job("done"),
				jsonResponse(roster.Report{On: "DAY", Rows: 1, Moved: 1, Slips: 1, NewGroups: []string{"X-2"}, Items: []roster.Row{ani}}),
			}, nil,
			0, "moved       Ani, 12, X-1 → X-2, changed: class\nnew groups (1): X-2\n" +
				"1 rows, as of DAY: 0 created, 0 updated, 1 moved, 0 unchanged, 0 refused; 0 deactivated\n" +
				"print 1 password slips today: URL/admin/imports/j/slips\n", "3 of 4 rows are done", 2,
		},
		"dry": {
			[]func(http.ResponseWriter){job("waiting"), job("done"), jsonResponse(roster.Report{
				DryRun: true, On: "DAY", Rows: 5, Errors: 5, Items: []roster.Row{wrong, wrong, wrong, wrong, other},
			})}, []string{"--dry-run"},
			1, strings.Repeat("refused     line 3: name is missing\n", 3) + "            … and 1 more\nrefused     line 9: role is missing\n" +
				"5 rows, as of DAY: 0 created, 0 updated, 0 moved, 0 unchanged, 5 refused; 0 deactivated\n" +
				"dry run: nothing was changed\n", "5 of 5 rows were refused", 1,
		},
		"waits": {
			[]func(http.ResponseWriter){job("waiting"), job("done"), jsonResponse(roster.Report{
				DryRun: true, On: "DAY", Needs: []roster.Need{roster.NeedMatches, roster.MovesDown},
				Questions: []roster.Question{{
					ID: "ab", Line: 2, Name: "Ani", Class: "8A",
					People: []roster.Lookalike{{ID: 7, Name: "Anni", Class: "7A"}},
				}},
			})}, []string{"--match", "cd=new", "--confirm", "staff_class"},
			1, "0 rows, as of DAY: 0 created, 0 updated, 0 moved, 0 unchanged, 0 refused; 0 deactivated\n" +
				"line 2 has Ani 8A: for a new person, add --match ab=new\n  for Anni 7A, add --match ab=7\n" +
				"if the file is right, add --confirm moves_down\ndry run: nothing was changed\n",
			"nothing was imported", 1,
		},
		"refused as a whole": {
			[]func(http.ResponseWriter){problemResponse(400, "invalid_body", "Correct it.")}, nil, 1, "", "hadir: email is another person's: see hadir user import --help (invalid_body)", 1,
		},
		"never a quorum": {
			slices.Repeat([]func(http.ResponseWriter){problemResponse(503, "no_leader", "Nothing was changed.")}, maxTries), nil,
			1, "", "hadir: the cluster has no leader: start the nodes that hadir cluster status shows as down, and try again (no_leader)", maxTries,
		},
		"failed": {[]func(http.ResponseWriter){job("waiting"), job("failed")}, nil, 1, "", "incomplete: job failed: no leader", 1},
		"lost":   {[]func(http.ResponseWriter){job("waiting"), problemResponse(404, "not_found", "")}, nil, 1, "", "/admin/imports/j", 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newFakeUsers(t)
			o.responses = c.responses
			file := write(t, "people.csv", "\ufeffname,email,role\nAni,ani@sekolah.test,student\n")
			code, out, errs := o.user(t, nil, append([]string{"import", file}, c.args...)...)
			if out = strings.ReplaceAll(out, o.URL, "URL"); code != c.code || out != c.out || !strings.Contains(errs, c.stderr) {
				t.Errorf("code %d, %q, %q", code, out, errs)
			}
			sent := 0
			for _, a := range o.requests {
				if strings.HasPrefix(a.target, "POST /api/v1/imports") {
					sent++
					if a.file != "\ufeffname,email,role\nAni,ani@sekolah.test,student\n" || strings.Contains(a.target, "dry_run=true") != (name == "dry") {
						t.Errorf("sent %+v", a)
					}
				}
			}
			if sent != c.requests || len(o.responses) != 0 {
				t.Errorf("sent %d times, %d responses left", sent, len(o.responses))
			}
		})
	}
	if code, _, errs := try(t, "user", "import", filepath.Join(t.TempDir(), "no.csv")); code != 1 || !strings.Contains(errs, "check the name") {
		t.Errorf("no file: %d %q", code, errs)
	}
}
