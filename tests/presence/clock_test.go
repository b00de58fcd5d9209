package presence_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

// stoodStill has Mondays after which the server's clock stands still at 16:20, and the steps of the next morning at
// their true times. The server starts at 06:40. The attendance codes are listed by seat, starting with a.
var stoodStill = []struct {
	name            string
	group           setting
	monday, tuesday string
	afterwards      string // steps between setting the clock and the time correction
	want            [2]string
}{
	{
		name: "a roll replaces that of the day before", group: of(8),
		monday: "07:10 roll all a=A", tuesday: "07:05 roll a=H b=never c=S d=T",
		want: [2]string{"A H H H H H H H", "H A S T H H H H"},
	},
	{
		name: "the day before had no roll", group: of(8),
		monday: "07:10", tuesday: "07:05 roll all b=A",
		want: [2]string{"? ? ? ? ? ? ? ?", "H A H H H H H H"},
	},
	{
		name: "the roll is saved twice", group: of(8),
		monday: "07:10 roll all a=A", tuesday: "07:05 roll a=H b=never; 07:06 roll b=H c=never",
		want: [2]string{"A H H H H H H H", "H H A H H H H H"},
	},
	{
		name: "one is well again, and the form keeps the S of another", group: of(8),
		monday: "07:10 roll all a=S b=S", tuesday: "07:05 roll sure a=H",
		want: [2]string{"S S H H H H H H", "H ? H H H H H H"},
	},
	{
		name: "cards and a roll", group: of(8),
		monday: "06:50 in b-h", tuesday: "06:50 in a; 06:50 in c-g; 07:05 roll a=H b=never; 07:30 in b",
		want: [2]string{"A H H H H H H H", "H T H H H H H H"},
	},
	{
		name: "the form shows as present those who skipped the day before", group: of(8),
		monday: "06:50 in a-h; 07:10 roll a=A b=A c=A", tuesday: "06:50 in b; 06:50 in d-h; 07:05 roll c=never",
		want: [2]string{"H H H H H H H H", "H H A H H H H H"},
	},
	{
		name: "a second save shows the absent ones as present, because of their cards", group: of(8),
		monday: "06:50 in a-h; 07:10 roll a=A", tuesday: "06:50 in c-h; 07:05 roll a=A b=A; 07:10 roll c=A",
		want: [2]string{"H H H H H H H H", "A A H H H H H H"},
	},
	{
		name: "the desk enters a note and a correction", group: of(8),
		monday: "06:50 in a-h", tuesday: "06:50 in c-h; 07:20 leave a S; 07:20 correct b T",
		want: [2]string{"H H H H H H H H", "S T H H H H H H"},
	},
	{
		name: "a lesson", group: of(8),
		monday: "07:10 roll all a=A", tuesday: "07:20 L1 a=H b=A",
		want: [2]string{"A H H H H H H H", "H A H H H H H H"},
	},
	{
		name: "a lesson replaces that of the day before", group: of(8),
		monday: "07:20 L1 all a=A", tuesday: "07:20 L1 a=H b=A",
		want: [2]string{"A H H H H H H H", "H A H H H H H H"},
	},
	{
		name: "the form opens the afternoon", group: setting{size: 8, sessions: twoSessions.sessions},
		monday: "07:10 roll all; 13:05 roll pm all a=A", tuesday: "07:05 roll pm a=H b=never",
		want: [2]string{"HA HH HH HH HH HH HH HH", "H? A? H? H? H? H? H? H?"},
	},
	{
		name: "the teacher takes the roll again before the shift", group: of(8),
		monday: "07:10 roll all a=A", tuesday: "07:05 roll a=H b=never", afterwards: "07:10 roll all c=A",
		want: [2]string{"A H H H H H H H", "H H A H H H H H"},
	},
	{
		name: "only one part is saved", group: of(8),
		monday: "07:10 roll all a=A h=A", tuesday: "07:05 part a-d b=never",
		want: [2]string{"A H H H H H H A", "A A H H ? ? ? ?"},
	},
	{
		name: "the second part finds one who was absent the day before", group: of(8),
		monday: "07:10 roll all g=A h=A", tuesday: "07:05 part a-d b=never; 07:06 part e-h h=H",
		want: [2]string{"H H H H H H A A", "H A H H H H A H"},
	},
	{
		name: "the second part is saved after the clock is set", group: of(8),
		monday: "07:10 roll all h=A", tuesday: "07:05 part a-d b=never", afterwards: "07:10 part e-h all e=A",
		want: [2]string{"H H H H H H H A", "H A H H A H H H"},
	},
	{
		name: "the API names one pupil", group: of(8),
		monday: "07:10 roll all a=A h=A", tuesday: "07:05 marks a=H",
		want: [2]string{"A H H H H H H A", "H ? ? ? ? ? ? ?"},
	},
	{
		name: "all_present yields to a correction of the day before", group: of(8),
		monday: "07:10 roll all; 07:20 correct a A", tuesday: "07:05 marks all",
		want: [2]string{"A H H H H H H H", "? H H H H H H H"},
	},
	{
		name: "the API changes one list of a lesson of the day before", group: of(8),
		monday: "07:20 L1 all a=A", tuesday: "07:20 edit L1 b=T",
		want: [2]string{"A H H H H H H H", "? T ? ? ? ? ? ?"},
	},
	{
		name: "the API changes the topic of a misdated lesson", group: of(8),
		monday: "07:20 L1 all a=A", tuesday: "07:20 L1 a=H b=A; 07:25 edit L1",
		want: [2]string{"A H H H H H H H", "H A H H H H H H"},
	},
	{
		name: "the API names only those present", group: of(8),
		monday: "07:10", tuesday: "07:05 marks a-f=H",
		want: [2]string{"? ? ? ? ? ? ? ?", "H H H H H H ? ?"},
	},
	{
		name: "the API names one pupil after the clock is set", group: of(8),
		monday: "07:10", tuesday: "07:05 roll all b=A", afterwards: "07:10 marks c=A",
		want: [2]string{"? ? ? ? ? ? ? ?", "H A A H H H H H"},
	},
	{
		name: "the API names two pupils in turn after the clock is set", group: of(8),
		monday: "07:10", tuesday: "07:05 roll all b=A", afterwards: "07:10 marks c=A; 09:00 marks d=A",
		want: [2]string{"? ? ? ? ? ? ? ?", "H A A A H H H H"},
	},
	{
		name: "the API completes a misdated part", group: of(8),
		monday: "07:10", tuesday: "07:05 part a-d all b=A", afterwards: "07:10 marks e-g=H",
		want: [2]string{"? ? ? ? ? ? ? ?", "H A H H H H H ?"},
	},
}

