package presence_test

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strings"
)

// The generated school has these classes, and each day these lessons.
var (
	classSizes = []int{32, 28, 12, 4}
	slotsOfDay = []slot{
		{lesson{subject: "Matematika", first: "1", last: "2"}, 7*60 + 15, 8*60 + 45},
		{lesson{subject: "Agama", first: "3", last: "4"}, 8*60 + 45, 10*60 + 15},
		{lesson{subject: "Fisika", first: "5", last: "6"}, 10*60 + 30, 12 * 60},
		{lesson{subject: "Sejarah", first: "7", last: "8"}, 12*60 + 45, 14*60 + 15},
	}
)

type slot struct {
	lesson
	start, end minute
}

const (
	onTime    minute = 6*60 + 50
	fromPaper minute = 30 * 60 // What a teacher has noted on paper is entered on the next morning.
)

// story is what a child does on a day.
type story struct {
	name   string
	weight int
	right  string    // the correct attendance code
	came   minute    // 0 for a child who stays away
	away   [2]minute // from and until
	leave  leave
	noteAt []minute // when the leave may be entered
}

// stories lacks the weight of the usual day, which depends on the school.
var stories = []story{
	{name: "usual", right: "H", came: onTime},
	{name: "no_card", weight: 5, right: "H", came: onTime},
	{name: "late", weight: 5, right: "T", came: 7*60 + 12},
	{name: "late_no_card", weight: 2, right: "T", came: 7*60 + 12},
	{name: "very_late", weight: 3, right: "T", came: 9*60 + 5},
	{name: "very_late_no_card", weight: 2, right: "T", came: 9*60 + 5},
	{name: "truant", weight: 4, right: "A"},
	{name: "lent_card", weight: 1, right: "A"},
	{name: "skips", weight: 4, right: "H", came: onTime},
	{name: "runs_away", weight: 2, right: "H", came: onTime, away: [2]minute{10*60 + 20, 24 * 60}},
	{name: "sick", weight: 4, right: "S", leave: leave{code: "sick"}, noteAt: []minute{400, 550, fromPaper}},
	{name: "sick_visit", weight: 1, right: "S", leave: leave{code: "sick"}, noteAt: []minute{400}},
	{name: "duty", weight: 2, right: "D", leave: leave{code: "on_duty"}, noteAt: []minute{400}},
	{
		name: "dentist", weight: 2, right: "H", came: 10 * 60,
		leave: leave{code: "excused", until: "10:00"}, noteAt: []minute{400},
	},
	{
		name: "permit", weight: 2, right: "H", came: onTime, away: [2]minute{9 * 60, 10*60 + 20},
		leave: leave{"excused", "permit", "09:00", "10:20"}, noteAt: []minute{9 * 60},
	},
	{
		name: "sent_home", weight: 2, right: "S", came: onTime, away: [2]minute{10*60 + 20, 24 * 60},
		leave: leave{"sick", "sent_home", "10:20", ""}, noteAt: []minute{10*60 + 20},
	},
}

// child is the truth about a pupil on a day.
type child struct {
	story
	skips int // the slot that she skips, if that is her story
}

// isInRoom reports whether a teacher finds the child. A latecomer needs ten minutes from the gate, for the slip.
func (c child) isInRoom(m minute) bool {
	entered := c.came
	if c.came > onTime {
		entered += 10
	}
	skipped := slotsOfDay[c.skips]
	isSkipping := c.name == "skips" && skipped.start <= m && m < skipped.end
	return c.came != 0 && entered <= m && !isSkipping && (m < c.away[0] || m >= c.away[1])
}

func (c child) hasSkipped(slot int) bool {
	return (c.name == "skips" && c.skips == slot) || (c.name == "runs_away" && slot >= 2)
}

type actKind string

