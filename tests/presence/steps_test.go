package presence_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/site/home"
)

// seats has the names of the members of a class in a case. The newcomer is Z.
const seats = "abcdefghijklmnopqrstuvwxyzABCDEFGH"

// timetable has the lessons that a case can name. Those that begin with X are activities.
var timetable = map[string]lesson{
	"L1": {first: "1", last: "2"}, "L2": {first: "3", last: "4"},
	"L3": {first: "5", last: "6"}, "L4": {first: "7", last: "8"},
	"R1": {first: "1", last: "2"},
	"M2": {first: "3", last: "5", from: "09:20", until: "11:20"},
	"N1": {first: "1", from: "23:00", until: "24:00"},

	"Xprayer":  {from: "09:20", until: "09:35"},
	"Xswim":    {from: "07:30", until: "11:00"},
	"Xevening": {from: "18:00", until: "18:30"},
}

// setting is the kind of group that a case is about.
type setting struct {
	size     int
	sessions []attendance.Hours // nil for the usual day
	isStaff  bool
}

// play is a case in its school.
type play struct {
	*school
	class
	ids      map[string]uint64 // by seat
	rest     []uint64
	pupils   class              // whom the staff teaches
	session  attendance.Hours   // the first
	closing  attendance.Closing // the last
	waiting  []keptForm         // on phones without a signal
	hasAsked bool               // the last form has asked, and was not saved
}

// newPlay lives through some steps. The seats in named are not among the rest.
//
// Steps are separated by ";", and begin with their time. The last one has only the time at which the result is
// computed. WHO is a seat, some such as "a-f", or "rest": all who are not named, and have no check-in or leave of their
// own.
//
//	in WHO, out WHO               a card at the gate; "@06:50" is the time at which the gate has read it
//	waits WHO @06:55              a phone's check-in that waits for a decision
//	silent, heard                 the gate stops calling the server, or calls again
//	restarts                      the gate calls again after a power cut
//	card Z, barcode Z             a pupil gets her first card, or kiosks begin to accept her number
//	leave WHO S [FROM UNTIL]      an approved note; "request" is one that waits
//	sent_home WHO                 the pupil is sent home ill
//	correct WHO A, discard WHO    a correction of the attendance code, or of the arrival
//	signed WHO A                  an earlier release has closed the month with that attendance code
//	starts 09:00, joins Z         the day has other hours, or the class a new pupil, who may be "cardless"
//	roll [pm] [all] [sure] a=A    "all" is All present, "sure" confirms a question, and a=A is an [answer]
//	offline [desk] [all] a=A      a roll call that waits on a phone; "desk" is by the front desk, also for roll
//	sends                         the phones send their forms
//	part WHO [all] a=A            a roll call whose form has only some rows
//	marks [all] a=A               a roll call through the API; "all" is all_present
//	edit L1 [a=A]                 the API changes the topic of a lesson, and replaces the lists of the answers
//	L1 [all] [sure] a=A           saves or changes a lesson of the timetable; "delete L1" deletes it
//	L1 blank                      the form opens with the periods that it proposes, and the teacher changes them
//	L1 offline [all] a=A          a new lesson that waits on a phone
//	teaches WHO                   a teacher saves a lesson; "teaches_from_home" does it from outside
//	pupils_use_the_gate           the class that the staff teaches checks in
//
// The school has a gate and cards only if a step uses them.
func newPlay(t *testing.T, g setting, script string, named ...string) *play {
	var steps [][]string
	hasGate := false
	for step := range strings.SplitSeq(script, ";") {
		words := strings.Fields(step)
		steps = append(steps, words)
		hasGate = hasGate || slices.Contains(words, "in")
	}
	if g.sessions == nil {
		g.sessions = usualDay
	}

	p := &play{school: newSchool(t, g.sessions, hasGate), session: g.sessions[0], ids: make(map[string]uint64)}
	p.addGroup(g)
	p.findRest(steps, named)
	p.jumpTo(5 * 60)
	for i, step := range steps {
		p.waitUntil(p.minute(step[0]))
		if len(step) > 1 {
			p.do(step[1], step[2:])
		}
		if i+1 == len(steps) || steps[i+1][0] != step[0] {
			p.sendMessages()
		}
	}
	return p
}