func TestTimeCorrectionGivesBothDaysTheirAttendanceCodes(t *testing.T) {
	t.Parallel()
	const stopped, started = 16*60 + 20, 6*60 + 40
	for _, c := range stoodStill {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			p := newPlay(t, c.group, c.monday+"; 16:20")
			correction := attendance.TimeCorrection{First: p.Meta().Seq + 1, State: attendance.TimeCorrectionRunning}
			correction.From, correction.By = p.Now(), p.zone.At(p.day+1, started)-p.zone.At(p.day, stopped)
			start := attendance.ClockRun{First: correction.First, Began: p.Now(), After: p.Now(), IsStart: true}
			p.Do(attendance.PutClockRun{ClockRun: start})
			p.run(c.tuesday, stopped-started)
			p.sendMessages()

			correction.Last, correction.Until = p.Meta().Seq, p.Now()+1
			p.day++
			p.jumpTo(p.now() + minute(correction.By.Duration()/time.Minute))
			offer := correction
			offer.State = attendance.TimeCorrectionOffered
			p.Do(attendance.PutTimeCorrection{TimeCorrection: offer})
			p.sendMessages()
			p.run(c.afterwards, 0)
			for range 2 { // A repetition changes nothing.
				p.Do(attendance.PutTimeCorrection{TimeCorrection: correction})
			}

			p.sendMessages()
			for _, m := range p.messages(p.ids["a"]) {
				if strings.HasPrefix(m, "retracted") {
					t.Errorf("the parents of a have got %q", m)
				}
			}

			p.jumpTo(18 * 60)
			p.day--
			for _, want := range c.want {
				if got := p.allCodes(); got != want {
					t.Errorf("%s has %s, want %s", p.day, got, want)
				}
				p.day++
			}
		})
	}
}

