package zkteco_test

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/zkteco"
	"github.com/hadir-school/hadir/school/machines"
	"github.com/hadir-school/hadir/school/schooltest"
)

// peers connects the nodes n1 and n2, which share one state.
type peers struct {
	*schooltest.School
	name      string
	answerers map[string]cluster.Answerer // by node
}

func (p peers) Status() cluster.Status {
	status := p.School.Status()
	status.Node = p.name
	status.Nodes = []cluster.NodeStatus{{Name: "n1", Reachable: true}, {Name: "n2", Reachable: true}}
	return status
}

func (p peers) Ask(ctx context.Context, member, _ string, body []byte) ([]byte, error) {
	return p.answerers[member](ctx, body)
}

func (p peers) Answer(_ string, f cluster.Answerer) { p.answerers[p.name] = f }

// pair is a school with two nodes. The machine calls the one that use has selected.
type pair struct {
	*school
	nodes     map[string]zkteco.Handlers
	answerers map[string]cluster.Answerer
}

// newPair returns a school whose machine was last caught up at n1, on Monday at 06:51:30.
func newPair(t *testing.T) pair {
	p := pair{newSchool(schooltest.New(t)), make(map[string]zkteco.Handlers), make(map[string]cluster.Answerer)}
	p.start("n2")
	p.start("n1")
	p.idle(90 * time.Second)
	return p
}

// start starts a node with an empty memory, and selects it.
func (p pair) start(name string) {
	node, config := peers{p.School, name, p.answerers}, p.handlers.Machines.Config
	config.Node, config.Peers = node, node
	p.nodes[name] = zkteco.Handlers{Machines: machines.New(config), Devices: p.handlers.Devices}
	p.use(name)
}

func (p pair) use(name string) { p.handlers = p.nodes[name] }

func (p pair) get(endpoint string) {
	p.T.Helper()
	_, err := p.call(http.MethodGet, endpoint, "", nil)
	p.Must(err)
}

// idle lets the machine poll for a time.
func (p pair) idle(d time.Duration) {
	p.T.Helper()
	const interval = 10 * time.Second
	p.get("getrequest")
	for range d / interval {
		p.Clock.Advance(interval)
		p.get("getrequest")
	}
}

// send uploads a line of Monday, such as "1 06:30".
func (p pair) send(line string) {
	p.T.Helper()
	pin, onClock, _ := strings.Cut(line, " ")
	p.Must(p.upload(attlog, strings.NewReader(pin+"\t2026-11-23 "+onClock+":00\t0\n")))
}

func TestOldLineWaitsOnlyIfTheMachineHadDeliveredItsTime(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		before func(pair)
		line   string
		waits  bool
	}{
		"clock four minutes slow": {func(pair) {}, "1 06:47", false},
		"clock six minutes slow":  {func(pair) {}, "1 06:45", true},
		"slow clock at another node": {func(p pair) {
			p.use("n2")
		}, "1 06:30", true},
		"slow clock after one node's restart": {func(p pair) {
			p.start("n2")
		}, "1 06:30", true},
		"slow clock after the restart of all nodes": {func(p pair) {
			p.At(schooltest.Monday+1, "06:30")
			p.start("n2")
			p.start("n1")
		}, "1 06:30", true},
		"slow clock after a night without power": {func(p pair) {
			p.At(schooltest.Monday+1, "06:30")
		}, "1 06:30", true},
		"slow clock after a backlog has ended": {func(p pair) {
			p.At(schooltest.Monday, "09:00")
			p.send("2 07:00")
			p.idle(80 * time.Second)
		}, "1 08:00", true},

		"backlog": {func(p pair) {
			p.At(schooltest.Monday+1, "06:30")
			p.idle(time.Minute)
		}, "1 06:52", false},
		"backlog at another node": {func(p pair) {
			p.At(schooltest.Monday+1, "06:30")
			p.use("n2")
		}, "1 06:52", false},
		"backlog after a restart": {func(p pair) {
			p.At(schooltest.Monday+1, "06:30")
			p.start("n1")
		}, "1 06:52", false},
		"backlog over a link that comes and goes": {func(p pair) {
			p.At(schooltest.Monday, "09:00")
			for range 3 {
				p.get("getrequest")
				p.Clock.Advance(90 * time.Second)
			}
		}, "1 07:00", false},
		"long backlog while another node gets the polls": {func(p pair) {
			p.At(schooltest.Monday, "09:00")
			for _, line := range []string{"2 07:00", "2 07:01", "2 07:02"} {
				p.use("n2")
				p.send(line)
				p.use("n1")
				p.idle(time.Minute)
			}
		}, "1 07:03", false},
		"backlog whose upload breaks off": {func(p pair) {
			p.At(schooltest.Monday, "09:00")
			for range 3 {
				if p.upload(attlog, iotest.ErrReader(io.ErrUnexpectedEOF)) == nil {
					p.T.Error("a truncated upload got OK")
				}
				p.idle(time.Minute)
			}
		}, "1 07:00", false},
		"memory after a handshake": {func(p pair) {
			p.get("cdata")
		}, "1 06:30", false},
		"memory on request": {func(p pair) {
			admin, err := p.Cluster.Owner(p.T.Context(), p.AddUser("Kepala", attendance.Admin), 0, attendance.Sender{})
			p.Must(err)
			p.Must(machines.ReadAgain(p.T.Context(), admin, "again", p.machine))
			p.use("n2")
		}, "1 06:30", false},
		"backlog after the server's clock was set back": {func(p pair) {
			p.At(schooltest.Monday, "12:00")
			p.idle(90 * time.Second)
			p.At(schooltest.Monday, "09:00")
		}, "1 08:00", false},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPair(t)
			tt.before(p)
			decided := len(p.CheckIns())
			p.send(tt.line)
			counts, waits := len(p.CheckIns()) > decided, p.stored().Waiting > 0
			if waits != tt.waits || counts == waits {
				t.Errorf("the line counts: %t, waits: %t; want it to wait: %t", counts, waits, tt.waits)
			}
		})
	}
}
