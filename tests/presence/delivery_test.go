package presence_test

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// TestDeliveryTimeChangesNoCodeAndNoMark lives through each day in three schools. In the first, half of the forms and
// cards wait for hours, so teachers fill in forms that lack what their colleagues have entered. The second receives the
// same forms and cards at once. The third receives all of them on the next morning, twice, in random order.
func TestDeliveryTimeChangesNoCodeAndNoMark(t *testing.T) {
	t.Parallel()
	schools, days := sizeOfLaws(t)
	eachSchool(t, 2*schools, func(t *testing.T, k kindOfSchool, random *rand.Rand) {
		delayed, prompt := newTerm(t, k), newTerm(t, k)
		shuffled := newTerm(t, k)
		for _, s := range []*term{delayed, prompt, shuffled} {
			s.shareClassesWithDesk()
		}
		for range days {
			w := newWorld(k, random)
			w.addSecondRolls()
			parcels := delayed.liveWithDelays(w, random)
			prompt.receive(w, parcels, func(p parcel) minute { return p.at })

			twice := slices.Concat(parcels, slices.DeleteFunc(slices.Clone(parcels), parcel.isOnline))
			random.Shuffle(len(twice), func(i, j int) { twice[i], twice[j] = twice[j], twice[i] })
			shuffled.receive(w, twice, func(parcel) minute { return lastDelivery })

			delayed.compare("delayed", prompt, w, parcels)
			shuffled.compare("shuffled", prompt, w, parcels)
			for _, s := range []*term{delayed, prompt, shuffled} {
				s.nextDay()
			}
		}
	})
}

// lastDelivery is when everything about a day has arrived.
const lastDelivery = fromPaper + 20

// shareClassesWithDesk makes the front desk a teacher of each class, so that its forms also count on the next day.
func (s *term) shareClassesWithDesk() {
	for _, c := range s.classes {
		s.Do(attendance.Join{GroupID: c.id, Users: []uint64{s.desk}, AsTeachers: true, DayRange: s.day.Onwards()})
	}
}

// addSecondRolls adds another save of the roll call of some classes, from another device or by a colleague.
func (w *world) addSecondRolls() {
	for class := range classSizes {
		a := act{at: oneOf[minute](w.random, 0, 7*60+5, 8*60+30, 10*60+50), kind: takesRoll, class: class}
		if a.at == 0 {
			continue
		}
		a.isCareful, a.saw = w.isCareful(), w.rollAt(class, a.at)
		a.isByDesk = w.random.IntN(3) > 0
		w.acts = append(w.acts, a)
	}
	slices.SortStableFunc(w.acts, func(a, b act) int { return cmp.Compare(a.at, b.at) })
}

// parcel is an act as a device keeps it.
type parcel struct {
	act
	order int // among the acts of the day
	due   minute
	form  keptForm
}

// isOnline reports whether the act needs a connection, as a note does.
func (p parcel) isOnline() bool { return p.saw == nil && p.readAt == 0 }

// liveWithDelays performs the acts of a day, and returns what the devices have sent.
func (s *term) liveWithDelays(w *world, random *rand.Rand) (all []parcel) {
	var waiting []parcel
	deliverUntil := func(end minute) {
		slices.SortStableFunc(waiting, func(a, b parcel) int { return cmp.Compare(a.due, b.due) })
		for ; len(waiting) > 0 && waiting[0].due <= end; waiting = waiting[1:] {
			s.deliver(w, waiting[0])
		}
	}

	for i, a := range w.acts {
		deliverUntil(a.at)
		p := parcel{act: a, order: i, due: a.at}
		s.reach(p)
		if a.saw != nil {
			s.fillIn(&p, w, random)
		}
		if !p.isOnline() && random.IntN(2) == 0 {
			p.due = min(a.at+1+minute(random.IntN(6*60)), lastDelivery)
		}
		waiting, all = append(waiting, p), append(all, p)
	}
	deliverUntil(lastDelivery)
	return all
}

// receive delivers forms and cards when they are due, and performs the other acts at their own time.
func (s *term) receive(w *world, parcels []parcel, due func(parcel) minute) {
	parcels = slices.Clone(parcels)
	for i, p := range parcels {
		parcels[i].due = due(p)
		if p.isOnline() {
			parcels[i].due = p.at
		}
	}
	slices.SortStableFunc(parcels, func(a, b parcel) int { return cmp.Compare(a.due, b.due) })
	for _, p := range parcels {
		s.deliver(w, p)
	}
}

// reach moves the clock to the delivery of a parcel. Within a minute, each act has its own millisecond.
func (s *term) reach(p parcel) {
	s.jumpTo(p.due)
	s.Clock.Advance(max(0, s.timeOf(p.at).Add(time.Duration(p.order)*time.Millisecond).Sub(s.Clock.Now())))
}

func (s *term) deliver(w *world, p parcel) {
	s.T.Helper()
	s.reach(p)
	if p.isOnline() {
		s.perform(w, p.act)
		return
	}
	if p.saw == nil {
		r := s.cardRequest(s.classes[p.class].members[p.seat], p.kind.direction(), p.readAt)
		r.Header.Set("Idempotency-Key", fmt.Sprintf("%020d%06d", s.day, p.order))
		s.serveFromGate(r)
		return
	}
	s.send(p.form)
}

// fillIn fills in the form of a parcel without sending it. A careful teacher may begin with "All present", and may know
// who is sick or has not come at all.
func (s *term) fillIn(p *parcel, w *world, random *rand.Rand) {
	c, e := s.classes[p.class], s.entryOf(p.act)
	e.ticksAll = e.ticksAll || random.IntN(2) == 0
	path := fmt.Sprintf("/groups/%d/roll-call?date=%s&session=1", c.id, s.day)
	if p.kind == savesLesson {
		path = s.newLessonPath(c, slotsOfDay[p.slot].lesson)
	}

	f := s.begin(path, nil, e)
	for seat, id := range c.members {
		a, isAnswered := e.answers[id]
		if !isAnswered {
			continue
		}
		reason := map[string]answer{"S": sick, "A": never}[w.children[p.class][seat].right]
		if a == missing && f.Offers(fmt.Sprint("why.", id), reasons[reason]) && random.IntN(2) == 0 {
			a = reason
		}
		s.Must(setAnswer(f, id, a))
	}

	p.form = s.keep(f, e.by)
}

// compare fails for each pupil whose attendance code or marks differ from those in another school.
func (s *term) compare(name string, right *term, w *world, parcels []parcel) {
	s.T.Helper()
	s.jumpTo(lastDelivery)
	right.jumpTo(lastDelivery)
	for class, c := range s.classes {
		want := right.results(class)
		for seat, got := range s.results(class) {
			if got != want[seat] {
				s.fail(w, class, seat, "%s: %s, want %s%s", name, got, want[seat], rowsOf(parcels, c.members[seat]))
			}
		}
	}
}

// rowsOf describes the row of a pupil in each form.
func rowsOf(parcels []parcel, pupil uint64) string {
	var text strings.Builder
	for _, p := range parcels {
		row := maps.Clone(p.form.fields)
		maps.DeleteFunc(row, func(name string, _ []string) bool {
			return !strings.HasSuffix(strings.ReplaceAll(name, "_", "."), fmt.Sprint(".", pupil))
		})
		if len(row) > 0 {
			fmt.Fprintf(&text, "\n%s %s, delayed until %s: %s", p.at, p.kind, p.due, row.Encode())
		}
	}
	return text.String()
}