// On Tuesday, the clock shows Monday morning. Both pupils scanned their cards on Monday, and have none on Tuesday.
func TestTimeCorrectionKeepsTheLastAnswerForAPupilWithACardOnTheWrongDay(t *testing.T) {
	t.Parallel()
	p := newPlay(t, of(8), "06:40 in a-h; 06:50")
	correction := attendance.TimeCorrection{
		First: p.Meta().Seq + 1, By: attendance.DayMillis, State: attendance.TimeCorrectionRunning,
	}
	correction.From = p.Now()
	p.run("07:02 roll a=A b=A; 07:04 roll a=H", 0)
	correction.Last, correction.Until = p.Meta().Seq, p.Now()+1

	p.day++
	p.jumpTo(18 * 60)
	p.Do(attendance.PutTimeCorrection{TimeCorrection: correction})
	if got, want := p.allCodes(), "H A H H H H H H"; got != want {
		t.Errorf("Tuesday has %s, want %s", got, want)
	}
}

// On Tuesday, the clock shows Monday at 07:00, and the form waits on the phone. Monday's absent mark from 07:10 seems
// to be the later answer, and replaces the form's present mark.
func TestTimeCorrectionDoesNotMoveTheWinnerOfAConflict(t *testing.T) {
	t.Parallel()
	p := newPlay(t, of(8), "07:00")
	e := entry{by: p.homeroom, ticksAll: true}
	kept := p.keep(p.begin(fmt.Sprintf("/groups/%d/roll-call", p.id), nil, e), e.by)
	p.run("07:10 roll all a=A; 07:20", 0)

	correction := attendance.TimeCorrection{
		First: p.Meta().Seq + 1, By: attendance.DayMillis, State: attendance.TimeCorrectionRunning,
	}
	correction.From = p.Now()
	p.send(kept)
	correction.Last, correction.Until = p.Meta().Seq, p.Now()+1

	p.jumpTo(42 * 60)
	p.Do(attendance.PutTimeCorrection{TimeCorrection: correction})
	for _, want := range []string{"A H H H H H H H", "? H H H H H H H"} {
		if got := p.allCodes(); got != want {
			t.Errorf("%s has %s, want %s", p.day, got, want)
		}
		p.day++
	}
}

// After Monday's roll call, the clock jumps to Tuesday. A request finds no roll call there, and names one pupil.
func TestTimeCorrectionKeepsATeachersMarksOfPupilsWhomARequestOmits(t *testing.T) {
	t.Parallel()
	p := newPlay(t, of(8), "07:10 roll all a=A; 07:12")
	p.day++
	p.jumpTo(7*60 + 12)
	correction := attendance.TimeCorrection{
		First: p.Meta().Seq + 1, By: -attendance.DayMillis, State: attendance.TimeCorrectionRunning,
	}
	correction.From = p.Now()
	p.run("07:14 marks a=H", 0)
	correction.Last, correction.Until = p.Meta().Seq, p.Now()+1

	p.jumpTo(18 * 60)
	p.Do(attendance.PutTimeCorrection{TimeCorrection: correction})
	p.day--
	if got, want := p.allCodes(), "H H H H H H H H"; got != want {
		t.Errorf("Monday has %s, want %s", got, want)
	}
	all := p.observations("b")
	if len(all) != 1 || !all[0].IsTick() {
		t.Errorf("an omitted pupil has %+v, want only the teacher's present mark", all)
	}
}

