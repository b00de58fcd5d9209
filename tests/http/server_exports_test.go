package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestExportActions(t *testing.T) {
	t.Parallel()
	w, f := world.WithExports(t)
	before := w.Node.Proposals()
	r := w.Do(world.AdminID, "POST", "/api/v1/export/reset", `{"target":"`+world.CopyName+`","how":"empty"}`)
	w.Want(r, http.StatusOK, "")
	if r.At("decision") != "kept" || w.Node.Proposals() != before+1 {
		t.Errorf("%s, %d proposals", r.Bytes, w.Node.Proposals()-before)
	}
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/export/reset", `{"target":"`+world.CopyName+`"}`), http.StatusOK, "")
	r = w.Do(world.AdminID, "POST", "/api/v1/export/retry", `{"target":"`+world.CopyName+`","seqs":[9,7]}`)
	w.Want(r, http.StatusOK, "")
	if fmt.Sprint(r.At("retried")) != "2" {
		t.Errorf("%s", r.Bytes)
	}
	r = w.Do(world.AdminID, "POST", "/api/v1/export/verify", `{"target":"`+world.CopyName+`"}`)
	w.Want(r, http.StatusOK, "")
	if r.At("equal") != false || !strings.Contains(string(r.Bytes), `"want_sum":"ab"`) ||
		!strings.Contains(string(r.Bytes), `"column":"name"`) {
		t.Errorf("%s", r.Bytes)
	}
	if got, want := strings.Join(f.Calls, "; "), `reset `+world.CopyName+` "empty"; reset `+world.CopyName+` ""; retry `+world.CopyName+` [7 9]; verify `+world.CopyName; got != want {
		t.Errorf("calls: %s, want %s", got, want)
	}
	// Invalid requests are rejected before an audit event or a call.
	before, calls := w.Node.Proposals(), len(f.Calls)
	for _, path := range []string{"reset", "retry", "verify"} {
		for _, tc := range []struct {
			body   string
			status int
			code   string
		}{
			{`{}`, 400, "invalid_body"}, {`{"target":7}`, 400, "invalid_body"}, {`{"target":"` + world.CopyName + `","x":1}`, 400, "invalid_body"},
			{`{"target":"` + strings.Repeat("x", 65) + `"}`, 400, "invalid_body"}, {`{"target":"mysql://other:3306/x"}`, 404, "not_found"},
		} {
			w.Want(w.Do(world.AdminID, "POST", "/api/v1/export/"+path, tc.body), tc.status, tc.code)
		}
	}
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/export/reset", `{"target":"`+world.CopyName+`","how":"drop"}`), 400,
		"invalid_body")
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/export/retry", `{"target":"`+world.CopyName+`","seqs":[0]}`), 400,
		"invalid_body")
	if w.Node.Proposals() != before || len(f.Calls) != calls {
		t.Error("an invalid request had an effect")
	}
}
