package live

import (
	"bytes"
	"context"
	"time"

	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/httpapi/stream"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/queue/backlog"
	"github.com/hadir-school/hadir/school/input"
)

// This file reports the work that waits in the cluster, for the stream's topic "queue" and the API. That work is the
// check-ins that each node has queued until the cluster can decide them, the background jobs, and the events that
// webhooks and export targets (SQL databases) have yet to receive.

const (
	queueInterval    = time.Second // polls for changes on other nodes
	minQueueInterval = 250 * time.Millisecond
)

// QueueNode describes the check-in queue of one node. Failed counts the check-ins that were set aside for an
// administrator. EmptyInS estimates the seconds until the queue is empty, and is nil if that is unknown. Unusable is
// the reason why the queue refuses new check-ins, or "".
type QueueNode struct {
	ID        string      `json:"id"`
	Error     string      `json:"error,omitempty"`
	Waiting   uint64      `json:"waiting"`
	Failed    uint64      `json:"set_aside"`
	Bytes     uint64      `json:"bytes"`
	OldestMS  int64       `json:"oldest_age_ms"`
	Decided   uint64      `json:"decided"`
	PerSecond float64     `json:"per_second"`
	EmptyInS  *int64      `json:"empty_in_s"`
	Waits     *queueWaits `json:"waits"`
	Unusable  string      `json:"unusable,omitempty"`
	Redis     *queueRoute `json:"mirror"`
}

// queueWaits describes how long a sample of check-ins has waited in the queue.
type queueWaits struct {
	Count    int   `json:"count"`
	MedianMS int64 `json:"median_ms"`
	P99MS    int64 `json:"p99_ms"`
}

// queueRoute is the state of the optional Redis server that keeps copies of a node's queued check-ins.
type queueRoute struct {
	Up    bool   `json:"up"`
	Fsync bool   `json:"fsync"`
	Why   string `json:"why,omitempty"`
}

// QueueRedis counts the check-in copies and jobs in Redis, by state.
type QueueRedis struct {
	Scheduled int `json:"scheduled"`
	Pending   int `json:"pending"`
	Active    int `json:"active"`
	Retry     int `json:"retry"`
	Archived  int `json:"archived"`
}

// QueueNodes returns the queues of all nodes.
func QueueNodes(view backlog.View) []QueueNode {
	out := []QueueNode{}
	for _, n := range view.Nodes {
		node := QueueNode{
			ID: n.Node, Error: n.Error, Waiting: n.Waiting, Failed: n.Failed, Bytes: n.Bytes, OldestMS: n.OldestAge.Milliseconds(),
			Decided: n.Decided, PerSecond: n.PerSecond, Unusable: n.Unusable, Redis: (*queueRoute)(n.Mirror),
		}
		if n.Error == "" && n.EmptyIn >= 0 {
			// Round up to whole seconds.
			node.EmptyInS = new(int64((n.EmptyIn + time.Second - 1) / time.Second))
		}
		if n.Waited > 0 {
			node.Waits = &queueWaits{n.Waited, n.WaitHalf.Milliseconds(), n.Wait99.Milliseconds()}
		}
		out = append(out, node)
	}
	return out
}

// CountJobs counts jobs by kind and state. Each kind has all states.
func CountJobs(all []jobs.Job) map[string]map[jobs.State]int {
	counts := make(map[string]map[jobs.State]int)
	for _, j := range all {
		if counts[j.Kind] == nil {
			counts[j.Kind] = make(map[jobs.State]int)
			for _, state := range jobs.States {
				counts[j.Kind][state] = 0
			}
		}
		counts[j.Kind][j.State]++
	}
	return counts
}

// ExportNumbers describes the state and lag of one export target. All events up to the sequence number Watermark are
// exported, and Parked counts the events that the target has refused.
type ExportNumbers struct {
	Target    string  `json:"target"`
	State     string  `json:"state"`
	Watermark uint64  `json:"watermark"`
	LagEvents uint64  `json:"lag_events"`
	LagS      float64 `json:"lag_s"`
	Parked    uint64  `json:"parked"`
}

