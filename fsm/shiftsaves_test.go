package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/longtest"
)

// misdating contains the true days of three saves, and the days that the clock showed. Monday is 0.
type misdating struct{ really, shown [3]attendance.Day }

var misdatings = map[string]misdating{
	"the clock stands still after Monday":  {[3]attendance.Day{0, 1, 1}, [3]attendance.Day{0, 0, 0}},
	"it stands still after each day":       {[3]attendance.Day{0, 1, 2}, [3]attendance.Day{0, 0, 0}},
	"it is a day behind from Tuesday on":   {[3]attendance.Day{0, 1, 2}, [3]attendance.Day{0, 0, 1}},
	"it is a day ahead on Monday":          {[3]attendance.Day{0, 0, 1}, [3]attendance.Day{1, 1, 1}},
	"it exchanges Tuesday and Wednesday":   {[3]attendance.Day{1, 1, 2}, [3]attendance.Day{2, 2, 1}},
	"it is slow, and restarts twice a day": {[3]attendance.Day{0, 0, 0}, [3]attendance.Day{0, 0, 0}},
}

var allOrders = [][3]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}}

// week is a class from a Monday on. Its pupils have the ids from 2 on.
type week struct {
	*client
	monday attendance.Day
	zone   attendance.Zone
}

const firstPupil = 2

func newWeek(t *testing.T, pupils int) week {
	c, day := newClass(t)
	join := attendance.PutGroup{GroupID: 1}
	var bodies []attendance.Body
	for i := range uint64(pupils - 1) {
		bodies = append(bodies, attendance.PutUser{Name: "N", Role: attendance.Student, Active: new(true)})
		join.AddMembers = append(join.AddMembers, firstPupil+1+i)
	}
	c.do(append(bodies, join)...)
	return week{c, day + 1, attendance.DefaultParams().Zone}
}

func (w week) setClock(to attendance.Millis) {
	isBack := to < w.now
	w.now = to
	if isBack {
		w.done(attendance.SetClock{Clock: to})
	}
}

// trueTime returns when a save is made: at 08:20, 08:30 or 08:40 of its true day.
func (w week) trueTime(m misdating, n int) attendance.Millis {
	return w.zone.At(w.monday+m.really[n], 8*60+20+10*attendance.Minute(n))
}

// live makes each save in a separate clock run, whose clock is also an hour slow. It then corrects the runs in the
// given order.
func (w week) live(m misdating, order [3]int, save func(n int, shown attendance.Day)) {
	var corrections [3]attendance.TimeCorrection
	for n := range corrections {
		by := attendance.Millis(m.really[n]-m.shown[n])*aDay + anHour
		w.setClock(w.trueTime(m, n) - by)
		s := attendance.TimeCorrection{First: w.meta().Seq + 1, By: by, State: attendance.TimeCorrectionRunning}
		s.From = w.now
		save(n, w.monday+m.shown[n])
		s.Last, s.Until = w.meta().Seq, w.now+1
		corrections[n] = s
	}

	w.setClock(w.zone.At(w.monday+3, 6*60))
	for _, n := range order {
		w.done(attendance.PutTimeCorrection{TimeCorrection: corrections[n]})
	}
	if err := w.State().Check(); err != nil {
		w.t.Error(err)
	}
}

func (w week) read(f func(*store.ReadTx) error) {
	w.t.Helper()
	view(w.t, w.Machine, func(r *store.ReadTx) {
		if err := f(r); err != nil {
			w.t.Fatal(err)
		}
	})
}

func (w week) facts(pupil uint64, day attendance.Day) (f attendance.EvalInput) {
	w.read(func(r *store.ReadTx) error {
		register, err := r.Register(day.Only())
		if err != nil {
			return err
		}
		_, f, err = register.Read(pupil)
		return err
	})
	return f
}

var letterCodes = map[byte]attendance.Code{
	'H': attendance.Present, 'T': attendance.Late, 'A': attendance.Absent, 'S': attendance.Sick,
}

// codes returns a pupil's attendance codes from Monday to Wednesday. An unconfirmed absence is "?".
func (w week) codes(pupil uint64) (all string) {
	for day := w.monday; day < w.monday+3; day++ {
		f := w.facts(pupil, day)
		code, letter := attendance.Evaluate(f, day, w.now).Marks[0].Code, "?"
		absence := f.Absence(day, 1)
		for name, c := range letterCodes {
			if c == code && (code != attendance.Absent || absence.IsStated || absence.IsCorrected) {
				letter = string(name)
			}
		}
		all += letter
	}
	return all
}

