package simulation

import (
	"time"

	"github.com/hadir-school/hadir/cluster/datadir"
)

// maxClockStep bounds how far a clock is set ahead.
const maxClockStep = 20 * time.Second

// fault is something that happens to a machine and stays until the machine is healed.
type fault struct {
	name string
	// inject begins the fault. strikes counts it, and must be called when it has an effect.
	inject func(w *world, m *machine, strikes func())
	// needs is what makes a node write to the file of the fault. Optional.
	needs *operation
}

func (f fault) needsOthers() bool { return f.name == cutFromOne }

const cutFromOne = "cut off from one node"

var allFaults = []fault{
	linkFault("cut off", func(_ *world, l *link) { l.deaf, l.mute = true, true }),
	linkFault("deaf", func(_ *world, l *link) { l.deaf = true }),
	linkFault("mute", func(_ *world, l *link) { l.mute = true }),
	linkFault("late in", func(w *world, l *link) { l.delayIn = lateness(w) }),
	linkFault("late out", func(w *world, l *link) { l.delayOut = lateness(w) }),
	linkFault("breaking connections", func(_ *world, l *link) { l.resets = 0.03 }),
	linkFault("inbound dropped", func(_ *world, l *link) { l.firewall.inbound = true }),
	linkFault("inbound rejected", func(_ *world, l *link) { l.firewall.inbound, l.firewall.rejects = true, true }),
	linkFault("outbound dropped", func(_ *world, l *link) { l.firewall.outbound = true }),
	machineFault(cutFromOne, func(w *world, m *machine) {
		other := oneOf(w.rand, w.all(m)).name
		w.network.change(m.name, func(l *link) { l.cutFrom = other })
	}),

	machineFault("shut down", func(_ *world, m *machine) { m.shutDown() }),
	machineFault("killed", func(_ *world, m *machine) { m.stop() }),
	machineFault("power cut", func(_ *world, m *machine) { m.cutPower() }),

	machineFault("clock ahead", func(w *world, m *machine) {
		m.offset.Store(int64(between(w.rand, time.Second, maxClockStep)))
	}),
	machineFault("clock behind", func(w *world, m *machine) {
		m.offset.Store(-int64(oneOf(w.rand, []time.Duration{time.Second, 5 * time.Second, 3 * time.Hour})))
	}),
	machineFault("clock stands still", func(w *world, m *machine) { m.stopped.Store(new(w.now())) }),
	machineFault("start in another year", func(w *world, m *machine) {
		restartWith([]*machine{m}, oneOf(w.rand, []time.Duration{in2010, in2037}))
	}),

	machineFault("slow disk", func(w *world, m *machine) {
		m.disk.setDelay(between(w.rand, 20*time.Millisecond, 800*time.Millisecond))
	}),
	machineFault("disk nearly full", func(_ *world, m *machine) { m.disk.change(func() { m.disk.low = true }) }),
	diskFault(datadir.State, hangs), diskFault(datadir.State, isFull), diskFault(datadir.State, crashes),
	diskFault(datadir.Log, hangs), diskFault(datadir.Log, isFull), diskFault(datadir.Log, crashes),
	diskFault(datadir.Node, hangs), diskFault(datadir.Node, isFull), diskFault(datadir.Node, crashes),
	diskFault(datadir.Snapshots, hangs), diskFault(datadir.Snapshots, isFull), diskFault(datadir.Snapshots, crashes),
}

// lateness returns a delay below, around or above the timeouts of raft.
func lateness(w *world) time.Duration {
	limit := oneOf(w.rand, []time.Duration{150 * time.Millisecond, 600 * time.Millisecond, 3 * time.Second})
	return between(w.rand, limit/3, limit)
}

func machineFault(name string, inject func(*world, *machine)) fault {
	return fault{name: name, inject: func(w *world, m *machine, strikes func()) {
		inject(w, m)
		strikes()
	}}
}

func linkFault(name string, change func(*world, *link)) fault {
	return machineFault(name, func(w *world, m *machine) { w.network.change(m.name, func(l *link) { change(w, l) }) })
}

func diskFault(file string, c condition) fault {
	f := fault{name: file + " " + string(c)}
	f.inject = func(_ *world, m *machine, strikes func()) {
		m.disk.set(file, fileFault{c, strikes})
		if file == datadir.Node {
			m.isolate() // only then does a node write to its outbox
		}
	}
	if file == datadir.Snapshots {
		f.needs = &erasure
	}
	return f
}