// ExportNumbersOf returns the numbers of a target.
func ExportNumbersOf(s report.Status) ExportNumbers {
	return ExportNumbers{
		Target: s.Target, State: string(s.State), Watermark: s.Watermark, LagEvents: s.LagEvents,
		LagS: input.Decimal(s.Lag.Milliseconds(), 3), Parked: s.Parked,
	}
}

// exportFrame adds the reason why a target fails. A node on standby, which leaves the export to another node, also
// knows that reason, although its state does not show the failure.
type exportFrame struct {
	ExportNumbers
	Failure report.Reason `json:"failure,omitempty"`
	Node    string        `json:"node_id,omitempty"`
}

func exportFrames(list []report.Status) []exportFrame {
	out := []exportFrame{}
	for _, s := range list {
		frame := exportFrame{ExportNumbers: ExportNumbersOf(s), Node: s.Node}
		if s.LastError != nil {
			frame.Failure = s.LastError.Reason
		}
		out = append(out, frame)
	}
	return out
}

type webhookNumbers struct {
	Name      string `json:"name"`
	State     string `json:"state"`
	LagEvents uint64 `json:"lag_events"`
}

// queueFrame contains the numbers that GET /queue and GET /export return.
type queueFrame struct {
	Nodes    []QueueNode                   `json:"nodes"`
	Redis    *QueueRedis                   `json:"redis"`
	Failed   uint64                        `json:"failed"`
	Jobs     map[string]map[jobs.State]int `json:"jobs"`
	Webhooks []webhookNumbers              `json:"webhooks"`
	Exports  []exportFrame                 `json:"exports"` // as this node sees them
	Copies   []exportFrame                 `json:"copies"`  // the databases of all nodes
}

// feedQueue updates the topic queue. It queries other nodes, so it has its own goroutine: one
// that hangs delays no other topic.
func (l *Live) feedQueue() {
	var sent []byte
	l.repeat(queueInterval, minQueueInterval, l.queueChanged, func() <-chan struct{} {
		sent = l.sendQueue(sent)
		return nil // never signals
	})
}

// sendQueue sends the numbers of all queues if they differ from sent, the previous frame. It returns the frame to
// compare with next time.
func (l *Live) sendQueue(sent []byte) []byte {
	if l.hub.DropUnused(stream.Queue) {
		return nil
	}
	frame, err := l.queueFrame()
	if err != nil {
		l.Log.Debug("cannot read queues", "error", err)
		return sent
	}
	data := l.encode("queue", frame)
	if data == nil {
		return sent
	}
	if !bytes.Equal(data, sent) {
		l.hub.Publish(stream.Queue, nil, data)
	}
	return data
}

func (l *Live) queueFrame() (out queueFrame, err error) {
	ctx, cancel := context.WithTimeout(l.ctx, l.Budget)
	defer cancel()
	view, err := l.Backlog.View(ctx)
	if err != nil {
		return out, err
	}
	out = queueFrame{
		Nodes: QueueNodes(view), Redis: (*QueueRedis)(view.Redis), Failed: view.FailedTotal, Jobs: CountJobs(view.Jobs),
		Webhooks: []webhookNumbers{},
	}
	hooks, err := l.Webhooks.Status(ctx)
	if err != nil {
		return out, err
	}
	for _, h := range hooks {
		out.Webhooks = append(out.Webhooks, webhookNumbers{h.Name, string(h.State), h.Lag})
	}
	targets, err := l.Exports.Status(ctx)
	if err != nil {
		return out, err
	}
	copies, err := l.Copies.List(ctx)
	if err != nil {
		return out, err
	}
	out.Exports, out.Copies = exportFrames(targets), exportFrames(copies)
	return out, nil
}
