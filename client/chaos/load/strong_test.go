package load

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/hadir-school/hadir/client/api"
)

func TestStrongReadMustIncludeWhatWasAcknowledged(t *testing.T) {
	l := &Load{newest: api.Decision{Attendance: &api.Attendance{ID: 7}}}
	l.newest.Sync.Index = 20
	for response, faults := range map[string]int{
		`{"index":20,"items":[{"id":7}]}`:      0,
		`{"index":19,"items":[{"id":7}]}`:      1,
		`{"index":21,"items":[],"stale":true}`: 1,
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if _, err := io.WriteString(w, response); err != nil {
				t.Error(err)
			}
		}))
		t.Cleanup(server.Close)
		r := &Reader{load: l}
		r.readStrongly(t.Context(), api.Client{HTTP: server.Client(), Base: server.URL})
		if len(r.faults) != faults || r.counts.Checked != 1 {
			t.Errorf("%s: %+v, faults %q", response, r.counts, r.faults)
		}
	}
}
