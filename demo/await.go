package demo

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/internal/logs"
)

// awaitNodes waits until each node behind the demo's load balancer is ready. A ready node can verify sign-ins, so it
// has the sign-in secret. A new cluster stores that secret last, so the node also has the sample people. awaitNodes
// returns an error when ctx ends, readyTimeout passes, or a node fails to start.
func (s *supervisor) awaitNodes(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	ticker := time.NewTicker(readyEvery)
	defer ticker.Stop()
	started := time.Now()
	ready := map[string]bool{}
	for {
		late := "" // a node that is not ready yet
		for _, n := range serving(s.layout.info()) {
			if ready[n.ID] {
				continue
			}
			node := api.Client{HTTP: s.client, Base: n.URL}
			if node.Ready(ctx) != nil {
				late = n.ID
				continue
			}
			ready[n.ID] = true
			fmt.Fprintf(s.cfg.Out, "%s is ready after %.1f s\n", n.ID, time.Since(started).Seconds())
		}
		if late == "" {
			return nil
		}
		select {
		case <-ticker.C:
		case err := <-s.startFailed:
			return err
		case <-ctx.Done():
			return fmt.Errorf("node %s is not ready after %s: last line of its log: %s",
				late, readyTimeout, lastLine(s.layout.log(late)))
		}
	}
}

// tailBytes limits the length of the line that lastLine returns.
const tailBytes = 4 << 10

// lastLine returns the last line of a log file.
func lastLine(path string) string {
	b, err := os.ReadFile(path)
	if err != nil {
		return err.Error()
	}
	b = bytes.TrimSpace(b)
	b = b[max(0, len(b)-tailBytes):]
	return logs.OneLine(string(b[bytes.LastIndexByte(b, '\n')+1:]))
}
