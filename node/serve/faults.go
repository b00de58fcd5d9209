package serve

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/hadir-school/hadir/cluster/faults"
)

// The demo lets a visitor break a node on purpose, for example by setting its clock wrong. The demo process writes the
// wanted faults to a file, and the node watches that file.

// FaultsPath is where a node of a demo reports its [faults.Active]. No request can change them.
const FaultsPath = "/demo/faults"

// followFaults injects the faults of the demo's file until ctx ends. A node without --demo ignores that file.
func (n *running) followFaults(ctx context.Context) {
	if !n.Demo || n.proc.Faults == "" {
		return
	}
	n.machine.Faults = faults.New()
	go func() {
		if err := n.machine.Faults.Follow(ctx, n.proc.Faults); err != nil {
			n.log.Error("fault injection stopped", "error", err)
		}
	}()
}

// reportFaults adds FaultsPath to a handler, if the node injects faults.
func (n *running) reportFaults(next http.Handler) http.Handler {
	if n.machine.Faults == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet || r.URL.Path != FaultsPath {
			next.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		json.NewEncoder(w).Encode(n.machine.Faults.Active()) //nolint:errcheck // the client is gone
	})
}
