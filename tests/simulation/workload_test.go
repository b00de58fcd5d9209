package simulation

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
)

// requestTimeout is how long a client waits for a node.
const requestTimeout = 2500 * time.Millisecond

// client sends requests one after the other, each to any node that runs.
type client struct {
	*world
	rand *rand.Rand
	last attendance.Command // its last check-in
}

// startWorkload starts the clients. stop waits for their last requests.
func (w *world) startWorkload() (stop func()) {
	var loops []func()
	for _, kind := range []struct {
		clients int
		pause   time.Duration
		act     func(*client)
	}{
		{4, 200 * time.Millisecond, (*client).checkIn},
		{2, 150 * time.Millisecond, (*client).read},
		{1, time.Second, (*client).administer},
	} {
		for range kind.clients {
			c := w.newClient()
			loops = append(loops, func() {
				if until := w.idleUntil.Load(); until != nil {
					sleep(w.ctx, time.Until(*until))
				}
				kind.act(c)
				time.Sleep(between(c.rand, 0, 2*kind.pause))
			})
		}
	}
	return w.repeat(loops...)
}

func (w *world) newClient() *client { return &client{world: w, rand: w.newRand()} }

// repeat calls each function again and again in a goroutine of its own, until stop is called.
func (w *world) repeat(loops ...func()) (stop func()) {
	ctx, cancel := context.WithCancel(w.ctx)
	var wg sync.WaitGroup
	for _, f := range loops {
		wg.Go(func() {
			for ctx.Err() == nil {
				f()
			}
		})
	}
	return func() {
		cancel()
		wg.Wait()
	}
}

func (c *client) anyNode() *process { return oneOf(c.rand, c.all()).running() }

func (c *client) anyPupil() uint64 { return firstPupil + c.rand.Uint64N(pupils) }

// checkIn sends a check-in, and repeats it after a failure. Some are sent again although they were answered.
func (c *client) checkIn() {
	if c.last.Key == "" || c.rand.IntN(8) > 0 {
		c.last = c.newCheckIn()
	}
	for range 3 {
		if _, err := c.send(c.anyNode(), c.last); err == nil {
			return
		}
	}
}

func (c *client) newCheckIn() attendance.Command {
	pupil, kind, now := c.anyPupil(), attendance.Kind(1+c.rand.IntN(2)), attendance.MillisOf(c.now())
	switch c.rand.IntN(10) {
	case 0, 1:
		return c.command(device(kiosk), attendance.CheckIn{Badge: card(pupil), Kind: kind})
	case 2:
		line := lineOf(pupil, now)
		body := attendance.CheckIn{
			Badge: line.Badge(), Kind: line.Kind, ClientTime: params().Zone.Instant(line.Wall), ClaimTrusted: true,
		}
		return attendance.Command{Principal: device(terminal), Key: line.Key(c.school.terminal), Body: body}
	case 3:
		claimed := now - attendance.Millis(c.rand.IntN(60_000))
		return c.command(user(pupil), attendance.CheckIn{UserID: pupil, Kind: kind, Offline: true, ClientTime: claimed})
	}
	return c.command(user(pupil), attendance.CheckIn{UserID: pupil, Kind: kind, Location: schoolYard})
}

// lineOf returns the line that the terminal stores for an arrival.
func lineOf(pupil uint64, at attendance.Millis) attendance.MachineLine {
	const jakarta = 7 * 3_600_000
	return attendance.MachineLine{PIN: pin(pupil), Wall: at/1000*1000 + jakarta, Kind: attendance.In}
}

func (c *client) read() {
	if p := c.anyNode(); p != nil {
		c.readStrong(p, c.anyPupil())
	}
}