// trueCodes returns the last answer of each true day.
func (m misdating) trueCodes(answers string) string {
	codes := []byte("???")
	for n, day := range m.really {
		codes[day] = answers[n]
	}
	return string(codes)
}

// allAnswers returns every series of three attendance codes. It omits a series that has a code from notRepeated on two
// days, because a form that shows another day's code does not store it again.
func (m misdating) allAnswers(codes, notRepeated string) (all []string) {
	for i := range len(codes) * len(codes) * len(codes) {
		n := len(codes)
		answers := string([]byte{codes[i%n], codes[i/n%n], codes[i/n/n]})
		repeats := func(a, b int) bool {
			isRepeated := m.really[a] != m.really[b] && answers[a] == answers[b]
			return isRepeated && strings.Contains(notRepeated, answers[a:a+1])
		}
		if !repeats(0, 1) && !repeats(1, 2) {
			all = append(all, answers)
		}
	}
	return all
}

// inAllOrders runs a test for each misdating and each order of its time corrections.
func inAllOrders(t *testing.T, test func(t *testing.T, m misdating, order [3]int)) {
	t.Parallel()
	for name, m := range misdatings {
		for _, order := range allOrders {
			t.Run(fmt.Sprint(name, order), func(t *testing.T) { test(t, m, order) })
		}
	}
}

// wantCodes checks the pupils who have got some answers.
func (w week) wantCodes(answers []string, want func(answers string) string) {
	w.t.Helper()
	for i, a := range answers {
		if got := w.codes(firstPupil + uint64(i)); got != want(a) {
			w.t.Errorf("the answers %s give %s, want %s", a, got, want(a))
		}
	}
}

// observe returns what a form stores for the answers of a save: only those that differ from what it shows.
func (w week) observe(answers []string, n int, day attendance.Day) (x attendance.ObservationChanges) {
	for i, a := range answers {
		o := attendance.Observation{UserID: firstPupil + uint64(i), Day: day, Session: 1, GroupID: 1}
		o.Saw, o.At = letterCodes[a[n]], w.now
		shown := w.facts(o.UserID, day).Observations.In(day, 1)
		if len(shown) > 0 && shown[0].Saw == o.Saw {
			continue
		}
		for _, old := range shown {
			x.Deleted = append(x.Deleted, old.ID)
			if old.IsTick() && o.IsTick() {
				o.At = old.At
			}
		}
		x.Added = append(x.Added, o)
	}
	slices.Sort(x.Deleted)
	return x
}

// pupilsWith returns the pupils who get one of the given attendance codes in save n.
func pupilsWith(codes string, answers []string, n int) (ids []uint64) {
	for i, a := range answers {
		if strings.Contains(codes, a[n:n+1]) {
			ids = append(ids, firstPupil+uint64(i))
		}
	}
	return ids
}

// wantLastSaves checks that each true day has one fact, whose absent pupils match its last save, and that every
// observation has the true time of a save.
func (w week) wantLastSaves(m misdating, answers []string, missing func(attendance.Day) [][]uint64) {
	w.t.Helper()
	for day := range attendance.Day(3) {
		var want [][]uint64
		var times []attendance.Millis
		for n, really := range m.really {
			if really == day {
				want, times = [][]uint64{pupilsWith("A", answers, n)}, append(times, w.trueTime(m, n)/aMinute)
			}
		}
		if got := missing(w.monday + day); !slices.EqualFunc(got, want, slices.Equal) {
			w.t.Errorf("day %d misses %v, want %v", day, got, want)
		}
		for i, a := range answers {
			rows := w.facts(firstPupil+uint64(i), w.monday+day).Observations.In(w.monday+day, 1)
			if len(rows) != len(want) || len(rows) > 0 && !slices.Contains(times, rows[0].At/aMinute) {
				w.t.Errorf("the answers %s leave %+v on day %d", a, rows, day)
			}
		}
	}
}

func TestTimeCorrectionsOfOneRollCallGiveTheTrueCodesInAnyOrder(t *testing.T) {
	inAllOrders(t, func(t *testing.T, m misdating, order [3]int) {
		answers := m.allAnswers("HTA", "T")
		w := newWeek(t, len(answers))
		w.live(m, order, func(n int, day attendance.Day) {
			roll := w.rollOf(day)
			roll.Call.IsObserved, roll.Call.Missing = true, pupilsWith("A", answers, n)
			roll.Call.Present = pupilsWith("HT", answers, n)
			roll.Observations = w.observe(answers, n, day)
			w.done(roll)
		})

		w.wantCodes(answers, m.trueCodes)
		w.wantLastSaves(m, answers, w.missingInRolls)
	})
}

