package laws

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/presstest"
)

// An action is ready to be sent: a form that is filled in, or a request to the API. It can be sent to any fork.
type action interface {
	// send sends the action, answers the site's questions, and returns the last response.
	send(s *site, who actor) reply
	// undos returns what a successful press of the action offers to take it back.
	undos(before past, after *site, p press) []action
}

// reply is what an actor has sent and read during one press.
type reply struct {
	sent      string   // the request, without its random keys
	route     string   // the same without ids and values
	paths     []string // the method and the path of each request
	ids       []string // that the last request addresses
	status    int
	isRefused bool
	isUndo    bool
	page      presstest.Page    // the last one; zero for the API
	typed     map[string]string // the markers that were sent, by field
	read      []string          // the sentences of the forms, questions and messages
	reference []string          // the sentences of the API reference about the operation
	untrue    []string          // the fields of the response or the request that a later read contradicts
}

// press is an action with its effect.
type press struct {
	reply
	who           actor
	checked       *view // the state in which the site has checked the press
	before, after *view // before differs from checked if another press came between
	events        []attendance.Event
	changed       []row
}

func (p press) String() string { return fmt.Sprintf("%s: %s → %d", p.who.name, p.sent, p.status) }

// mentions reports whether one sentence that the actor has read contains all of some words.
func (p press) mentions(words ...string) bool {
	return slices.ContainsFunc(p.read, func(sentence string) bool {
		return !slices.ContainsFunc(words, func(word string) bool {
			return !strings.Contains(strings.ToLower(sentence), strings.ToLower(word))
		})
	})
}

// press sends an action, and checks laws 2, 3 and 4.
func (s *site) press(who actor, a action) press {
	p := press{who: who, checked: s.view(), before: s.view()}
	seq := s.lastSeq()
	p.reply = a.send(s, who)
	return s.judge(p, seq)
}

// judge completes a press whose events follow seq, and checks laws 2, 3 and 4.
func (s *site) judge(p press, seq uint64) press {
	p.after, p.events = s.view(), s.changesAfter(seq)
	p.changed = changedRows(p.before, p.after)
	s.reach(p)

	s.learnSecrets(p)
	s.checkEntitled(p)
	s.checkClosedMonths(p)
	s.checkTrue(p)
	return p
}

// Fault is a result that breaks a law.
type Fault struct {
	Law int
	// Kind is equal for faults that probably have the same cause.
	Kind string
	Text string
}

func (s *site) fail(law int, kind, format string, args ...any) {
	if !slices.ContainsFunc(*s.faults, func(f Fault) bool { return f.Law == law && f.Kind == kind }) {
		*s.faults = append(*s.faults, Fault{Law: law, Kind: kind, Text: fmt.Sprintf(format, args...)})
	}
}
