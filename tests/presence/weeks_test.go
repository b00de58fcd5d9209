package presence_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/longtest"
)

var kindsOfSchools = []kindOfSchool{{true, 60}, {false, 60}, {true, 200}, {false, 200}}

// eachSchool runs a test for some generated schools. The seeds are fixed, so each run has the same days.
func eachSchool(t *testing.T, count int, test func(*testing.T, kindOfSchool, *rand.Rand)) {
	for seed := range count {
		k := kindsOfSchools[seed%len(kindsOfSchools)]
		t.Run(fmt.Sprintf("seed=%d,gate=%t", seed, k.hasGate), func(t *testing.T) {
			t.Parallel()
			test(t, k, rand.New(rand.NewPCG(uint64(seed), 0)))
		})
	}
}

// TestWeeksAgreeWithTheTruth compares attendance codes, marks and messages with where each child was. As a long test,
// it covers 160 days, and also bounds the wrong results that careless adults and dead gates cause.
func TestWeeksAgreeWithTheTruth(t *testing.T) {
	t.Parallel()
	schools, days := 2, 3
	sum := new(tally)
	if longtest.Enabled(t) {
		schools, days = 16, 10
		t.Cleanup(func() { sum.checkBounds(t) })
	}

	eachSchool(t, schools, func(t *testing.T, k kindOfSchool, random *rand.Rand) {
		s := newTerm(t, k)
		for range days {
			w := newWorld(k, random)
			s.live(w, s.perform)
			for class := range s.classes {
				s.checkTruth(w, class, sum)
			}
			s.nextDay()
		}
	})
}

// term is a school that lives through generated days.
type term struct {
	*school
	classes []class
	club    class
}

func newTerm(t *testing.T, k kindOfSchool) *term {
	s := &term{school: newSchool(t, usualDay, k.hasGate)}
	for i, size := range classSizes {
		var pupils []uint64
		for seat := range size {
			pupils = append(pupils, s.addUsers(1, attendance.Student, k.hasGate && !isCardless(i, seat))...)
		}
		s.classes = append(s.classes, s.addClassOf(pupils))
	}
	s.club.members = s.classes[0].members[:clubSize]
	s.club.id = s.AddGroup("Pramuka", attendance.Department, s.club.members, s.teachers[0])
	return s
}

// live performs the acts of a day, up to the next morning. It checks the messages after "absent from", twice more in
// the morning, after school, and at the end.
func (s *term) live(w *world, perform func(*world, act)) {
	acts := w.acts
	for _, look := range []minute{8*60 + 1, 9*60 + 25, 11*60 + 5, 14*60 + 20, fromPaper + 1} {
		for ; len(acts) > 0 && acts[0].at < look; acts = acts[1:] {
			s.waitUntil(acts[0].at)
			perform(w, acts[0])
			if len(acts) == 1 || acts[1].at > acts[0].at {
				s.sendMessages()
			}
		}
		s.waitUntil(look)
		s.sendMessages()
		s.checkMessages(w)
	}
}

func (s *term) perform(w *world, a act) {
	c := s.classes[a.class]
	switch a.kind {
	case gateCalls, gateIsOffline, gateIsDark:
		s.gate.change(a.kind, s.Clock.Now())
	case clubMeets:
		s.meet(a.atClub)
	case checksIn, checksOut, scans:
		s.tap(c.members[a.seat], a.kind.direction(), a.readAt)
	case entersLeave:
		s.enterLeave(s.homeroom, c.members[a.seat], w.children[a.class][a.seat].leave)
	case takesRoll:
		s.takeRoll(c, 1, s.entryOf(a))
	case savesLesson:
		s.saveLesson(c, slotsOfDay[a.slot].lesson, s.entryOf(a))
	}
}

// change applies an act to the gate. A gate that was dark starts anew.
func (g *gate) change(kind actKind, now time.Time) {
	if g.isDark {
		g.onSince = now
	}
	g.isSilent, g.isDark = kind != gateCalls, kind == gateIsDark
}

// meet enters the club's meeting.
func (s *term) meet(atClub []bool) {
	lists := map[bool][]uint64{true: {}, false: {}}
	for seat, id := range s.club.members {
		lists[atClub[seat]] = append(lists[atClub[seat]], id)
	}
	s.call(s.teachers[0], "POST /lessons", object{
		"group_id": s.club.id, "date": s.day.String(), "from": "15:00", "until": "16:30", "subject": "Pramuka",
		"present": lists[true], "missing": lists[false],
	}, nil)
}