// On Tuesday, the clock shows Monday evening. Each step gets its own time correction.
func TestTimeCorrectionLeavesAChangeOfTheTopicWithItsLesson(t *testing.T) {
	t.Parallel()
	const lesson, topic = "16:45 L1 a=H b=A", "16:47 edit L1"
	for _, c := range []struct {
		monday string
		steps  []string
		order  []int
		want   string // the topics of each day's lessons
	}{
		{"07:20 L1 all a=A", []string{topic}, []int{0}, `[["Fractions"] []]`},
		{"07:20 L1 all a=A", []string{lesson, topic}, []int{0, 1}, `[[""] ["Fractions"]]`},
		{"07:20 L1 all a=A", []string{lesson, topic}, []int{1, 0}, `[[""] ["Fractions"]]`},
		{"07:20", []string{"16:45 L1 all b=A", topic}, []int{0}, `[[] ["Fractions"]]`},
	} {
		p := newPlay(t, of(8), c.monday+"; 16:20")
		var corrections []attendance.TimeCorrection
		for _, step := range c.steps {
			s := attendance.TimeCorrection{First: p.Meta().Seq + 1, State: attendance.TimeCorrectionRunning}
			s.From, s.By = p.Now(), p.zone.At(p.day+1, 6*60+40)-p.zone.At(p.day, 16*60+20)
			p.run(step, 0)
			s.Last, s.Until = p.Meta().Seq, p.Now()+1
			corrections = append(corrections, s)
		}
		p.jumpTo(42 * 60)
		for _, i := range c.order {
			p.Do(attendance.PutTimeCorrection{TimeCorrection: corrections[i]})
		}

		if got := fmt.Sprintf("%q", [][]string{p.topics(p.day), p.topics(p.day + 1)}); got != c.want {
			t.Errorf("%q in the order %v: got %s, want %s", c.steps, c.order, got, c.want)
		}
	}
}

// topics returns the topics of the class's lessons on a day.
func (p *play) topics(day attendance.Day) (all []string) {
	p.Must(p.State.View(func(tx *store.ReadTx) error {
		for f, err := range tx.LessonsOfGroup(p.id, day.Only()) {
			if err != nil {
				return err
			}
			l, _ := f.Content.(attendance.Lesson)
			all = append(all, l.Topic)
		}
		return nil
	}))
	return all
}

// observations returns what was observed of a pupil on the current day.
func (p *play) observations(pupil string) (all attendance.Observations) {
	p.Must(p.State.View(func(tx *store.ReadTx) (err error) {
		all, err = tx.Observations(p.ids[pupil], p.day.Only())
		return err
	}))
	return all
}

func TestTimeCorrectionGivesATimeToARollCallThatSeemedToBeFromPaper(t *testing.T) {
	t.Parallel()
	const ahead = 8 * time.Hour
	p := newPlay(t, of(8), "06:40")
	correction := attendance.TimeCorrection{First: p.Meta().Seq + 1, State: attendance.TimeCorrectionRunning}
	correction.From, correction.By = p.Now(), -attendance.Millis(ahead.Milliseconds())
	p.run("07:05 roll all a=A", minute(ahead/time.Minute))
	correction.Last, correction.Until = p.Meta().Seq, p.Now()+1

	p.Clock.Advance(-ahead)
	p.Do(attendance.SetClock{Clock: p.Now()}, attendance.PutTimeCorrection{TimeCorrection: correction})
	all := p.observations("a")
	if len(all) != 1 || all[0].Afterwards || all[0].At != p.zone.At(p.day, 7*60+5) {
		t.Errorf("the miss is %+v, want one at 07:05", all)
	}
}

func TestTimeCorrectionKeepsTheTimeOfFormsThatHaveWaited(t *testing.T) {
	t.Parallel()
	p := newPlay(t, of(8), "06:40")
	correction := attendance.TimeCorrection{First: p.Meta().Seq + 1, State: attendance.TimeCorrectionRunning}
	correction.From, correction.By = p.Now(), 15*attendance.MinuteMillis

	e := entry{by: p.homeroom, ticksAll: true}
	p.jumpTo(7*60 + 19)
	roll := p.keep(p.begin(fmt.Sprintf("/groups/%d/roll-call", p.id), nil, e), e.by)
	p.jumpTo(8*60 + 49)
	lesson := p.keep(p.begin(fmt.Sprintf("/lessons/new?group_id=%d&first=3&last=4&subject=L2", p.id), nil, e), e.by)
	p.jumpTo(11 * 60)
	p.send(roll)
	p.send(lesson)

	correction.Last, correction.Until = p.Meta().Seq, p.Now()+1
	p.jumpTo(12 * 60)
	p.Do(attendance.PutTimeCorrection{TimeCorrection: correction})
	all := p.observations("a")
	if len(all) != 2 || all[0].At != p.zone.At(p.day, 7*60+34) || all[1].At != p.zone.At(p.day, 9*60+4) {
		t.Errorf("the observations are %+v, want them at 07:34 and 09:04", all)
	}
}

