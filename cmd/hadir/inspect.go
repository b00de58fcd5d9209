package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/hashicorp/raft"

	"github.com/dustin/go-humanize"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/offline"
	"github.com/hadir-school/hadir/internal/logs"
)

// inspectCmd shows the data of a stopped node.
type inspectCmd struct {
	Dir    string `arg:"" help:"Data directory of a stopped node."`
	Events int    `help:"Number of latest events to show." default:"10"`
	JSON   bool   `help:"Write JSON."`
}

const maxShownEvents = 1000

// Run implements the command.
func (c *inspectCmd) Run(proc *process) error {
	in, err := offline.Inspect(c.Dir, max(0, min(c.Events, maxShownEvents)))
	if err != nil {
		return err
	}
	v := newInspection(in)
	if c.JSON {
		return writeJSON(proc.stdout, v)
	}
	return v.write(proc.stdout)
}

// inspection is the JSON output.
type inspection struct {
	Dir         string              `json:"dir"`
	Name        string              `json:"name"`
	ServerID    string              `json:"server_id"`
	Generation  uint64              `json:"generation"` // number of starts
	ClusterID   string              `json:"cluster_id"`
	Epoch       uint64              `json:"epoch"`        // raised by each restore and recovery
	MemberEpoch uint64              `json:"member_epoch"` // raised only by a recovery
	Member      bool                `json:"member"`
	Interrupted bool                `json:"recovery_interrupted"`
	Retired     string              `json:"retired,omitempty"` // why the node may never rejoin
	Missing     []string            `json:"missing"`
	Applied     uint64              `json:"applied"`
	AppliedTerm uint64              `json:"applied_term"`
	FirstSeq    uint64              `json:"first_seq"` // number of the oldest stored event
	Seq         uint64              `json:"seq"`       // number of the newest event
	Clock       string              `json:"clock"`     // latest timestamp in the state
	Chain       string              `json:"chain"`     // hash over all events
	Level       uint32              `json:"level"`     // version of the log's commands
	Schema      uint64              `json:"schema"`
	TimeZone    string              `json:"time_zone"`
	Users       uint64              `json:"users"`
	Groups      uint64              `json:"groups"`
	Records     uint64              `json:"records"` // number of check-ins
	Rows        map[string]int      `json:"rows"`    // number of keys in each bucket
	Log         inspectedLog        `json:"log"`
	Servers     []inspectedServer   `json:"servers"`
	Snapshots   []inspectedSnapshot `json:"snapshots"`
	Sizes       map[string]int64    `json:"bytes"`
	Events      []inspectedEvent    `json:"events"`
}

type inspectedLog struct {
	First      uint64 `json:"first"`
	Last       uint64 `json:"last"`
	LastTerm   uint64 `json:"last_term"`
	Term       uint64 `json:"term"`
	VotedTerm  uint64 `json:"voted_term"`
	VotedFor   string `json:"voted_for"`
	Unapplied  uint64 `json:"unapplied"`
	Unreadable string `json:"unreadable,omitempty"`
}

type inspectedServer struct {
	ID      string `json:"id"`
	Address string `json:"address"`
	Voter   bool   `json:"voter"`
	Self    bool   `json:"self"`
}

type inspectedSnapshot struct {
	ID    string `json:"id"`
	Index uint64 `json:"index"`
	Term  uint64 `json:"term"`
	Seq   uint64 `json:"seq"`
	Bytes int64  `json:"bytes"`
}

type inspectedEvent struct {
	Seq    uint64 `json:"seq"`
	At     string `json:"at"`
	Type   string `json:"type"`
	Node   string `json:"node"`
	By     string `json:"by"`
	UserID uint64 `json:"user_id,omitempty"`
	Note   string `json:"note,omitempty"`
}