// entryOf returns what the teacher of a roll call or a lesson enters. Each confirms every question.
func (s *term) entryOf(a act) entry {
	e := entry{by: s.homeroom, ticksAll: !a.isCareful, isSure: true, answers: make(map[uint64]answer)}
	if a.kind == savesLesson {
		e.by = s.teachers[a.slot%2]
	}
	if a.isByDesk {
		e.by = s.desk
	}
	for seat, saw := range a.saw {
		if a.isCareful || saw == notPart {
			e.answers[s.classes[a.class].members[seat]] = saw
		}
	}
	return e
}

// fail reports a wrong result about a child, with all that has reached the server about her.
func (s *term) fail(w *world, class, seat int, format string, args ...any) {
	s.T.Helper()
	var story strings.Builder
	for _, a := range w.acts {
		switch {
		case a.class != class || strings.HasPrefix(string(a.kind), "gate"):
			continue
		case a.saw != nil:
			fmt.Fprintf(&story, "\n%s %s %d: %s, careful: %t", a.at, a.kind, a.slot, a.saw[seat], a.isCareful)
		case a.seat == seat:
			fmt.Fprintf(&story, "\n%s %s", a.at, a.kind)
		}
	}
	s.T.Errorf("%s %s, gate %s, class %d, seat %d, %s: %s%s", s.day, s.now(), w.power, class, seat,
		w.children[class][seat].name, fmt.Sprintf(format, args...), &story)
}

// checkMessages checks that each A has a message or an open item, and that no other attendance code has a message that
// stands.
func (s *term) checkMessages(w *world) {
	s.T.Helper()
	held := s.held()
	for class, c := range s.classes {
		codes := s.codes(c)
		for seat, id := range c.members {
			messages := s.messages(id)
			isTold := slices.Equal(messages, []string{"told"})
			if isAbsent := codes[id] == "A"; isAbsent != (isTold || held[id]) {
				s.fail(w, class, seat, "%s with the messages %q, held: %t", codes[id], messages, held[id])
			}
		}
	}
}

// evidence is what has reached the server about a child on a day.
type evidence struct {
	hasCard   bool
	isOnTime  bool         // by her card
	isTicked  bool         // by a careful teacher
	isMissed  bool         // in a careful roll call
	isMarked  bool         // A form of her class was saved.
	missedIn  map[int]bool // the slots of careful teachers
	isGuessed bool         // a careless teacher has saved a form of her class
}

func (w *world) evidenceOf(class, seat int) evidence {
	e := evidence{missedIn: make(map[int]bool)}
	for _, a := range w.acts {
		if a.class != class {
			continue
		}
		e.hasCard = e.hasCard || ((a.kind == checksIn || a.kind == scans) && a.seat == seat)
		e.isOnTime = e.isOnTime || (a.kind == checksIn && a.seat == seat && a.readAt == onTime)
		e.isGuessed = e.isGuessed || (a.saw != nil && !a.isCareful)
		e.isMarked = e.isMarked || a.saw != nil
		if !a.isCareful {
			continue
		}

		e.isTicked = e.isTicked || a.saw[seat] == ticked || a.saw[seat] == late
		e.isMissed = e.isMissed || (a.kind == takesRoll && a.saw[seat] == missing)
		if a.kind == savesLesson {
			e.missedIn[a.slot] = a.saw[seat] == missing
		}
	}
	return e
}

// hasTurnout reports whether three quarters of a class have used their cards by 08:00.
func (w *world) hasTurnout(class int) bool {
	count := 0
	for _, a := range w.acts {
		if a.class == class && a.kind == checksIn && a.readAt < 8*60 {
			count++
		}
	}
	return 4*count >= 3*classSizes[class]
}

// possibleCodes returns the attendance codes that a child may have, given what the adults and the gate have passed
// on.
func possibleCodes(c child, e evidence) string {
	switch {
	case c.right == "S" || c.right == "D":
		return c.right
	case e.hasCard && c.name == "lent_card":
		return "H"
	case e.hasCard && !e.isOnTime && c.came == onTime: // The gate has read only her way out.
		return "HT"
	case e.hasCard && c.came == onTime, e.hasCard && !e.isGuessed:
		return c.right
	case e.hasCard || e.isTicked:
		return "HT"
	case e.isGuessed:
		return "HTA?"
	case e.isMissed && c.noteAt == nil:
		return "A"
	}
	return "A?"
}

