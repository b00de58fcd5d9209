package acts

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
)

// maxParts is the greatest number of events that an expanded row lists at a time.
const maxParts = 40

// Row is one row of the activity log. It describes one act, which is the work of one request or job. For example, an
// import of 300 pupils is one row, and expands into its single events. An event's seq is its sequence number.
type Row struct {
	Line
	At       attendance.Millis // time of the act's newest event
	Actor    attendance.Principal
	Name     string // the actor's name; "" unless the actor is a user who is not erased
	Kind     Kind
	FromHome bool // the act is known to have come from the internet; most events do not record that

	Undo     uint64 // the seq through which the reader can undo the act; 0 for none
	IsUndone bool

	Event  attendance.Event // the event Query.At if IsOpen, and otherwise the one that the sentence describes
	IsOpen bool             // the act contains the event Query.At

	Parts     []Part // oldest first; none for an act of one event
	MoreParts int    // number of events after Parts
	NextPart  uint64 // seq of the first event after Parts
}

// Line is the description of an act or an event.
type Line struct {
	Sentence      Sentence
	Details       []string
	Warning       string
	Before, After attendance.Code // attendance code before and after the change; 0 if the events have none

	User, Group uint64         // the person and the group that the line is about; 0 for none or many
	Day         attendance.Day // the day whose attendance the line is about; 0 for none
}

// Part is one event of an act.
type Part struct {
	Line
	Seq uint64
}

// add appends those details that are not empty.
func (l *Line) add(details ...string) {
	for _, d := range details {
		if d != "" {
			l.Details = append(l.Details, d)
		}
	}
}

// row returns the row of an act. at is Query.At.
func (w *writer) row(a *act, at uint64) Row {
	lead := a.lead().Event
	r := Row{Line: w.act(a), At: a.newest().At, Actor: actorOf(lead), Kind: kindOf(lead), Event: lead}
	if r.Actor.Kind == attendance.UserPrincipal {
		r.Name = w.nameOf(r.Actor.ID)
	}
	r.Undo, r.IsUndone = w.undoState(lead.Seq)
	_, isUse := access.UseFromHome(lead)
	r.FromHome = isUse || isCheckIn(lead) && lead.Evidence().FromOutside

	// The list omits the marks of single pupils (observations), because the roll call or the lesson summarizes them.
	events := slices.DeleteFunc(slices.Collect(a.events()), func(e attendance.Event) bool {
		_, isObservation := contentOf(e).(attendance.Observation)
		return isObservation && e.Seq != at
	})
	// Parts are shown in pages of maxParts. Choose the page that contains the event at.
	first := 0
	if i := slices.IndexFunc(events, func(e attendance.Event) bool { return e.Seq == at }); i >= 0 {
		r.Event, r.IsOpen = events[i], true
		first = i - i%maxParts
	}
	if len(events) < 2 {
		return r
	}

	end := min(first+maxParts, len(events))
	for _, e := range events[first:end] {
		r.Parts = append(r.Parts, Part{w.event(command{Event: e}), e.Seq})
	}
	if end < len(events) {
		r.MoreParts, r.NextPart = len(events)-end, events[end].Seq
	}
	return r
}

// lead returns the main command of an act: its roll call, or its new assignment of a schedule, or else its oldest
// command.
func (a *act) lead() *command {
	for i, c := range slices.Backward(a.commands) {
		_, isRoll := contentOf(c.Event).(attendance.RollCall)
		_, isAssignment := contentOf(c.Event).(attendance.Assignment)
		if isRoll || isAssignment && c.Type == attendance.FactCreated {
			return &a.commands[i]
		}
	}
	return a.oldest()
}

// act describes an act in one line.
func (w *writer) act(a *act) Line {
	// A roll call and a batch of messages to guardians have summaries of their own.
	lead := *a.lead()
	if lead.Type == attendance.ActUndone {
		return w.undo(a.commands...)
	}
	switch c := contentOf(lead.Event).(type) {
	case attendance.RollCall:
		l := w.event(lead)
		l.add(w.rollCounts(c, a))
		return l
	case attendance.Notice:
		if lead.Principal.Kind == attendance.SystemPrincipal {
			return w.messages(c, a)
		}
	}
	kind := w.namedKind(lead)
	if kind == attendance.CardLinkAct {
		user := lead.DataSubject()
		return Line{Sentence: w.sentence(lead.Event, "card_linked", w.user(user)), User: user}
	}
	if len(a.commands) == 1 && kind != attendance.ImportAct {
		return w.event(lead)
	}

	// The act has several commands. Describe the main command if the others only complete it, and otherwise count them.
	var users []uint64
	for e := range a.events() {
		users = append(users, concerned(e)...)
	}
	slices.Sort(users)
	users = slices.Compact(users)

	if kind != attendance.ImportAct && a.isAboutOne(len(users)) {
		l := w.event(lead)
		if lead.Type == attendance.AuditNoted {
			l.add(w.users(users).String())
		}
		return l
	}

	deeds := w.tally(a)
	isImport := kind == attendance.ImportAct || a.has(func(e attendance.Event) bool {
		isStep := access.StepsOf(e.Key) != ""
		return e.Type == attendance.UserCreated && isStep || strings.HasPrefix(e.Key, importKey+".")
	})
	if isImport {
		return Line{Sentence: w.sentence(lead.Event, "import", w.users(users)), Details: deeds}
	}
	l := Line{Sentence: w.sentence(lead.Event, "many", plain(deeds[0])), Details: deeds[1:]}
	l.add(w.users(users).String())
	return l
}