// administer sends a command other than a check-in, once.
func (c *client) administer() {
	p, now := c.anyNode(), attendance.MillisOf(c.now())
	if p == nil {
		return
	}
	var commands []attendance.Command
	switch c.rand.IntN(3) {
	case 0:
		today, _ := params().Zone.Day(now)
		commands = append(commands, c.command(user(head), attendance.PutFact{Content: attendance.Note{
			UserID: c.anyPupil(), Dates: attendance.Dates{First: today, Last: today},
			Code: attendance.Sick, State: attendance.Approved,
		}}))
	case 1: // an old line goes through the bundle
		lines := []attendance.MachineLine{lineOf(c.anyPupil(), now-8*attendance.DayMillis)}
		commands = append(commands,
			c.command(device(terminal), attendance.Upload{Lines: lines}),
			c.command(user(head), attendance.DecideLines{MachineID: terminal, Accept: true, Lines: lines}))
	case 2:
		_ = p.view(func(tx *store.ReadTx) error { // fails if the process has just ended
			for _, seq := range tx.Open(0, 1) {
				resolve := attendance.Resolve{Seq: seq, Accept: c.rand.IntN(4) > 0}
				commands = append(commands, c.command(user(head), resolve))
			}
			return nil
		})
	}
	for _, command := range commands {
		_, _ = c.send(p, command) // the history has the result
	}
}

// command returns a command with a new key.
func (w *world) command(sender attendance.Principal, body attendance.Body) attendance.Command {
	return attendance.Command{Principal: sender, Key: w.history.newKey(), Body: body}
}

var errNotRunning = errors.New("the node does not run")

// send sends a command to a process, which may be nil, and records the response. The outcome of a check-in that
// was queued is zero.
func (w *world) send(p *process, c attendance.Command) (attendance.Outcome, error) {
	if p == nil {
		return attendance.Outcome{}, errNotRunning
	}
	ctx, cancel := context.WithTimeout(p.life, requestTimeout)
	defer cancel()
	c.Node = p.machine.name
	req := cluster.Request{Command: c, ReceivedAt: p.node.Clock().Now()}
	attempt := w.history.begin(c, attendance.MillisOf(w.now()))

	// A node with a hanging disk may never respond.
	response := make(chan response, 1)
	w.processes.Go(func() { response <- p.handle(ctx, req) })
	r := responseOf(p, response)
	if errors.Is(r.err, cluster.ErrInvalid) {
		w.report(r.err)
	}
	w.history.end(attempt, r)
	return r.outcome, r.err
}

// response is what a client learns about a command.
type response struct {
	outcome attendance.Outcome
	queued  bool
	err     error
}

func (p *process) handle(ctx context.Context, req cluster.Request) response {
	if req.Command.Body.Op() == attendance.OpCheckIn {
		answer, err := p.queue.CheckIn(ctx, req)
		return response{answer.Result.Outcome, answer.Queued != nil, err}
	}
	result, err := p.node.Propose(ctx, req)
	return response{outcome: result.Outcome, err: err}
}

// responseOf waits for a response, which counts only if the process lives to send it.
func responseOf(p *process, responses <-chan response) response {
	ctx, cancel := context.WithTimeout(p.life, requestTimeout+time.Second)
	defer cancel()
	select {
	case r := <-responses:
		if p.life.Err() == nil {
			return r
		}
	case <-ctx.Done():
	}
	return response{err: cluster.ErrUnknown}
}

// readStrong reads the last arrival of a pupil, records it, and reports whether there was a response.
func (w *world) readStrong(p *process, pupil uint64) bool {
	ctx, cancel := context.WithTimeout(p.life, requestTimeout)
	defer cancel()
	r := read{node: p.machine.name, pupil: pupil, call: w.history.tick()}
	_, err := p.node.Read(ctx, strong, func(tx *store.ReadTx) error {
		r.seq = tx.Meta().Seq
		if last, _ := tx.Neighbours(pupil, attendance.In, readUntil, readUntil-readFrom); last != nil {
			r.record = last.Seq
		}
		return nil
	})
	if err != nil || p.life.Err() != nil {
		return false
	}
	w.history.addRead(r)
	return true
}

var strong = cluster.Read{Consistency: cluster.Strong}

// Reads look at the records between these times, which include all of a run.
var (
	readFrom  = attendance.MillisOf(midnight.Add(-time.Hour))
	readUntil = attendance.MillisOf(midnight.Add(time.Hour))
)