func (s *term) checkTruth(w *world, class int, sum *tally) {
	s.T.Helper()
	codes, lessons := s.codes(s.classes[class]), s.lessons(s.classes[class])
	for seat, id := range s.classes[class].members {
		c, e := w.children[class][seat], w.evidenceOf(class, seat)
		code := codes[id]
		if want := possibleCodes(c, e); len(code) != 1 || !strings.Contains(want, code) {
			s.fail(w, class, seat, "the letter is %q, want one of %s", code, want)
		}
		if messages := s.messages(id); e.isOnTime && c.came == onTime && w.power != "buffered" && messages != nil {
			s.fail(w, class, seat, "the messages are %q despite a punctual card", messages)
		}

		isSilence := w.power == "dies" || w.power == "cut" || isCardless(class, seat)
		if isSilence && code == "A" && !e.isMarked {
			s.fail(w, class, seat, "A although neither the gate nor a teacher could know")
		}
		isTruant := c.name == "truant" && !e.isGuessed && !isCardless(class, seat)
		if isTruant && w.power == "on" && w.hasTurnout(class) && code != "A" {
			s.fail(w, class, seat, "%s on a day without a fault", code)
		}

		falseSkips := 0
		for i, slot := range slotsOfDay {
			mark := lessons[slot.subject].marks[id]
			isFalseSkip := mark == "B" && !c.hasSkipped(i) && c.name != "lent_card"
			if isFalseSkip {
				falseSkips++
			}

			switch {
			case isFalseSkip && !e.isGuessed:
				s.fail(w, class, seat, "B in lesson %d, which she has not skipped", i)
			case c.hasSkipped(i) && e.isOnTime && e.missedIn[i] && mark != "B":
				s.fail(w, class, seat, "%q in lesson %d, which she has skipped", mark, i)
			case (mark == "H" || mark == "T" || strings.HasPrefix(mark, "B")) && (code == "A" || code == "?"):
				s.fail(w, class, seat, "%s in lesson %d, and the letter %s", mark, i, code)
			}
		}
		sum.add(c, code, falseSkips, slices.Contains(s.messages(id), "told"))
	}
}

// tally counts the pupil-days of several schools.
type tally struct {
	mu                   sync.Mutex
	all, atSchool        int
	falseAbsences, skips int
	truants, missed      int // pupils who stayed away without leave, and those of them without an A
	truantSkips          int // B for a truant whom a careless teacher has marked present
	unknown              int
	falseLates           int // T for a pupil who came on time
	falseMessages        int // "absent" about a pupil who had come by 08:00
}

func (x *tally) add(c child, code string, falseSkips int, isTold bool) {
	x.mu.Lock()
	defer x.mu.Unlock()

	x.all++
	if code == "?" {
		x.unknown++
	}
	if c.right == "A" {
		x.truants++
		x.truantSkips += falseSkips
	} else {
		x.skips += falseSkips
	}
	if c.right == "A" && code != "A" {
		x.missed++
	}
	if c.right != "H" && c.right != "T" {
		return
	}
	x.atSchool++
	if code == "A" {
		x.falseAbsences++
	}
	if code == "T" && c.right == "H" {
		x.falseLates++
	}
	if isTold && c.came <= 8*60 {
		x.falseMessages++
	}
}

// checkBounds compares with release 0.4.0. On 6,080 such pupil-days it had 128 B without skipping, and 299 A among the
// 5,480 pupils at school. At most a third and a fifth of those rates may remain. A truant's B is counted apart: she
// has missed the lesson without leave, and a teacher's B stays B.
//
// The rules of 0.5.0 give 66 false T and 349 false messages on these 12,160 pupil-days. Those rates must not rise.
func (x *tally) checkBounds(t *testing.T) {
	maxAbsences, maxSkips := x.atSchool*299/5480/5, x.all*128/6080/3
	t.Logf("%d pupil-days: %d A for pupils at school (at most %d), %d B without skipping (at most %d)",
		x.all, x.falseAbsences, maxAbsences, x.skips, maxSkips)
	t.Logf("%d of %d truants without an A, who have %d B; %d pupil-days with ?",
		x.missed, x.truants, x.truantSkips, x.unknown)
	maxLates, maxMessages := x.all*66/12160, x.all*349/12160
	t.Logf("%d T for punctual pupils (at most %d), %d messages about pupils at school (at most %d)",
		x.falseLates, maxLates, x.falseMessages, maxMessages)
	if x.falseAbsences > maxAbsences || x.skips > maxSkips || x.falseLates > maxLates || x.falseMessages > maxMessages {
		t.Error("too many wrong results")
	}
}
