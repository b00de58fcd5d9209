package notices

import (
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/export/gateway/gatewaytest"
)

// reply is what a gateway does with a message.
type reply struct {
	status   int
	body     string
	delivers bool
}

var (
	replyTaken      = reply{201, `{"id":"A1"}`, true}
	replyCrash      = reply{500, `{"success":false,"error":"Evaluation failed"}`, true}
	replyCutOff     = reply{502, "", true}
	replyNoUpstream = reply{502, "", false}
	replyDown       = reply{503, "", false}
	replyNoQuota    = reply{200, `{"status":false,"reason":"insufficient quota"}`, false}
	replyRestricted = reply{500, `{"message":"server returned error 463"}`, false}
	replyNoWhatsApp = reply{500, `{"message":"no LID found"}`, false}
	replyStrange    = reply{500, `{"message":"t"}`, false}

	outages    = []reply{replyCrash, replyCrash, replyCutOff, replyNoUpstream, replyDown, replyNoQuota, replyRestricted}
	badNumbers = []reply{replyNoWhatsApp, replyStrange, replyCrash}
)

// answers contains the result of package gateway for each reply.
type answers map[reply]error

// readAnswers sends one message for each reply to a server on loopback.
func readAnswers(t *testing.T) answers {
	all := answers{}
	for _, r := range slices.Concat([]reply{replyTaken}, outages, badNumbers) {
		all[r] = gatewaytest.ResultOf(t, r.status, r.body)
	}
	return all
}

// post is the gateway of a world, and the phones behind it.
type post struct {
	*world
	answers answers

	outage attendance.Span
	fault  reply            // during the outage
	bad    map[uint64]reply // by pupil
	kills  int              // how many more leaders die while they wait for a response

	copies map[delivery]int
}

// delivery is a message on the phone of a child's guardian.
type delivery struct {
	child    uint64
	session  int // counted from 0
	retracts bool
}

func newPost(w *world, answers answers) *post {
	p := &post{world: w, answers: answers, bad: make(map[uint64]reply), copies: make(map[delivery]int)}
	w.answer = p.receive
	if w.isOrdinary {
		return p
	}

	if w.chance(40) {
		p.fault = outages[w.random.IntN(len(outages))]
		p.outage.From = w.between("07:58", "08:03")
		p.outage.Until = p.outage.From + w.outageLength()
	}
	for _, c := range w.children {
		if w.chance(6) {
			p.bad[c.id] = badNumbers[w.random.IntN(len(badNumbers))]
		}
	}
	if w.chance(20) {
		p.kills = 1 + w.random.IntN(4)
	}
	return p
}

// isReliable reports whether the gateway takes every message about a child.
func (p *post) isReliable(c *child) bool { return p.fault == reply{} && p.bad[c.id] == reply{} }

func (p *post) receive(m gateway.Message) error {
	d := p.identify(m)
	r := replyTaken
	switch {
	case p.outage.From <= p.Now() && p.Now() < p.outage.Until:
		r = p.fault
	case p.bad[d.child] != reply{}:
		r = p.bad[d.child]
	}

	if !d.retracts {
		i := slices.IndexFunc(p.children, func(c *child) bool { return c.id == d.child })
		p.checkAbsence(p.children[i], d.session)
	}
	if r.delivers {
		p.copies[d]++
		p.tell("the phone gets %q about session %d, status %d", m.Text, d.session+1, r.status)
	}
	if r != replyDown && r != replyNoQuota { // An outage of hours needs no close look.
		p.busyUntil = p.Now() + 2*minute
	}
	if p.kills > 0 && !p.nodes[1-p.leader].isDown {
		p.kills--
		p.killLeader()
	}
	return p.answers[r]
}

// identify returns what a message is about. Its text must say the same.
func (p *post) identify(m gateway.Message) delivery {
	for _, c := range p.children {
		if m.Phone != string(phoneOf(c.id)) {
			continue
		}
		for session := range p.sessions {
			key := attendance.NoticeKey{
				UserID: c.id, Day: p.monday, Session: uint8(session + 1), About: attendance.Absent,
				Phone: phoneOf(c.id),
			}
			for _, k := range []attendance.NoticeKey{key, key.Retraction()} {
				if m.ID == messageID(k) && strings.HasPrefix(m.Text, k.Type()+" p"+c.badge().Value) {
					return delivery{c.id, session, k.Retracts}
				}
			}
		}
	}

	p.T.Fatalf("the message %+v is about no absence of today", m)
	return delivery{}
}