func newInspection(in offline.Inspection) inspection {
	v := inspection{
		Dir: in.Dir, Name: in.Name, ServerID: in.Server, Generation: in.Node.Generation, ClusterID: in.Node.Cluster.String(),
		Epoch: in.State.Epoch, MemberEpoch: in.Node.Epoch, Member: in.Node.Member, Interrupted: in.Interrupted, Retired: in.Retired, Missing: []string{},
		Applied: in.State.Applied, AppliedTerm: in.State.Term, FirstSeq: in.State.FirstSeq, Seq: in.State.Seq,
		Clock: formatTime(in.State.Clock), Chain: in.State.Chain.String(), Level: in.State.Level, TimeZone: in.Zone,
		Users: in.State.Users, Groups: in.State.Groups, Records: in.State.Records, Rows: in.Counts, Sizes: in.Sizes,
		Schema:  in.Schema,
		Log:     inspectedLog(in.Log),
		Servers: []inspectedServer{}, Snapshots: []inspectedSnapshot{}, Events: []inspectedEvent{},
	}
	v.Missing = append(v.Missing, in.Missing...)
	if in.Node.Cluster.IsZero() {
		v.ClusterID = ""
	}
	for _, s := range in.Configuration.Servers {
		v.Servers = append(v.Servers, inspectedServer{string(s.ID), string(s.Address), s.Suffrage == raft.Voter, string(s.ID) == in.Server})
	}
	for _, s := range in.Snapshots {
		v.Snapshots = append(v.Snapshots, inspectedSnapshot{s.ID, s.Index, s.Term, s.Seq, s.Size})
	}
	for _, e := range in.Events {
		v.Events = append(v.Events, newInspectedEvent(e))
	}
	return v
}

func newInspectedEvent(e attendance.Event) inspectedEvent {
	out := inspectedEvent{Seq: e.Seq, At: formatTime(e.At), Type: e.Type.String(), Node: e.Node, By: e.Principal.String()}
	switch d := e.Detail.(type) {
	case attendance.Tap: // a check-in
		out.UserID = d.UserID
	case attendance.AuditNote:
		out.Note = logs.OneLine(d.Action + " " + d.Subject + " " + d.Note)
	}
	return out
}

func (v inspection) write(out io.Writer) error {
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	row := func(label, format string, args ...any) { fmt.Fprintf(t, label+"\t"+format+"\n", args...) }
	row("node", "%s (%s), started %d times", orNone(v.Name), orNone(v.ServerID), v.Generation)
	row("cluster", "%s, epoch %d, member since epoch %d", orNone(v.ClusterID), v.Epoch, v.MemberEpoch)
	if v.Interrupted {
		row("recovery", "was interrupted: finish it with hadir recover %s", v.Dir)
	}
	if v.Retired != "" {
		row("state", "%s", v.Retired)
	}
	if len(v.Missing) > 0 {
		row("missing", "%s", strings.Join(v.Missing, ", "))
	}
	row("applied", "entry %d of term %d", v.Applied, v.AppliedTerm)
	row("events", "%d … %d, the last one decided %s", v.FirstSeq, v.Seq, v.Clock)
	row("chain hash", "%s", v.Chain)
	row("contains", "%d users, %d groups, %d check-ins, %d keys", v.Users, v.Groups, v.Records, v.Rows["keys"])
	row("settings", "time zone %s, command level %d", v.TimeZone, v.Level)
	row("log", "entries %d … %d, the last one of term %d; %d not applied", v.Log.First, v.Log.Last, v.Log.LastTerm, v.Log.Unapplied)
	if v.Log.Unreadable != "" {
		row("", "cannot be read: %s", v.Log.Unreadable)
	}
	row("vote", "in term %d; voted in term %d for %s", v.Log.Term, v.Log.VotedTerm, orNone(v.Log.VotedFor))
	for i, s := range v.Servers {
		row(heading(i, "members"), "%s at %s, %s%s", s.ID, s.Address, choose(s.Voter, "voter", "no vote"), choose(s.Self, " (this node)", ""))
	}
	for i, s := range v.Snapshots {
		row(heading(i, "snapshots"), "entry %d of term %d, events up to %d, %s",
			s.Index, s.Term, s.Seq, humanize.Bytes(uint64(s.Bytes)))
	}
	for i, name := range slices.Sorted(maps.Keys(v.Sizes)) {
		row(heading(i, "size"), "%s %s", name, humanize.Bytes(uint64(v.Sizes[name])))
	}
	for i, e := range v.Events {
		subject := e.Note
		if e.UserID != 0 {
			subject = fmt.Sprint("user ", e.UserID)
		}
		row(heading(i, "last events"), "%d  %s  %s  %s  by %s  %s", e.Seq, e.At, e.Type, e.Node, e.By, subject)
	}
	return t.Flush()
}

// heading returns the label for row i: only the first row has one.
func heading(i int, label string) string { return choose(i == 0, label, "") }

func orNone(s string) string { return cmp.Or(s, "none") }

// choose returns yes if ok is true, and otherwise no.
func choose(ok bool, yes, no string) string {
	if ok {
		return yes
	}
	return no
}
