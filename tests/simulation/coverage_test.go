package simulation

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// rareState is a state that a long run must reach: checks prove little about states that never occur.
type rareState string

const (
	snapshotInstalled         rareState = "snapshot installed"
	responseLostAfterSnapshot rareState = "response lost after a snapshot"
	snapshotReplaced          rareState = "damaged snapshot replaced"
	stateRepaired             rareState = "damaged state repaired"
	purgeInterrupted          rareState = "purge interrupted"
	queueDrainedByOther       rareState = "queue drained by another node"
	removedNodeDrains         rareState = "queue drained by a removed node"
	leaderGaveWay             rareState = "leader without progress gave way"
	timeInDoubt               rareState = "time in doubt"
	recordShifted             rareState = "record shifted"
	replicatedClockAhead      rareState = "replicated clock ahead"
	leadershipTransferred     rareState = "leadership transferred"
	conflictTruncated         rareState = "conflicting entries dropped"
	haltedForDisk             rareState = "node halted for its disk"
	serverPromoted            rareState = "server promoted"
	serverReplaced            rareState = "server replaced"
	senderRefused             rareState = "dismissed sender refused"
	backupVerified            rareState = "backup verified"
	decidedUnanswered         rareState = "decided without a response"
	decisionReplayed          rareState = "decision replayed"
	queuedOverReboot          rareState = "queued check-in outlived a boot"
	claimAccepted             rareState = "claim accepted"
	coordinatesErased         rareState = "coordinates expired"
	offerAccepted             rareState = "offer accepted"
	offerDeclined             rareState = "offer declined"
	movedBySource             rareState = "check-in moved by a time source"
	movedByHand               rareState = "other check-ins moved"
	rollMisdated              rareState = "roll saved for another day"
	kioskLagged               rareState = "card with the time before a step"
	nodeUpgraded              rareState = "old node upgraded"
)

var rareStates = []rareState{
	snapshotInstalled, responseLostAfterSnapshot, snapshotReplaced, purgeInterrupted, queueDrainedByOther,
	removedNodeDrains, leaderGaveWay, timeInDoubt, replicatedClockAhead, leadershipTransferred, conflictTruncated,
	haltedForDisk, serverPromoted, serverReplaced, backupVerified, decidedUnanswered, decisionReplayed,
	stateRepaired, senderRefused, queuedOverReboot, claimAccepted, coordinatesErased, recordShifted,
	offerAccepted, offerDeclined, movedBySource, movedByHand, rollMisdated, kioskLagged, nodeUpgraded,
}

// logged has the rare states that only the log of a node shows.
var logged = map[rareState]string{
	snapshotReplaced:  "snapshot is damaged, taking a new one",
	stateRepaired:     "replaced the damaged state.db",
	leaderGaveWay:     "leader makes no progress",
	conflictTruncated: "clearing log suffix",
}

// The faults that only stories inject.
const (
	flippedSnapshot = "flipped bit in a snapshot"
	flippedState    = "flipped bit in state.db"
)

func faultNames() []string {
	names := []string{flippedSnapshot, flippedState}
	for _, f := range allFaults {
		names = append(names, f.name)
	}
	return names
}

// coverage counts what all runs have done.
type coverage struct {
	mu                    sync.Mutex
	runs, checkIns, reads int
	simulated             time.Duration
	faults                map[string]int
	states                map[rareState]int
}

func newCoverage() *coverage { return &coverage{faults: map[string]int{}, states: map[rareState]int{}} }

func (c *coverage) reach(s rareState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.states[s]++
}

func (c *coverage) strike(fault string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.faults[fault]++
}

// add counts a history that was checked.
func (c *coverage) add(h *history, took time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.runs++
	c.simulated += took
	c.reads += len(h.reads)
	count := func(s rareState, reached bool) {
		if reached {
			c.states[s]++
		}
	}
	for _, e := range h.events {
		count(coordinatesErased, e.Type == attendance.LocationsErased)
		count(recordShifted, e.Type == attendance.RecordWithdrawn)
		r := h.requests[e.Key]
		if r == nil {
			continue
		}
		if r.command.Body.Op() == attendance.OpCheckIn {
			c.checkIns++
		}
		tap, _ := e.Detail.(attendance.Tap)
		count(queuedOverReboot, tap.WallClock)
		count(claimAccepted, e.Type == attendance.ReviewAccepted && tap.Offline)
		count(decidedUnanswered, r.answered == 0 && !r.queued)
		count(decisionReplayed, slices.ContainsFunc(r.decisions, func(o attendance.Outcome) bool { return o.Replayed }))
	}
}

// missing returns the faults that never struck and the rare states that never occurred.
func (c *coverage) missing() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	names := slices.DeleteFunc(faultNames(), func(name string) bool { return c.faults[name] > 0 })
	for _, s := range rareStates {
		if c.states[s] == 0 {
			names = append(names, string(s))
		}
	}
	return names
}

func (c *coverage) String() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	var text strings.Builder
	for _, name := range faultNames() {
		fmt.Fprintf(&text, "\n%8d  fault: %s", c.faults[name], name)
	}
	for _, s := range rareStates {
		fmt.Fprintf(&text, "\n%8d  state: %s", c.states[s], s)
	}
	fmt.Fprintf(&text, "\n%d runs, %s simulated, %d check-ins and %d strong reads judged, "+
		"%d of %d kinds of fault, %d of %d rare states", c.runs, c.simulated.Round(time.Second), c.checkIns, c.reads,
		len(c.faults), len(faultNames()), len(c.states), len(rareStates))
	return text.String()
}

// journal keeps the log of all nodes of a run, and counts the rare states in it.
type journal struct {
	coverage *coverage

	mu   sync.Mutex
	text []byte
}

func (j *journal) Write(line []byte) (int, error) {
	for state, message := range logged {
		if bytes.Contains(line, []byte(message)) {
			j.coverage.reach(state)
		}
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	j.text = append(j.text, line...)
	return len(line), nil
}

func (j *journal) bytes() []byte {
	j.mu.Lock()
	defer j.mu.Unlock()
	return slices.Clone(j.text)
}
