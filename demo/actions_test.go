package demo

import (
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/demo/proc"
)

func TestActionOnSeveralNodesIsDoneForAllOrNone(t *testing.T) {
	set := &fakeProcesses{
		state: map[string]proc.State{"n1": proc.Running, "n2": proc.Running, "n3": proc.Frozen},
		done:  make(chan string, 1),
	}
	c := newControl(set, nil, nil, "", quiet())
	defer c.close()
	h := nodeActions{control: c, report: func() Report { return Report{} }}
	for _, tc := range []struct {
		request string
		status  int
		done    string
	}{
		{"GET n1/kill", 405, ""},
		{"POST n1/dance", 404, ""},
		{"POST n1", 404, ""},
		{"POST n1,n9/kill", 404, ""},
		{"POST n1,/kill", 404, ""},
		{"POST n1,n1/kill", 409, ""},
		{"POST n1,n3/freeze", 409, ""},
		{"POST n3,n1/kill", 200, "kill n3,n1"},
		{"POST n1,n2/start", 409, ""},
		{"POST n2/freeze", 200, "freeze n2"},
		{"POST n1,n3/start", 200, "start n1,n3"},
		{"POST n2/thaw", 200, "thaw n2"},
	} {
		method, path, _ := strings.Cut(tc.request, " ")
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(method, nodesPath+path, nil))
		done := ""
		if len(set.done) > 0 {
			done = <-set.done
		}
		if w.Code != tc.status || done != tc.done {
			t.Errorf("%s: status %d, done %q", tc.request, w.Code, done)
		}
	}
}