func TestTimeCorrectionOfTwoDaysGivesEachDayItsRollCallAndLesson(t *testing.T) {
	t.Parallel()
	p := newPlay(t, of(8), "06:40")
	correction := attendance.TimeCorrection{
		First: p.Meta().Seq + 1, By: attendance.DayMillis, State: attendance.TimeCorrectionRunning,
	}
	correction.From = p.Now()
	for _, steps := range []string{"07:05 roll all a=A; 07:20 L1", "07:05 roll all b=A; 07:20 L1"} {
		p.run(steps, 0)
		p.day++
	}
	correction.Last, correction.Until = p.Meta().Seq, p.Now()+1
	p.jumpTo(18 * 60)
	p.Do(attendance.PutTimeCorrection{TimeCorrection: correction})

	p.day -= 2
	for i, want := range []string{"? ? ? ? ? ? ? ?", "A H H H H H H H", "H A H H H H H H"} {
		if got, lessons := p.allCodes(), len(p.lessons(p.class)); got != want || lessons != min(i, 1) {
			t.Errorf("%s has %s and %d lessons, want %s", p.day, got, lessons, want)
		}
		p.day++
	}
}

func TestTimeCorrectionsOfARollCallThatWasSavedAcrossARestartWorkInAnyOrder(t *testing.T) {
	t.Parallel()
	for _, order := range [][2]int{{0, 1}, {1, 0}} {
		p := newPlay(t, of(8), "07:10 roll all a=A; 16:20")
		var corrections [2]attendance.TimeCorrection
		for i, steps := range []string{"16:45 roll a=H b=never", "16:47 roll b=H c=never"} {
			s := attendance.TimeCorrection{First: p.Meta().Seq + 1, State: attendance.TimeCorrectionRunning}
			s.From, s.By = p.Now(), p.zone.At(p.day+1, 6*60+40)-p.zone.At(p.day, 16*60+20)
			p.run(steps, 0)
			s.Last, s.Until = p.Meta().Seq, p.Now()+1
			corrections[i] = s
		}
		p.jumpTo(42 * 60)
		p.Do(
			attendance.PutTimeCorrection{TimeCorrection: corrections[order[0]]},
			attendance.PutTimeCorrection{TimeCorrection: corrections[order[1]]},
		)

		for _, want := range []string{"A H H H H H H H", "H H A H H H H H"} {
			if got := p.allCodes(); got != want {
				t.Errorf("order %v: %s has %s, want %s", order, p.day, got, want)
			}
			p.day++
		}
	}
}

func TestTimeCorrectionMovesADepartureAndLeavesAClosedMonth(t *testing.T) {
	t.Parallel()
	for isClosed, want := range map[bool]minute{false: 8 * 60, true: 11 * 60} {
		p := newPlay(t, of(8), "06:50 in a-h; 10:30")
		correction := attendance.TimeCorrection{First: p.Meta().Seq + 1, State: attendance.TimeCorrectionRunning}
		correction.From, correction.By = p.Now(), -3*attendance.HourMillis
		p.run("11:00 sent_home a", 0)
		correction.Last, correction.Until = p.Meta().Seq, p.Now()+1
		if isClosed {
			p.sign(p.ids["b"], "?")
		}
		p.Do(attendance.PutTimeCorrection{TimeCorrection: correction})

		f, err := schooltest.Read(p.School, p.admin, func(s *access.Scope) (attendance.Fact, error) {
			return facts.Find(s, facts.Ref{Kind: attendance.NoteFact, ID: 1})
		})
		p.Must(err)
		if n, _ := f.Content.(attendance.Note); n.From.At != want {
			t.Errorf("closed %t: the pupil has left at %s, want %s", isClosed, n.From, want)
		}
	}
}

// run lives through more steps, while the server's clock is ahead by some minutes.
func (p *play) run(script string, ahead minute) {
	for step := range strings.SplitSeq(script, ";") {
		words := strings.Fields(step)
		if len(words) > 0 {
			p.jumpTo(p.minute(words[0]) + ahead)
		}
		if len(words) > 1 {
			p.do(words[1], words[2:])
		}
	}
}

func (p *play) allCodes() string {
	codes := p.codes(p.class)
	var all []string
	for _, id := range p.members {
		all = append(all, codes[id])
	}
	return strings.Join(all, " ")
}
