package servers

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Replicas is the demo's page that shows each node's own copy of the check-ins, side by side.
type Replicas struct {
	Now     time.Time
	Nodes   []string
	Names   map[uint64]string // by user id; the stream's events contain only ids
	Visitor uint64            // the pupil of the one-click sign-in; 0 if there is none
}

// AdjustFrame implements [ui.FramedPage]. The page's live content shows the cluster's status.
func (Replicas) AdjustFrame(f *ui.Frame) { f.Pulse.OnlyTime = true }
