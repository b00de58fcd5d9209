package activity

import (
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
)

const questionBacklogs = "activity.backlogs"

// Backlog is a kiosk's report of the card scans that the server lacks. A kiosk is a browser with a card reader. It
// stores its scans, and sends them again if the network was down, or if a restore from a backup has lost them. The
// reports let an administrator see which kiosks have not finished that.
type Backlog struct {
	History string // id of the event history against which the kiosk has checked its scans; a restore changes it
	Unsent  int    // new scans, and scans that a restore has lost
	Refused int    // lost scans that the server has refused as invalid
	At      attendance.Millis
}

// Backlogs remembers the last report of each kiosk to this node. The reports are only in memory, because kiosks repeat
// them. Its methods may be called concurrently.
type Backlogs struct {
	peers Peers
	log   *slog.Logger

	mu      sync.Mutex
	reports map[uint64]Backlog // by the id of the kiosk's device token
}

// newBacklogs returns an empty Backlogs, which answers the other nodes from now on.
func newBacklogs(peers Peers, log *slog.Logger) *Backlogs {
	b := &Backlogs{peers: peers, log: log, reports: make(map[uint64]Backlog)}
	peers.Answer(questionBacklogs, func(context.Context, []byte) ([]byte, error) { return json.Marshal(b.own()) })
	return b
}

// Note records the report of a kiosk.
func (b *Backlogs) Note(token uint64, report Backlog) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.reports[token] = report
}

// Last returns the latest report of each kiosk, by token. It leaves out the nodes that do not answer in time.
func (b *Backlogs) Last(ctx context.Context) map[uint64]Backlog {
	ctx, cancel := context.WithTimeout(ctx, devicesTimeout)
	defer cancel()
	others, err := cluster.Gather[map[uint64]Backlog](ctx, b.peers.Status(), b.peers.Ask, questionBacklogs, nil)
	if err != nil {
		b.log.Debug("cannot ask a node for the backlogs of kiosks", "error", err)
	}

	last := b.own()
	for _, reports := range others {
		for token, report := range reports {
			if report.At > last[token].At {
				last[token] = report
			}
		}
	}
	return last
}

// own returns a copy of the reports that this node has received.
func (b *Backlogs) own() map[uint64]Backlog {
	b.mu.Lock()
	defer b.mu.Unlock()
	return maps.Clone(b.reports)
}
