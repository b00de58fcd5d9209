package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hadir/internal/api"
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

// problem returns a response with a problem.
func problem(status int, code, detail string) func(http.ResponseWriter) {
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

func TestUserAddIsRetriedUnderOneKeyUntilDecided(t *testing.T) {
	o := newFakeUsers(t)
	o.responses = []func(http.ResponseWriter){problem(503, "no_leader", "Wait."), problem(503, "unknown_outcome", "Wait.")}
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
	o.responses = []func(http.ResponseWriter){problem(409, "email_taken", "Another person has it.")}
	code, _, errs := o.user(t, nil, "add", "ani@sekolah.test", "Ani", "--no-password")
	if want := "hadir: 409 email_taken Another person has it.; email is another person's\n"; code != 1 || errs != want {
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

// reports returns a response with the report of an import.
func reports(r api.ImportReport) func(http.ResponseWriter) {
	return func(w http.ResponseWriter) {
		r := r // the response may be sent more than once
		r.Rows = len(r.Items)
		for _, row := range r.Items {
			switch row.Status {
			case "created":
				r.Created++
			case "updated":
				r.Updated++
			case "unchanged":
				r.Unchanged++
			case "error":
				r.Errors++
			case "unknown":
				r.Unknown++
			case "skipped":
				r.Skipped++
			}
		}
		json.NewEncoder(w).Encode(r) //nolint:errcheck // test
	}
}

func rows(statuses ...string) (items []api.ImportRow) {
	for i, s := range statuses {
		row := api.ImportRow{Row: i + 2, Status: s}
		if s == "error" {
			row.Field, row.Reason = "email", "is missing"
		}
		items = append(items, row)
	}
	return items
}

func TestUserImportContinuesUntilAllRowsAreDone(t *testing.T) {
	stopped := &api.Stopped{Code: "out_of_time", Detail: "Send the same file again."}
	for name, c := range map[string]struct {
		responses []func(http.ResponseWriter)
		args      []string
		code      int
		out       string
		stderr    string // a part of it
		requests  int
	}{
		"all": {
			[]func(http.ResponseWriter){reports(api.ImportReport{Items: rows("created", "updated", "unchanged")})}, nil,
			0, "3 rows: 1 created, 1 updated, 1 unchanged, 0 refused\n", "", 1,
		},
		"bad rows": {
			[]func(http.ResponseWriter){reports(api.ImportReport{Items: rows("created", "error", "created", "error")})}, nil,
			1, "FILE:3: email is missing\nFILE:5: email is missing\n4 rows: 2 created, 0 updated, 0 unchanged, 2 refused\n", "2 of 4 rows were refused", 1,
		},
		"dry": {
			[]func(http.ResponseWriter){reports(api.ImportReport{DryRun: true, Items: rows("created")})}, []string{"--dry-run"},
			0, "1 rows: 1 would be created, 0 would be updated, 0 unchanged, 0 refused\n", "", 1,
		},
		"in rounds": {
			[]func(http.ResponseWriter){
				problem(503, "no_leader", "Wait."),
				reports(api.ImportReport{Stopped: stopped, Items: rows("created", "unknown", "skipped", "skipped")}),
				reports(api.ImportReport{Stopped: stopped, Items: rows("unchanged", "unchanged", "created", "skipped")}),
				reports(api.ImportReport{Items: rows("unchanged", "unchanged", "unchanged", "created")}),
			}, nil,
			0, "4 rows: 3 created, 1 updated, 0 unchanged, 0 refused\n", "3 of 4 rows are done", 4,
		},
		"refused as a whole": {
			[]func(http.ResponseWriter){problem(400, "invalid_body", "Correct it.")}, nil, 1, "", "400 invalid_body", 1,
		},
		"never a quorum": {
			slices.Repeat([]func(http.ResponseWriter){problem(503, "no_leader", "Nothing was changed.")}, maxTries), nil,
			1, "", "503 no_leader Nothing was changed.", maxTries,
		},
		"no end": {
			slices.Repeat([]func(http.ResponseWriter){reports(api.ImportReport{Stopped: stopped, Items: rows("unchanged", "skipped")})}, maxTries), nil,
			1, "2 rows: 0 created, 0 updated, 1 unchanged, 0 refused, 1 not done\n", "is not complete: Send the same file again.", maxTries,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newFakeUsers(t)
			o.responses = c.responses
			file := write(t, "people.csv", "\ufeffname,email,role\nAni,ani@sekolah.test,student\n")
			code, out, errs := o.user(t, nil, append([]string{"import", file}, c.args...)...)
			if out = strings.ReplaceAll(out, file, "FILE"); code != c.code || out != c.out || !strings.Contains(errs, c.stderr) {
				t.Errorf("code %d, %q, %q", code, out, errs)
			}
			sent := 0
			for _, a := range o.requests {
				if strings.HasPrefix(a.target, "POST /api/v1/users/import") {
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