// missingInRolls returns the list of missing pupils of each roll call of a day.
func (w week) missingInRolls(day attendance.Day) (missing [][]uint64) {
	w.read(func(r *store.ReadTx) error {
		all, err := r.RollCalls(1, day.Only())
		if err != nil {
			return err
		}
		for _, f := range all {
			missing = append(missing, f.Content.(attendance.RollCall).Missing)
		}
		return nil
	})
	return missing
}

// The pupil checks in late, and the first save marks her absent. The two later forms show her as present, and list her
// as missing, too.
func TestMemberOfBothListsStaysMissingOnlyOnTheDayOfTheAbsentMark(t *testing.T) {
	t.Parallel()
	for really, want := range map[[3]attendance.Day]string{
		{0, 1, 1}: "TH? [[2]] [[]] []",
		{0, 1, 2}: "THH [[2]] [[]] [[]]",
		{1, 1, 1}: "?T? [] [[2]] []",
	} {
		for _, order := range allOrders {
			w := newWeek(t, 1)
			w.live(misdating{really: really}, order, func(n int, day attendance.Day) {
				if n == 0 {
					w.do(attendance.CheckIn{UserID: firstPupil, Kind: attendance.In})
				}
				roll := w.rollOf(day)
				roll.Call.IsObserved, roll.Call.Missing = true, []uint64{firstPupil}
				if n == 0 {
					roll.Observations = w.observe([]string{"A"}, n, day)
				} else {
					roll.Call.Present = []uint64{firstPupil}
				}
				w.done(roll)
			})

			got := w.codes(firstPupil)
			for day := range attendance.Day(3) {
				got += fmt.Sprint(" ", w.missingInRolls(w.monday+day))
			}
			if got != want {
				t.Errorf("saves on the days %d, corrected in the order %v: got %s, want %s", really, order, got, want)
			}
		}
	}
}

func (w week) lessonsOn(day attendance.Day) (all []attendance.Fact) {
	w.read(func(r *store.ReadTx) error {
		for f, err := range r.LessonsOfGroup(1, day.Only()) {
			if err != nil {
				return err
			}
			all = append(all, f)
		}
		return nil
	})
	return all
}

// saveLesson enters or changes the one lesson of a day, from 07:00 to 09:00.
func (w week) saveLesson(answers []string, n int, day attendance.Day) {
	l := lessonAt(day, 7*60)
	l.Until, l.HasPeriods = 9*60, true
	l.Present, l.Late = pupilsWith("H", answers, n), pupilsWith("T", answers, n)
	l.Missing, l.Observations = pupilsWith("A", answers, n), w.observe(answers, n, day)
	put := putOf(l)
	for _, old := range w.lessonsOn(day) {
		put.ID, put.Seq = old.ID, old.Seq
	}
	w.done(put)
}

func TestTimeCorrectionsOfOneLessonGiveTheTrueCodesInAnyOrder(t *testing.T) {
	inAllOrders(t, func(t *testing.T, m misdating, order [3]int) {
		answers := m.allAnswers("HTA", "")
		w := newWeek(t, len(answers))
		w.live(m, order, func(n int, day attendance.Day) { w.saveLesson(answers, n, day) })

		w.wantCodes(answers, m.trueCodes)
		w.wantLastSaves(m, answers, func(day attendance.Day) (missing [][]uint64) {
			for _, f := range w.lessonsOn(day) {
				missing = append(missing, f.Content.(attendance.Lesson).Missing)
			}
			return missing
		})
	})
}

func TestLaterChangeOfAMisdatedLessonMovesWithIt(t *testing.T) {
	answers := []string{"HA", "AH"}
	w := newWeek(t, len(answers))
	w.setClock(w.zone.At(w.monday, 7*60))
	wrong := w.setClockWrong(0)
	wrong.correction.By = aDay
	w.saveLesson(answers, 0, w.monday)
	wrong.correct()
	w.saveLesson(answers, 1, w.monday)
	wrong.carryOut()

	w.now += 2 * aDay
	w.wantCodes(answers, func(a string) string { return "?" + a[1:] + "?" })
	if left := w.lessonsOn(w.monday); len(left) > 0 {
		t.Errorf("Monday has %+v", left)
	}
}

