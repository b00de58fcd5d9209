package notices

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/longtest"
)

// TestMornings lives through whole school days, each from a seed, and compares what the parents hear with where their
// children are. Every fifth day is ordinary. The others have offline gates, power cuts, wrong buttons, forgotten cards,
// pupils without a PIN, leave, exit passes, dormitories, roll calls, failing gateways and killed leaders. A failure
// prints the story of its day.
func TestMornings(t *testing.T) {
	t.Parallel()
	first, count := uint64(0), uint64(60) // The short run always has the same days, so that it finds each mutant.
	if longtest.Enabled(t) {
		seed, err := strconv.ParseUint(cmp.Or(os.Getenv("HADIR_SEED"), "0"), 10, 64)
		if err != nil {
			t.Fatal(err)
		}
		first, count = seed, 1000
	}

	answers, sum := readAnswers(t), new(tally)
	t.Cleanup(func() { t.Logf("%+v", sum.totals) })
	for seed := first; seed < first+count; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, seed, answers)
			w.live()
			sum.add(w)
			if t.Failed() {
				t.Log("\n" + strings.Join(w.story, "\n"))
			}
		})
	}
}

// tally counts the results of the first session of many days.
type tally struct {
	mu     sync.Mutex
	totals struct {
		Pupils, Unknown                        int
		AtSchool, FalseAbsences, FalseMessages int // A message is false if the child had come by the cut-off.
		Missing, MissedAbsences                int
	}
}

func (x *tally) add(w *world) {
	var codes [][]attendance.DayCodes
	_, err := w.Read(w.T.Context(), cluster.Read{}, func(tx *store.ReadTx) error {
		for _, c := range w.children {
			evaluated, err := tx.Turnouts(w.monday.Only(), w.Now()).Codes([]uint64{c.id})
			if err != nil {
				return err
			}
			codes = append(codes, evaluated[0].Codes)
		}
		return nil
	})
	w.Must(err)

	x.mu.Lock()
	defer x.mu.Unlock()
	count := func(n *int, applies bool) {
		if applies {
			*n++
		}
	}
	for i, c := range w.children {
		code, sum := codes[i][0][0], &x.totals
		isTold := w.post.copies[delivery{child: c.id}] > 0
		sum.Pupils++
		count(&sum.Unknown, code == attendance.Unknown)
		count(&sum.AtSchool, len(c.stays) > 0)
		count(&sum.FalseAbsences, len(c.stays) > 0 && code == attendance.Absent)
		count(&sum.FalseMessages, isTold && c.isAtSchool(w.dueAt(c, 0)))
		count(&sum.Missing, w.isMissing(c, 0))
		count(&sum.MissedAbsences, w.isMissing(c, 0) && code != attendance.Absent)
	}
}

// live runs the day. It looks at the pages towards the end of each session, in the evening, when the unsent messages
// have expired, and on the next morning.
func (w *world) live() {
	w.jump("06:00")
	for session, h := range w.sessions {
		w.liveUntil(w.minuteOf(h.AbsentFrom) + 2*minute)
		if w.isOrdinary {
			w.checkOrdinary(session)
		}
		w.liveUntil(w.minuteOf(h.End) - 45*minute)
		w.checkOutcomes(session)
	}

	w.liveUntil(w.minuteOf(w.sessions[len(w.sessions)-1].End) + 30*minute)
	for _, clock := range []string{"19:00", "30:30"} {
		w.jump(clock)
		w.liveUntil(w.Now() + 2*idleStep)
		for session := range w.sessions {
			w.checkOutcomes(session)
		}
	}

	for d, copies := range w.post.copies {
		if copies > 3 {
			w.T.Errorf("too many copies: %d of %+v", copies, d)
		}
	}
}

func (w *world) fail(what string, c *child, session int) {
	w.T.Helper()
	w.T.Errorf("%s: p%d in session %d, at %s", what, c.id, session+1, w.clockOf(w.Now()))
}

// checkAbsence runs when hadir hands the message about an absence to the gateway. A teacher's absent mark before the
// cut-off outweighs a wrong button, and a later one also outweighs a line that waits in a gate.
func (w *world) checkAbsence(c *child, session int) {
	due, missed := w.dueAt(c, session), c.missedAt[session]
	isConfirmed := missed != never && missed >= due
	isWaiting := slices.ContainsFunc(c.door.waiting, func(l line) bool { return l.child == c && l.at < due })
	switch {
	case c.hasArrival[session]:
		w.fail("absent despite an arrival", c, session)
	case c.passedAt[session] < due && (missed == never || (isWaiting && !isConfirmed)):
		w.fail("absent although the child has passed a gate", c, session)
	case c.walkedPast[session] && missed == never && w.shouldKnowOf(c, session):
		w.fail("absent although the child could not check in", c, session)
	case c.excused || w.Now() < due:
		w.fail("absent although not due", c, session)
	}
}

// shouldKnowOf reports whether hadir has evidence that a child could not check in: she has no PIN, or her gate has
// failed after another child had used it that morning.
func (w *world) shouldKnowOf(c *child, session int) bool {
	hasUsed := func(other *child) bool { return other.door == c.door && other.passedAt[0] < c.door.dark.From }
	return c.isNew || (session == 0 && slices.ContainsFunc(w.children, hasUsed))
}

// dueAt returns the cut-off of a child. Leave until 10:00 moves that of the morning to 11:00.
func (w *world) dueAt(c *child, session int) attendance.Millis {
	if c.dueLater && session == 0 {
		return w.at("11:00")
	}
	return w.minuteOf(w.sessions[session].AbsentFrom)
}

// isMissing reports whether a child has stayed away from a whole session, without an excuse.
func (w *world) isMissing(c *child, session int) bool {
	return !c.excused && !c.isAtSchool(w.minuteOf(w.sessions[session].End)-second)
}

// checkOrdinary wants one message for each missing child, and no other. So holding everything is no way out.
func (w *world) checkOrdinary(session int) {
	for _, c := range w.children {
		want := 0
		if w.isMissing(c, session) {
			want = 1
		}
		if got := w.post.copies[delivery{child: c.id, session: session}]; got != want {
			w.T.Errorf("an ordinary day: p%d has %d messages in session %d, want %d", c.id, got, session+1, want)
		}
	}
}

// checkOutcomes checks that the parents know the truth about a session, or that a page asks a person.
func (w *world) checkOutcomes(session int) {
	open, isWaiting := w.openItems()
	for limit := w.Now() + 10*minute; isWaiting && w.Now() < limit; { // A message is about to leave.
		w.busyUntil = max(w.busyUntil, w.Now()+minute)
		w.liveUntil(w.Now() + minute)
		open, isWaiting = w.openItems()
	}

	for _, c := range w.children {
		isOpen := open[w.matter(c, session)]
		isTold := w.post.copies[delivery{c.id, session, false}] > 0
		isRetracted := w.post.copies[delivery{c.id, session, true}] > 0
		isConfirmed := c.missedAt[session] != never && c.missedAt[session] >= w.dueAt(c, session)

		switch isMissing := w.isMissing(c, session); {
		case isMissing && isRetracted:
			w.fail("retracted although missing", c, session)
		case isMissing && !isTold && !isOpen:
			w.fail("missing in silence", c, session)
		case isMissing && !isTold && isConfirmed && w.post.isReliable(c):
			w.fail("held after the roll", c, session)
		case c.hasArrival[session] && isTold && !isRetracted && (!isOpen || w.post.isReliable(c)):
			w.fail("not retracted", c, session)
		}
	}
}
