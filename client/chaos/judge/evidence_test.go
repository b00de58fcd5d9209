package judge

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hadir-school/hadir/client/api"
)

// serveLog returns the client of a node without records, whose newest event has the seq that newest returns.
func serveLog(t *testing.T, newest func() int) api.Client {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var items []string
		if r.URL.Path == "/api/v1/logs" {
			after, err := strconv.Atoi(r.FormValue("after"))
			if err != nil {
				t.Error(err)
			}
			for seq, last := after+1, newest(); seq <= last; seq++ {
				items = append(items, fmt.Sprintf(`{"seq":%d,"type":"audit.noted"}`, seq))
			}
		}
		fmt.Fprintf(w, `{"items":[%s]}`, strings.Join(items, ","))
	}))
	t.Cleanup(server.Close)
	return api.Client{HTTP: server.Client(), Base: server.URL}
}

func TestOnlyANodeThatLacksEventsHasAShorterLog(t *testing.T) {
	var seq atomic.Int32
	growing := func() int { return int(seq.Add(1)) } // The cluster stores an event before each read.
	nodes := map[string]api.Client{
		"n1": serveLog(t, growing), "n2": serveLog(t, growing), "n3": serveLog(t, func() int { return 1 }),
	}

	v, err := Nodes(t.Context(), nodes, nil)
	if err != nil {
		t.Fatal(err)
	}
	if want := []string{"n3 has 1 events, n1 has 2"}; !slices.Equal(v.Faults, want) {
		t.Errorf("faults %q, want %q", v.Faults, want)
	}
}
