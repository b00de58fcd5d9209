package acts

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
)

// reach is the greatest number of events from one command of an act to the next.
const reach = 5_000

// The longest pauses between two commands of an act.
const (
	requestPause attendance.Millis = 10_000 // The forms of a page share a key, so a later command is another act.
	longPause                      = 15 * attendance.MinuteMillis
)

// command is a decision event with the earlier events that the same command produced.
type command struct {
	attendance.Event
	parts []attendance.Event // newest first
}

// act contains the commands of one request, job or batch of messages.
type act struct {
	commands []command // newest first
	series   series    // zero if no older command can join
}

func (a *act) newest() *command { return &a.commands[0] }
func (a *act) oldest() *command { return &a.commands[len(a.commands)-1] }

// events returns all events, oldest first.
func (a *act) events() iter.Seq[attendance.Event] {
	return func(yield func(attendance.Event) bool) {
		for _, c := range slices.Backward(a.commands) {
			for _, part := range slices.Backward(c.parts) {
				if !yield(part) {
					return
				}
			}
			if !yield(c.Event) {
				return
			}
		}
	}
}

// has reports whether an event of the act matches.
func (a *act) has(matches func(attendance.Event) bool) bool {
	for e := range a.events() {
		if matches(e) {
			return true
		}
	}
	return false
}

// hasSeq reports whether an event is part of the act.
func (a *act) hasSeq(seq uint64) bool {
	return a.has(func(e attendance.Event) bool { return e.Seq == seq })
}

// sender is the origin of a command.
type sender struct {
	principal attendance.Principal
	token     uint64
	node      string
}

func senderOf(e attendance.Event) sender { return sender{e.Principal, e.Via.ID, e.Node} }

// series contains the properties that the commands of one act share.
type series struct {
	sender
	name  string
	pause attendance.Millis
}

// seriesOf returns the series of a decision, or zero for an act of its own.
func seriesOf(e attendance.Event) series {
	if n, ok := contentOf(e).(attendance.Notice); ok && e.Principal.Kind == attendance.SystemPrincipal {
		return series{name: fmt.Sprint("messages ", n.Day, n.Session, n.Type()), pause: longPause}
	}
	if isOfShift(e) {
		return series{name: "shift", pause: longPause}
	}
	if isAcceptedLine(e) {
		return series{senderOf(e), "lines", requestPause}
	}
	if _, isUse := access.UseFromHome(e); isUse || isCheckIn(e) {
		return series{}
	}

	request, part, _ := strings.Cut(e.Key, ".")
	family := familyOf(e, part)

	// A client may choose keys that look like those of steps. Hours and roll calls are never steps, and their sentences
	// would hide the other commands.
	if steps := access.StepsOf(e.Key); steps != "" && family != hoursFamily && family != rollFamily {
		return series{senderOf(e), steps, longPause}
	}
	if request == importKey {
		return series{senderOf(e), importKey, requestPause}
	}
	if family != "" && request != "" {
		return series{senderOf(e), request + " " + family, requestPause}
	}
	return series{}
}

// importKey begins the keys under which an import creates groups and guardians. Its other commands are steps.
const importKey = "import"

// The families whose acts have the sentence of one command.
const (
	hoursFamily = "hours" // schedules and their assignments
	rollFamily  = "roll"  // a roll call and the reports that it approves
)

// familyOf returns a name for the decisions that one request makes under the keys KEY and KEY.PART, or "".
func familyOf(e attendance.Event, part string) string {
	isOneOfMany := strings.Trim(part, "0123456789.") == ""
	switch c := contentOf(e).(type) {
	case attendance.Schedule, attendance.Assignment:
		return hoursFamily
	case attendance.RollCall:
		return rollFamily
	case attendance.Note:
		if e.Type == attendance.FactUpdated && c.State == attendance.Approved && c.Batch == 0 && isOneOfMany {
			return rollFamily
		}
	case attendance.SpecialDay, attendance.Duty:
		if e.Type == attendance.FactCreated {
			return c.Kind().String()
		}
	case attendance.EarlierTotals:
		return c.Kind().String()
	case attendance.Guardian:
		if e.Type == attendance.FactCreated {
			return "people"
		}
	}

	switch e.Type {
	case attendance.Promoted, attendance.PromotionUndone:
		return e.Type.String()
	case attendance.UserCreated, attendance.GroupCreated, attendance.MembershipSet:
		return "people"
	case attendance.UserUpdated, attendance.UserDeactivated, attendance.GroupUpdated:
		if isOneOfMany {
			return "people"
		}
	}
	return ""
}

// causes reports whether the event before those of a command is one more of its parts.
func (c *command) causes(e attendance.Event) bool {
	if e.Key != "" || e.Index != c.Index {
		return false
	}
	if isOfShift(c.Event) { // A check-in that is decided again keeps its sender.
		return e.Type != attendance.AuditNoted
	}
	if senderOf(e) != senderOf(c.Event) {
		return false
	}

	part := contentOf(e)
	switch decided := contentOf(c.Event).(type) {
	case attendance.RollCall, attendance.Lesson:
		kinds := []attendance.FactKind{attendance.ObservationFact, attendance.NoteFact, attendance.CorrectionFact}
		return part != nil && slices.Contains(kinds, part.Kind())
	case attendance.Note:
		n, _ := part.(attendance.Note)
		return n.Batch != 0 && n.Batch == decided.Batch
	}

	switch c.Type {
	case attendance.MembershipSet, attendance.Promoted, attendance.PromotionUndone:
		return e.Type == attendance.GroupUpdated
	case attendance.AuditNoted: // It may end the replacement of a group's links or cards.
		_, isLink := part.(attendance.Link)
		return noteOf(c.Event).Holders().Group != 0 && (isLink || e.Type == attendance.UserUpdated)
	default: // The end of an administrator's sessions revokes the API tokens.
		return e.Type == attendance.TokenRevoked
	}
}

