package schoolday_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/needs"
)

// lessonDay is the input of the model lessons.py.
type lessonDay struct {
	Session   *span             `json:"session"`
	Tolerance attendance.Minute `json:"tolerance"`
	Letter    string            `json:"letter"`
	Corrected string            `json:"corrected"`
	Taps      []lessonTap       `json:"taps"`
	Notes     []span            `json:"notes"`
	Lesson    span              `json:"lesson"`
	Others    []span            `json:"others"`
}

// span is a session, a note or a lesson.
type span struct {
	From     attendance.Minute `json:"from"`
	Until    attendance.Minute `json:"until"`
	Listed   string            `json:"listed"`
	Code     string            `json:"code"`
	Approved bool              `json:"approved"`
	Whole    bool              `json:"whole"`
	Permit   bool              `json:"permit"`
}

type lessonTap struct {
	At      attendance.Minute `json:"at"`
	Arrives bool              `json:"arrives"`
}

const (
	dayOfLessons   = attendance.Day(20_780)
	pupilOfLessons = 1
)

func TestLessonMarksMatchModel(t *testing.T) {
	needs.Programs(t, "python", "python3")
	g := generator{Rand: rand.New(rand.NewChaCha8(sha256.Sum256([]byte(os.Getenv("HADIR_SEED")))))}
	var input bytes.Buffer
	marks := some(3_000, func() string {
		day, mark := g.lessonDay()
		if err := json.NewEncoder(&input).Encode(day); err != nil {
			t.Fatal(err)
		}
		return mark
	})

	days := strings.Split(input.String(), "\n")
	model := exec.CommandContext(t.Context(), "python3", "lessons.py")
	model.Stdin, model.Stderr = &input, t.Output()
	output, err := model.Output()
	wanted := strings.Split(string(output), "\n")
	if err != nil || len(wanted) != len(days) {
		t.Fatalf("the model has %d lines: %v", len(wanted), err)
	}

	seen := make(map[string]int)
	for i, got := range marks {
		if got != wanted[i] {
			t.Fatalf("JudgeLesson: %q\nmodel: %q\nday: %s", got, wanted[i], days[i])
		}
		seen[got]++
	}
	t.Log(seen)
	if codes, unsure := 8, 2; len(seen) != codes+unsure {
		t.Errorf("the samples lack a mark: %v", seen)
	}
}

// lessonDay returns a day, and the result of JudgeLesson for it.
func (g *generator) lessonDay() (d lessonDay, mark string) {
	f := attendance.Facts{Zone: attendance.DefaultParams().Zone}
	f.Groups = map[uint64]attendance.Periods{1: {attendance.Always()}}
	add := func(c attendance.Content) {
		f.Entered = append(f.Entered, attendance.Fact{Seq: uint64(len(f.Entered) + 1), Content: c})
	}

	if g.IntN(10) > 0 {
		hours := attendance.NewHours(7*60, pick[attendance.Minute](g, 11*60, 14*60))
		hours.Tolerance = pick[attendance.Minute](g, 0, 10, 30)
		d.Session, d.Tolerance = &span{From: hours.Start, Until: hours.End}, hours.Tolerance
		dates := attendance.Dates{First: dayOfLessons, Last: dayOfLessons}
		add(attendance.SpecialDay{Dates: dates, Groups: []uint64{1}, Sessions: []attendance.Hours{hours}})
	}
	d.Notes = []span{}
	for range pick(g, 0, 0, 1, 2) {
		note, described := g.lessonNote()
		d.Notes = append(d.Notes, described)
		add(note)
	}
	if d.Session != nil && g.IntN(3) == 0 {
		code := pick(g, attendance.Present, attendance.Present, attendance.Late, attendance.Sick, attendance.Absent)
		d.Corrected = code.String()
		add(attendance.Correction{Day: dayOfLessons, Session: 1, Code: code})
	}

	d.Taps = []lessonTap{}
	at := 6*60 + g.steps(5)
	for i := range g.IntN(4) {
		d.Taps = append(d.Taps, lessonTap{at, i%2 == 0})
		f.Records = append(f.Records, attendance.Sighting{
			Seq: uint64(10 + i), At: f.Zone.At(dayOfLessons, at),
			Kind: []attendance.Kind{attendance.In, attendance.Out}[i%2],
		})
		at += 10 + g.steps(8)
	}
	d.Letter = attendance.Judge(f, dayOfLessons, attendance.MaxMillis).Marks[0].Code.String()

	var l attendance.Lesson
	l, d.Lesson = g.lesson(attendance.Absent)
	others := make([]attendance.Lesson, g.IntN(3))
	d.Others = make([]span, len(others))
	for i := range others {
		others[i], d.Others[i] = g.lesson(0)
	}

	m := attendance.JudgeLesson(f, pupilOfLessons, l, others)
	return d, m.Code.String() + map[bool]string{true: "?"}[m.Unsure]
}

// lesson returns a lesson that mostly lists the pupil with a code.
func (g *generator) lesson(usual attendance.Code) (l attendance.Lesson, s span) {
	l.Day, l.From = dayOfLessons, 6*60+30+g.steps(16)
	l.Until = l.From + pick[attendance.Minute](g, 10, 30, 90)
	code := usual
	if g.IntN(4) == 0 {
		code = pick(g, 0, attendance.Present, attendance.Late, attendance.Absent)
	}

	lists := map[attendance.Code][]uint64{code: {pupilOfLessons}}
	l.Present, l.Late = lists[attendance.Present], lists[attendance.Late]
	l.Missing = lists[attendance.Absent]
	return l, span{From: l.From, Until: l.Until, Listed: code.String()}
}

func (g *generator) lessonNote() (attendance.Note, span) {
	n := attendance.Note{Dates: attendance.Dates{First: dayOfLessons, Last: dayOfLessons}}
	n.Code = pick(g, attendance.Sick, attendance.Excused, attendance.OnDuty)
	n.State = pick(g, attendance.Approved, attendance.Approved, attendance.Approved, attendance.Requested)
	s := span{Until: attendance.DayMinutes, Code: n.Code.String(), Approved: n.State == attendance.Approved}
	s.Whole = g.IntN(4) == 0
	if s.Whole {
		return n, s
	}

	s.From = 7*60 + g.steps(14)
	s.Until = s.From + 30 + g.steps(4)
	n.From, n.Until = attendance.Bound{Set: true, At: s.From}, attendance.Bound{Set: true, At: s.Until}
	if n.Code == attendance.Excused {
		n.Reason, s.Permit = attendance.Permit, true
	}
	return n, s
}