const (
	gateCalls     actKind = "gate calls"
	gateIsOffline actKind = "gate is offline"
	gateIsDark    actKind = "gate is dark"
	clubMeets     actKind = "club"
	checksIn      actKind = "in"
	checksOut     actKind = "out"
	scans         actKind = "scan"
	entersLeave   actKind = "leave"
	takesRoll     actKind = "roll"
	savesLesson   actKind = "lesson"
)

// direction returns the direction that a card's act sends, or "".
func (k actKind) direction() string {
	if k == scans {
		return ""
	}
	return string(k)
}

// act is something that reaches the server.
type act struct {
	at          minute
	kind        actKind
	class, seat int

	readAt minute // of a card

	slot      int
	isByDesk  bool     // The front desk takes the roll call, not the homeroom teacher.
	isCareful bool     // Otherwise the teacher presses "All present" if she can, and looks at no child.
	saw       []answer // by seat: what a careful teacher enters

	atClub []bool // by seat
}

// world is a generated school day. It knows where each child was, and nothing of hadir's rules.
type world struct {
	children [][]child // by class and seat
	acts     []act     // in the order of their entry

	random *rand.Rand
	power  string  // of the gate: on, off, dies, cut or buffered
	share  float64 // of the punctual cards that a gate reads before it dies
}

// kindOfSchool is what all days of a school have in common.
type kindOfSchool struct {
	hasGate bool
	usual   int // weight of the usual story: 200 in most schools, 60 in a rough one
}

func newWorld(k kindOfSchool, random *rand.Rand) *world {
	w := &world{random: random, power: "off", share: 0.3 + 0.65*random.Float64()}
	if k.hasGate {
		w.power = oneOf(random, append(slices.Repeat([]string{"on"}, 7), "off", "dies", "cut", "buffered")...)
		w.addPower()
	}

	var lots []story
	for _, s := range stories {
		lots = append(lots, slices.Repeat([]story{s}, cmp.Or(s.weight, k.usual))...)
	}
	w.children = make([][]child, len(classSizes))
	for class, size := range classSizes {
		for range size {
			w.addChild(class, oneOf(random, lots...))
		}
	}
	for class := range classSizes {
		w.addRoll(class)
		w.addLessons(class)
	}
	w.addMeeting()

	slices.SortStableFunc(w.acts, func(a, b act) int { return cmp.Compare(a.at, b.at) })
	return w
}

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

const (
	networkIsBack minute = 9*60 + 20 // A gate without a network then delivers its cards.
	powerIsBack   minute = 7*60 + 25 // A power cut ends then.
)

func (w *world) addPower() {
	const morning = 6*60 + 30
	calls, fails := act{at: morning, kind: gateCalls}, act{at: onTime + 2, kind: gateIsDark}
	w.acts = append(w.acts, map[string][]act{
		"on":       {calls},
		"off":      {{at: morning, kind: gateIsDark}},
		"dies":     {calls, fails},
		"cut":      {calls, fails, {at: powerIsBack, kind: gateCalls}},
		"buffered": {{at: morning, kind: gateIsOffline}, {at: networkIsBack, kind: gateCalls}},
	}[w.power]...)
}

// isCardless reports whether a pupil has never had a card. That is the last pupil of each large class.
func isCardless(class, seat int) bool { return classSizes[class] > 20 && seat == classSizes[class]-1 }

// clubSize is the number of pupils of the first class who are in the club.
const clubSize = 10

// addMeeting adds the club's meeting after school on one day in five. Some of those who are at school miss it.
func (w *world) addMeeting() {
	a := act{at: 15*60 + 10, kind: clubMeets}
	for _, c := range w.children[0][:clubSize] {
		a.atClub = append(a.atClub, c.isInRoom(a.at) && w.random.IntN(5) > 0)
	}
	if w.random.IntN(5) == 0 {
		w.acts = append(w.acts, a)
	}
}