// isAboutOne reports whether the lead command alone describes the act, because the others only complete it. For
// example, a new pupil is created, and then put into a class. users is the number of people whom the act concerns.
func (a *act) isAboutOne(users int) bool {
	lead := a.lead()
	switch lead.Type {
	case attendance.AuditNoted: // The note announces the other commands, or begins the correction of a wrong clock.
		isOther := func(c command) bool { return c.Seq != lead.Seq && !announces(lead.Event, c.Event) }
		return lead.StartsTimeCorrection() || !slices.ContainsFunc(a.commands, isOther)
	case attendance.UserCreated: // One person was added by hand. An import would use steps.
		return users == 1 && access.StepsOf(lead.Key) == ""
	case attendance.GroupCreated: // A group was created, and then filled.
		return len(a.commands) == 2 && a.newest().Type == attendance.GroupUpdated
	default:
		return familyOf(lead.Event, "") == hoursFamily
	}
}

// tally returns what the commands of an act have done, as in "added 30 people". It returns at least one text.
func (w *writer) tally(a *act) []string {
	types, facts := make(map[attendance.EventType]int), make(map[attendance.FactKind]int)
	var placed []uint64     // users whose groups have changed
	var handedOver []uint64 // groups whose teachers have changed
	var settings, cards, deletedTotals, others int
	for _, c := range a.commands {
		content := contentOf(c.Event)
		m, isMembership := c.Detail.(attendance.MembershipChange)
		switch {
		case content != nil && c.Type != attendance.FactDeleted:
			facts[content.Kind()]++
		case content != nil && content.Kind() == attendance.EarlierTotalsFact:
			deletedTotals++
		case isMembership && m.AsTeachers:
			handedOver = attendance.Union(handedOver, []uint64{m.GroupID})
		case isMembership:
			placed = attendance.Union(placed, m.Users)
		case isOfItem(noteOf(c.Event)):
			settings++
		case access.IsCardStep(c.Event):
			cards++
		default:
			types[c.Type]++
		}
	}

	// take removes each count from its map. What remains has no text of its own, and is reported as other changes.
	var l Line
	l.add(
		w.count("log.added", take(types, attendance.UserCreated)),
		w.count("log.cards", cards),
		w.count("log.changed", take(types, attendance.UserUpdated)),
		w.count("log.deactivated", take(types, attendance.UserDeactivated)),
		w.count("log.groups", take(types, attendance.GroupCreated)),
		w.count("log.placed", len(placed)),
		w.count("log.handed_over", len(handedOver)),
		w.count("log.promoted", take(types, attendance.Promoted)),
		w.count("log.unpromoted", take(types, attendance.PromotionUndone)),
		w.count("log.guardians", take(facts, attendance.GuardianFact)),
		w.count("log.links", take(facts, attendance.LinkFact)),
		w.count("log.closed", take(facts, attendance.ClosingFact)),
		w.count("log.calendar", take(facts, attendance.SpecialDayFact)),
		w.count("log.duties", take(facts, attendance.DutyFact)),
		w.count("log.earlier_totals", take(facts, attendance.EarlierTotalsFact)),
		w.count("log.earlier_totals_deleted", deletedTotals),
		w.count("log.settings", settings),
		w.count("log.lines", take(types, attendance.TapAccepted)+take(types, attendance.TapDuplicate)),
		w.count("log.refusals", take(types, attendance.CommandRefused)),
	)
	for _, n := range types {
		others += n
	}
	for _, n := range facts {
		others += n
	}
	l.add(w.count("log.changes", others))
	return l.Details
}

// take deletes a count, and returns it.
func take[K comparable](counts map[K]int, key K) int {
	n := counts[key]
	delete(counts, key)
	return n
}

// event describes one command. To describe a single part, pass that part as a command without parts.
func (w *writer) event(c command) Line {
	e := c.Event
	var l Line
	deed := e.Type.String()
	switch d := e.Detail.(type) {
	case attendance.Tap:
		l = w.tap(e, d)
	case attendance.Fact:
		l = w.fact(c, d)
	case attendance.AuditNote:
		l = w.auditNote(e, d)
	case attendance.UserChange:
		l = w.userChange(e, d.User)
	case attendance.GroupChange:
		l = w.groupChange(e, d)
	case attendance.MembershipChange:
		l = w.membership(c, d)
	case attendance.Promotion:
		l = w.promotion(e, d)
	case attendance.ParamsChange:
		l = w.params(e, d.Params)
	case attendance.SignInsChange:
		whom := name(w.lang.Text("log.everyone"))
		if d.UserID != 0 {
			whom = w.user(d.UserID)
		}
		l.Sentence = w.sentence(e, deed, whom)
	case attendance.SignInEnd:
		l.Sentence = w.sentence(e, deed, w.user(d.UserID))
	case attendance.TokenChange:
		l.Sentence = w.sentence(e, deed, w.named(d.Name, "log.no_device"))
		l.add(w.lang.Text("scope." + d.Scope.String()))
	case attendance.UndoStep:
		l = w.undo(c)
	case attendance.Refusal:
		l.Sentence = w.sentence(e, deed)
		l.add(w.reason(d.Reason))
	default:
		l.Sentence = w.sentence(e, deed)
	}

	// A stored record about many people, such as leave for a team, links to none of them.
	if !c.isAboutOthers() || contentOf(e) == nil {
		l.User = register.UserOf(e)
	}
	return l
}

// isAboutOthers reports whether a part of the command is about another person than its decision.
func (c command) isAboutOthers() bool {
	user := register.UserOf(c.Event)
	return slices.ContainsFunc(c.parts, func(part attendance.Event) bool { return register.UserOf(part) != user })
}

// reason returns the words for a refusal, or its code.
func (w *writer) reason(r attendance.Reason) string {
	if r == attendance.NoReason {
		return ""
	}
	return cmp.Or(w.lang.Text("reason."+r.String()), w.lang.Text("why."+r.String()), r.String())
}
