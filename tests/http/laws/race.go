package laws

import (
	"fmt"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
)

// This file has law 5: two presses at once obey the other laws.

// entrant is a press that takes part in a race.
type entrant struct {
	who actor
	action
}

// checkRace checks two presses against the present state, and commits them in either order, each time on a fork.
func (s *site) checkRace(a, b entrant) {
	s.fork(func(s *site) { s.overtake(a, b) })
	s.fork(func(s *site) { s.overtake(b, a) })
}

// overtake holds the first command of the slow press, while another server checks and commits the fast one.
func (s *site) overtake(slow, fast entrant) {
	p := press{who: slow.who, checked: s.view()}
	var (
		first press
		seq   uint64
		once  sync.Once
	)
	s.api.BeforePropose = func(req cluster.Request) {
		if _, isAudit := req.Command.Body.(attendance.Audit); isAudit {
			return
		}
		once.Do(func() {
			s.withNewServer(func(other *site) { first = other.press(fast.who, fast.action) })
			p.before, seq = first.after, s.lastSeq()
		})
	}
	p.reply = slow.send(s, slow.who)
	s.api.BeforePropose = nil
	if len(first.events) == 0 {
		return // One of the two has stored nothing, so there was no race.
	}

	known := len(*s.faults)
	s.judge(p, seq)
	for i, f := range (*s.faults)[known:] {
		(*s.faults)[known+i] = Fault{
			Law: 5, Kind: fmt.Sprint(f.Kind, " in a race"),
			Text: fmt.Sprintf("%s\n  overtakes another press, which then breaks law %d:\n  %s", first, f.Law, f.Text),
		}
	}
}

// checkRivals races the undo of a press against the undo of each earlier act that the press has built on.
func (s *site) checkRivals(p press, undo action, d dice) {
	if p.who.user == 0 {
		return
	}
	seen := make(map[uint64]bool)
	for _, seq := range s.eventsAbout(pupilID) {
		if seq >= p.events[0].Seq {
			break
		}
		if rival, ok := s.undoOf(p.who, seq, d); ok && rival.hasStays && !seen[rival.act] {
			seen[rival.act] = true
			s.checkRace(entrant{p.who, undo}, entrant{p.who, rival.call})
		}
	}
}