func (w *world) addChild(class int, s story) {
	c, seat := child{s, w.random.IntN(len(slotsOfDay))}, len(w.children[class])
	if strings.HasPrefix(c.name, "late") {
		c.came += minute(w.random.IntN(29))
	}
	w.children[class] = append(w.children[class], c)

	if c.noteAt != nil {
		w.acts = append(w.acts, act{at: oneOf(w.random, c.noteAt...), kind: entersLeave, class: class, seat: seat})
	}
	if c.name == "lent_card" {
		w.addCard(act{kind: checksIn, class: class, seat: seat, readAt: onTime})
	}
	if c.name == "sick_visit" {
		w.addCard(act{kind: checksIn, class: class, seat: seat, readAt: 13 * 60})
	}
	if c.came == 0 || strings.HasSuffix(c.name, "no_card") {
		return
	}
	w.addCard(act{kind: checksIn, class: class, seat: seat, readAt: c.came})
	if c.name == "permit" { // She scans her card on the way out, and presses no button.
		w.addCard(act{kind: scans, class: class, seat: seat, readAt: c.away[0] + 15})
		w.addCard(act{kind: checksIn, class: class, seat: seat, readAt: c.away[1]})
	}
	if c.away[1] < 24*60 && w.random.Float64() < 0.3 {
		w.addCard(act{kind: checksOut, class: class, seat: seat, readAt: 14*60 + 18})
	}
}

func (w *world) addCard(a act) {
	hasFailed := w.power == "dies" || (w.power == "cut" && a.readAt < powerIsBack)
	isLost := hasFailed && (a.readAt > onTime || w.random.Float64() >= w.share)
	if isLost || w.power == "off" || isCardless(a.class, a.seat) {
		return
	}
	a.at = a.readAt
	if w.power == "buffered" {
		a.at = max(a.readAt, networkIsBack)
	}
	w.acts = append(w.acts, a)
}

// addRoll adds the roll call of most classes where the gate is off, and of fewer elsewhere.
func (w *world) addRoll(class int) {
	times := []minute{0, 0, 0, 7*60 + 19, 9*60 + 10}
	if w.power == "off" {
		times = []minute{0, 7*60 + 19, 7*60 + 19, 7*60 + 19, 9*60 + 10, 11 * 60, fromPaper}
	}
	a := act{at: oneOf(w.random, times...), kind: takesRoll, class: class, isCareful: w.isCareful()}
	if a.at == 0 {
		return
	}

	a.saw = w.rollAt(class, min(a.at, 11*60+40))
	w.acts = append(w.acts, a)
}

// rollAt returns what a careful teacher enters in a roll call, by seat.
func (w *world) rollAt(class int, looked minute) (saw []answer) {
	for _, c := range w.children[class] {
		switch {
		case !c.isInRoom(looked):
			saw = append(saw, missing)
		case c.right == "T" && looked < c.came+30:
			saw = append(saw, late)
		default:
			saw = append(saw, ticked)
		}
	}
	return saw
}

// addLessons adds seven of ten lessons. A teacher saves hers at its start, near its end, or from paper.
func (w *world) addLessons(class int) {
	for i, s := range slotsOfDay {
		if w.random.Float64() >= 0.7 {
			continue
		}
		early, lateOn := s.start+4, s.end-10
		at := oneOf(w.random, early, early, early, early, early, early, lateOn, lateOn, lateOn, fromPaper)
		a := act{at: at, kind: savesLesson, class: class, slot: i, isCareful: w.isCareful()}

		for seat, c := range w.children[class] {
			switch {
			case s.subject == "Agama" && seat%9 == 8:
				a.saw = append(a.saw, notPart)
			case c.isInRoom(early):
				a.saw = append(a.saw, ticked)
			case at > early && c.isInRoom(lateOn):
				a.saw = append(a.saw, late)
			default:
				a.saw = append(a.saw, missing)
			}
		}
		w.acts = append(w.acts, a)
	}
}

// isCareful is false for one adult in five.
func (w *world) isCareful() bool { return w.random.IntN(5) > 0 }