func (p *play) addGroup(g setting) {
	if g.isStaff {
		p.members = p.addPeople(g.size, attendance.Teacher)
		p.id, p.pupils = p.AddGroup("Guru", attendance.Department, p.members), p.addClass(1)
	} else {
		p.class = p.addClass(g.size)
	}
	for i, id := range p.members {
		p.ids[seats[i:i+1]] = id
	}
}

func (p *play) findRest(steps [][]string, named []string) {
	for _, step := range steps {
		if len(step) > 2 && slices.Contains([]string{"in", "out", "leave"}, step[1]) {
			named = append(named, step[2])
		}
	}

	rest := slices.Clone(p.members)
	for _, who := range named {
		rest = slices.DeleteFunc(rest, func(id uint64) bool { return slices.Contains(p.who(who), id) })
	}
	p.rest = rest
}

func (p *play) who(text string) []uint64 {
	if text == "rest" {
		return p.rest
	}
	first, last, isRange := strings.Cut(text, "-")
	if !isRange {
		return []uint64{p.ids[text]}
	}
	return p.members[strings.Index(seats, first) : strings.Index(seats, last)+1]
}

func (p *play) minute(text string) minute {
	var hours, minutes minute
	_, err := fmt.Sscanf(strings.TrimPrefix(text, "@"), "%d:%d", &hours, &minutes)
	p.Must(err)
	return hours*60 + minutes
}

func (p *play) do(verb string, args []string) {
	if l, ok := timetable[verb]; ok {
		l.subject = verb
		e := p.entry(p.teacherOf(verb), args)
		if slices.Contains(args, "offline") {
			p.waiting = append(p.waiting, p.keepForm(p.newLessonPath(p.class, l), e))
			return
		}
		p.noteQuestion(e, p.saveLesson(p.class, l, e))
		return
	}

	switch verb {
	case "roll":
		e, session := p.entry(p.homeroom, args), 1
		if slices.Contains(args, "pm") {
			session = 2
		}
		p.noteQuestion(e, p.takeRoll(p.class, session, e))
	case "offline":
		p.waiting = append(p.waiting, p.keepRoll(p.class, p.entry(p.homeroom, args)))
	case "sends":
		for _, f := range p.waiting {
			p.send(f)
		}
	case "part":
		p.takePart(p.class, p.who(args[0]), p.entry(p.homeroom, args))
	case "marks":
		p.postMarks(p.class, p.entry(p.homeroom, args))
	case "edit":
		p.patchLesson(p.class, args[0], p.entry(p.teacherOf(args[0]), args))
	case "delete":
		p.deleteLesson(p.class, args[0], p.teacherOf(args[0]))
	case "silent", "heard":
		p.gate.isSilent = verb == "silent"
	case "restarts":
		p.gate.isSilent, p.gate.onSince = false, p.Clock.Now()
	case "starts":
		hours := []object{{"start": args[0], "end": "14:15"}}
		day := object{"kind": "hours", "name": "Flood", "first": p.day.String(), "sessions": hours}
		p.call(p.admin, "POST /special-days", day, nil)
	case "joins":
		newcomer := p.addUsers(1, attendance.Student, p.gate != nil && !slices.Contains(args, "cardless"))
		p.ids[args[0]] = newcomer[0]
		body := object{"users": newcomer, "since": p.day.String()}
		p.call(p.admin, fmt.Sprintf("POST /groups/%d/join", p.id), body, nil)
	case "pupils_use_the_gate":
		p.tap(p.pupils.members[0], "in", p.now())
	default:
		for _, id := range p.who(args[0]) {
			p.doFor(id, verb, args[1:])
		}
	}
}