func TestLessonThatWasCorrectedToAnotherWrongDayMovesAgain(t *testing.T) {
	answers := []string{"H", "A"}
	w := newWeek(t, len(answers))
	w.setClock(w.zone.At(w.monday, 7*60))
	first := w.setClockWrong(0)
	first.correction.By = 2 * aDay
	w.saveLesson(answers, 0, w.monday)
	first.correct()

	second := w.setClockWrong(0)
	second.correction.By = -aDay
	first.carryOut()
	second.correct()
	second.carryOut()

	w.now += 2 * aDay
	w.wantCodes(answers, func(a string) string { return "?" + a + "?" })
}

func TestTimeCorrectionMarksPresentOnlyThoseWhomARollCallHasFound(t *testing.T) {
	w := newWeek(t, 2)
	w.setClock(w.zone.At(w.monday, 7*60))
	wrong := w.setClockWrong(0)
	wrong.correction.By = aDay
	roll := w.rollOf(w.monday)
	roll.Call.IsObserved, roll.Call.Present = true, []uint64{firstPupil} // That of a lesson lists none.
	w.done(roll)
	wrong.correct()
	wrong.carryOut()

	w.now += 2 * aDay
	w.wantCodes([]string{"H", "?"}, func(a string) string { return "?" + a + "?" })
}

func TestTimeCorrectionSkipsALessonThatWasChangedWeeksLater(t *testing.T) {
	longtest.Only(t)
	answers := []string{"HA"}
	w := newWeek(t, len(answers))
	w.setClock(w.zone.At(w.monday, 7*60))
	wrong := w.setClockWrong(0)
	wrong.correction.By = aDay
	w.saveLesson(answers, 0, w.monday)
	wrong.correct()
	for w.meta().Seq <= wrong.correction.Last+maxEventsBack {
		w.do(slices.Repeat([]attendance.Body{arrivalOf(1)}, 250)...)
	}
	w.saveLesson(answers, 1, w.monday)
	wrong.carryOut()

	if stayed, moved := len(w.lessonsOn(w.monday)), len(w.lessonsOn(w.monday+1)); stayed != 1 || moved != 0 {
		t.Errorf("Monday has %d lessons and Tuesday %d, want 1 and 0", stayed, moved)
	}
}

// The answer S enters a note, T a correction, and H takes back both.
func TestTimeCorrectionsOfNotesAndCorrectionsGiveTheTrueCodesInAnyOrder(t *testing.T) {
	inAllOrders(t, func(t *testing.T, m misdating, order [3]int) {
		answers := m.allAnswers("HTS", "TS")
		w := newWeek(t, len(answers))
		w.live(m, order, func(n int, day attendance.Day) {
			roll := w.rollOf(day)
			roll.Call.IsObserved, roll.Call.Missing = true, pupilsWith("S", answers, n)
			for i, a := range answers {
				w.enter(&roll, firstPupil+uint64(i), letterCodes[a[n]])
			}
			slices.Sort(roll.Withdrawn)
			slices.Sort(roll.Observations.Deleted)
			w.done(roll)
		})
		w.wantCodes(answers, m.trueCodes)
	})
}

// enter adds to a roll call the changes that give a pupil the attendance code want.
func (w week) enter(roll *attendance.PutRoll, pupil uint64, want attendance.Code) {
	day, isSick := roll.Call.Day, want == attendance.Sick
	f, x := w.facts(pupil, day), &roll.Observations
	row := attendance.Observation{UserID: pupil, Day: day, Session: 1, Saw: attendance.Present, At: w.now, GroupID: 1}
	if isSick {
		row.Saw = attendance.Absent
	}
	for _, old := range f.Observations.In(day, 1) {
		x.Deleted = append(x.Deleted, old.ID)
	}
	x.Added = append(x.Added, row)

	hasNote := false
	for _, entered := range f.Entered {
		if n, ok := entered.Content.(attendance.Note); ok && n.State == attendance.Approved && n.First == day {
			hasNote = true
			if !isSick {
				roll.Withdrawn = append(roll.Withdrawn, entered.ID)
			}
		}
	}

	code, isCorrected := attendance.RollCode{UserID: pupil}, f.Corrections(day, 1).Code != 0
	code.Clears = isCorrected && want != attendance.Late
	if want == attendance.Late && !isCorrected {
		code.Corrected = want
	}
	if isSick && !hasNote {
		code.Note = want
	}
	roll.Codes = append(roll.Codes, code)
}