// announces reports whether an event is the audit note that precedes a step of the same request. A step is refused
// if somebody else has been first.
func announces(e, step attendance.Event) bool {
	topic := topicOf(noteOf(e))
	_, isNotice := contentOf(step).(attendance.Notice)
	_, isReview := step.Detail.(attendance.Tap)
	refused, _ := step.Detail.(attendance.Refusal)
	return topic == "notices" && (isNotice || refused.Op == attendance.OpPutFact) ||
		topic == "reviews" && (isReview || refused.Op == attendance.OpResolve)
}

// mayBeImported reports whether an import makes such a decision.
func mayBeImported(e attendance.Event) bool {
	switch e.Type {
	case attendance.UserCreated, attendance.UserUpdated, attendance.UserDeactivated, attendance.GroupCreated,
		attendance.GroupUpdated, attendance.MembershipSet:
		return true
	case attendance.CommandRefused:
		return kindOf(e) == People
	}
	_, isGuardian := contentOf(e).(attendance.Guardian)
	return isGuardian
}

// grouper groups events into acts. It receives the events newest first.
type grouper struct {
	waiting []*act // by their newest events, descending
	current *act   // of the latest event
	open    map[series]*act
	stepped map[sender]*act // the latest act with steps, or with the keys of an import
}

func (g *grouper) add(e attendance.Event) {
	if g.current != nil && g.current.oldest().causes(e) {
		c := g.current.oldest()
		c.parts = append(c.parts, e)
		return
	}

	s := seriesOf(e)
	g.current = g.find(e, s)
	if g.current == nil {
		g.current = &act{series: s}
		g.waiting = append(g.waiting, g.current)
	}
	g.current.commands = append(g.current.commands, command{Event: e})

	if s == (series{}) || startsShift(e) { // The act begins here.
		g.current.series = series{}
		return
	}
	g.open[s] = g.current
	if s.name == importKey || access.StepsOf(e.Key) != "" {
		g.stepped[s.sender] = g.current
	}
}

// find returns the act that a decision belongs to, or nil.
func (g *grouper) find(e attendance.Event, s series) *act {
	if a := g.open[s]; s.name != importKey && a.follows(e, s.pause) {
		return a
	}

	a := g.stepped[senderOf(e)]
	if !a.follows(e, requestPause) {
		return nil
	}
	next := a.oldest().Event
	switch {
	case announces(e, next):
		return a
	case !mayBeImported(e) || !mayBeImported(next):
		return nil
	case s.name == importKey:
		return a
	case a.series.name == importKey && access.StepsOf(e.Key) != "": // The import has ended with keys of its own.
		a.series = s
		return a
	}
	return nil
}

// follows reports whether an act is open, and its oldest command is near an earlier event.
func (a *act) follows(e attendance.Event, pause attendance.Millis) bool {
	if a == nil || a.series == (series{}) {
		return false
	}
	return a.oldest().Seq-e.Seq <= reach && a.oldest().Elapsed()-e.Elapsed() <= pause
}

// take removes and returns the newest act, or nil while an event up to the seq unread may still join it.
func (g *grouper) take(unread uint64) *act {
	if len(g.waiting) == 0 {
		return nil
	}
	a := g.waiting[0]
	mayGrow := a == g.current || a.series != series{} && a.oldest().Seq-unread <= reach
	if mayGrow {
		return nil
	}
	g.waiting = g.waiting[1:]
	return a
}

// actsUpTo returns the acts whose newest event is at most last, newest first. It also reads the events after last, so
// that an act which continues there is left out as a whole.
func actsUpTo(tx *store.ReadTx, last uint64) iter.Seq2[*act, error] {
	return func(yield func(*act, error) bool) {
		g := grouper{open: make(map[series]*act), stepped: make(map[sender]*act)}
		m := tx.Meta()
		for seq := min(last+reach, m.Seq); seq >= max(m.FirstSeq, 1); seq-- {
			e, err := tx.Event(seq)
			if err != nil {
				yield(nil, err)
				return
			}
			g.add(e)

			for a := g.take(seq - 1); a != nil; a = g.take(seq - 1) {
				if a.newest().Seq <= last && !yield(a, nil) {
					return
				}
			}
		}

		for _, a := range g.waiting {
			if a.newest().Seq <= last && !yield(a, nil) {
				return
			}
		}
	}
}

// endOf returns the seq of the newest event in the act of an event.
func endOf(tx *store.ReadTx, seq uint64) (uint64, error) {
	// Each round looks further ahead, until the act ends early enough for all its commands to be known.
	for last := seq + reach; ; last += reach {
		for a, err := range actsUpTo(tx, last) {
			if err != nil {
				return 0, err
			}
			if a.hasSeq(seq) {
				return a.newest().Seq, nil
			}
			if a.newest().Seq < seq {
				break
			}
		}
		if last >= tx.Meta().Seq || seq < tx.Meta().FirstSeq { // The event does not exist.
			return seq, nil
		}
	}
}