func (p *play) doFor(id uint64, verb string, args []string) {
	switch verb {
	case "in", "out":
		at := p.now()
		if len(args) > 0 {
			at = p.minute(args[0])
		}
		p.tap(id, verb, at)
	case "waits":
		made := p.timeOf(p.minute(args[0])).UTC()
		p.call(id, "POST /checkins", object{"type": "in", "offline": true, "client_time": made}, nil)
	case "leave":
		p.enterLeave(p.homeroom, id, leaveOf(args))
	case "request":
		p.enterLeave(id, id, leaveOf(args))
	case "sent_home":
		p.enterLeave(p.homeroom, id, leave{code: "sick", reason: "sent_home", from: p.now().String()})
	case "correct":
		p.correct(id, "code", codeOf(args[0]))
	case "card":
		p.Do(p.withCard(attendance.PutUser{UserID: id}, id))
	case "barcode":
		user := attendance.PutUser{UserID: id}
		user.SetIdentifier(attendance.Identifier{Kind: attendance.NIS, Value: fmt.Sprint(2400 + id)})
		p.Do(user, attendance.PutItem{Name: attendance.BarcodesItem, Value: []byte("true")})
	case "discard":
		p.correct(id, "in", "none")
	case "signed":
		p.sign(id, args[0])
	case "teaches", "teaches_from_home":
		p.teach(id, verb == "teaches_from_home")
	default:
		p.T.Fatalf("unknown step %q", verb)
	}
}

func leaveOf(args []string) leave {
	l := leave{code: codeOf(args[0])}
	if len(args) > 1 {
		l.from, l.until = args[1], args[2]
	}
	return l
}

// teacherOf returns one teacher for L1 to L4, and another for the lessons that can overlap them.
func (p *play) teacherOf(subject string) uint64 {
	if subject[0] == 'L' {
		return p.teachers[0]
	}
	return p.teachers[1]
}

func (p *play) entry(by uint64, args []string) entry {
	e := entry{by: by, answers: make(map[uint64]answer), isSuggested: !slices.Contains(args, "blank")}
	if slices.Contains(args, "desk") {
		e.by = p.desk
	}
	e.ticksAll, e.isSure = slices.Contains(args, "all"), slices.Contains(args, "sure")
	for _, arg := range args {
		who, a, ok := strings.Cut(arg, "=")
		if !ok {
			continue
		}
		for _, id := range p.who(who) {
			e.answers[id] = answer(a)
		}
	}
	return e
}

// noteQuestion fails a case whose form was to be confirmed and has not asked. Only the last form may stay unsaved.
func (p *play) noteQuestion(e entry, hasAsked bool) {
	if p.hasAsked {
		p.T.Errorf("%s: the form before this one has asked", p.now())
	}
	if e.isSure && !hasAsked {
		p.T.Errorf("%s: the form has not asked", p.now())
	}
	p.hasAsked = hasAsked && !e.isSure
}

// sign stores a revision of the month that adds an attendance code to the last one. It is a command, because this
// release signs only the codes that its own rules compute.
func (p *play) sign(id uint64, letter string) {
	month := p.day.Month().Since
	line := attendance.Line{UserID: id, Days: make([]attendance.DayCodes, month.Month().Len())}
	line.Days[p.day-month][0] = map[string]attendance.Code{"A": attendance.Absent, "?": attendance.Unknown}[letter]

	p.closing = attendance.Closing{
		GroupID: p.id, Month: month, Name: "X", Reason: "Signed",
		Revision: p.closing.Revision + 1, Lines: append(p.closing.Lines, line),
	}
	p.Put(p.closing)
}

func (p *play) teach(teacher uint64, fromHome bool) {
	if fromHome {
		wayIn, err := home.Item.Put(home.Settings{IsOpen: true, AdmitsMembers: true})
		p.Must(err)
		p.Do(wayIn)
	}
	l := lesson{subject: nameOf(teacher), first: "1"}
	p.saveLesson(p.pupils, l, entry{by: teacher, fromHome: fromHome, ticksAll: true, isSure: true})
}

// outcome returns what has become of a member: the attendance codes, the marks in some lessons, the messages, "held"
// for an open item, and during the first session "inside" and "look".
func (p *play) outcome(seat string, subjects ...string) string {
	id := p.ids[seat]
	words := []string{p.codes(p.class)[id]}
	for _, subject := range subjects {
		words = append(words, subject+"="+p.lessons(p.class)[subject].marks[id])
	}
	words = append(words, p.messages(id)...)
	if p.held()[id] {
		words = append(words, "held")
	}
	if p.now() < p.session.Start || p.now() > p.session.End {
		return strings.Join(words, " ")
	}

	inside, unknown := p.evacuationList()
	if inside.has(id) {
		words = append(words, "inside")
	}
	if words[0] == "?" && !unknown.has(id) {
		words = append(words, "(not on the evacuation list)")
	}
	if p.toLookFor().has(id) {
		words = append(words, "look")
	}
	return strings.Join(words, " ")
}
