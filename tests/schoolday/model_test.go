// Package schoolday_test compares attendance.Evaluate with the reference model judge.py on 5,000 generated days, or on
// 200,000 days as a long test.
//
//	HADIR_TEST_REQUIRE=python  fail without python3 instead of skipping the test
//	HADIR_SEED=n               generate the days from this seed
package schoolday_test

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"reflect"
	"slices"
	"strconv"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/needs"
)

// sample is the input of the model. Facts are in the order of their entry.
type sample struct {
	Day         attendance.Day          `json:"day"`
	AsOf        int                     `json:"as_of"`
	Memberships []membership            `json:"memberships"`
	Departments []uint64                `json:"departments"`
	OtherKinds  []membership            `json:"other_kinds"`
	CountsFrom  attendance.Day          `json:"counts_from"`
	Versions    []version               `json:"versions"`
	Assignments []attendance.Assignment `json:"assignments"`
	Specials    []attendance.SpecialDay `json:"specials"`
	Notes       []note                  `json:"notes"`
	Fixes       []fix                   `json:"fixes"`
	Taps        [][3]int                `json:"taps"`   // kind, instant, seq
	Claims      [][4]int                `json:"claims"` // kind, claimed and delivered instant, seq
	Missed      [][3]int                `json:"missed"` // roll calls: day, session, instant
}

type membership struct {
	Group uint64
	attendance.DayRange
}

type version struct {
	Schedule uint64
	attendance.Version
}

type note struct {
	attendance.Note
	Seq uint64
}

// fix is a correction whose discards have the instants of the model.
type fix struct {
	attendance.Correction
	Seq uint64
}

// mark is the output of the model for one session.
type mark struct {
	Code               attendance.Code
	Late, Early, Leave attendance.Minute
	Came, Went, Called int
	Due                int // DayResult.NextChange, in the first session that is not yet decided
	Flags              []string
}

func TestEvaluateMatchesModel(t *testing.T) {
	needs.Programs(t, "python", "python3")
	rounds := 1
	if longtest.Enabled(t) {
		rounds = 40
	}
	for round := range rounds { // the model uses one core
		t.Run(strconv.Itoa(round), func(t *testing.T) {
			t.Parallel()
			seed := sha256.Sum256(fmt.Append(nil, os.Getenv("HADIR_SEED"), "/", round))
			compareWithModel(t, generator{Rand: rand.New(rand.NewChaCha8(seed))})
		})
	}
}

func compareWithModel(t *testing.T, g generator) {
	seen := make(map[string]int)
	samples := some(5_000, g.sample)
	for i, want := range runModel(t, samples) {
		if got := g.evaluate(samples[i]); !reflect.DeepEqual(got, want) {
			t.Fatalf("Judge: %+v\nmodel: %+v\nfacts: %+v", got, want, samples[i])
		}
		for _, m := range want {
			for _, name := range append(m.Flags, m.Code.String()) {
				seen[name]++
			}
		}
	}
	t.Logf("%d days: %v", len(samples), seen)
	if codes, flags := 8, 8; len(seen) != codes+flags {
		t.Errorf("the samples lack a code or a flag: %v", seen)
	}
}

func runModel(t *testing.T, samples []sample) [][]mark {
	t.Helper()
	var input bytes.Buffer
	for _, s := range samples {
		if err := json.NewEncoder(&input).Encode(s); err != nil {
			t.Fatal(err)
		}
	}
	model := exec.CommandContext(t.Context(), "python3", "judge.py")
	model.Stdin, model.Stderr = &input, t.Output()
	output, err := model.Output()
	if err != nil {
		t.Fatal(err)
	}
	results, lines := make([][]mark, len(samples)), json.NewDecoder(bytes.NewReader(output))
	for i := range results {
		if err := lines.Decode(&results[i]); err != nil {
			t.Fatal(err)
		}
	}
	return results
}

// generator draws times from a grid, so that they often meet a boundary.
type generator struct {
	*rand.Rand
	day attendance.Day
}

const dayMinutes = int(attendance.DayMinutes)

func some[T any](n int, draw func() T) []T {
	all := make([]T, n)
	for i := range all {
		all[i] = draw()
	}
	return all
}

func pick[T any](g *generator, choices ...T) T { return choices[g.IntN(len(choices))] }

// steps returns less than n half hours.
func (g *generator) steps(n int) attendance.Minute { return attendance.Minute(30 * g.IntN(n)) }

func (g *generator) id() uint64 { return 1 + g.Uint64N(3) }

func (g *generator) near() attendance.Day {
	return g.day + pick[attendance.Day](g, -2, -1, -1, 0, 0, 0, 0, 0, 0, 1, 1, 2)
}

func (g *generator) period() attendance.DayRange {
	since := pick(g, g.day-9, g.day-9, g.near())
	return attendance.DayRange{
		Since: since, Until: pick(g, attendance.Forever, attendance.Forever, max(since, g.near())+1),
	}
}

func (g *generator) dates() attendance.Dates {
	first := g.near()
	return attendance.Dates{First: first, Last: max(first, g.near())}
}

func (g *generator) instant() int {
	return int(g.near())*dayMinutes + int(g.steps(48)) + pick(g, -1, 0, 0, 1)
}

func (g *generator) sessions() (all []attendance.Hours) {
	start := pick(g, 420, 420, g.steps(48))
	for n := pick(g, 0, 1, 1, 1, 2, 2); n > 0 && start < attendance.DayMinutes; n-- {
		h := attendance.Hours{
			Start: start, End: start + 30 + g.steps(pick(g, 12, 12, 48)), Tolerance: g.steps(3), EarlyTolerance: g.steps(3),
			Opens: -g.steps(pick(g, 4, 4, 25)), Closes: g.steps(pick(g, 9, 9, 25)),
		}
		h.AbsentFrom = min(start+g.steps(4), h.End)
		all = append(all, h)
		start = h.End + g.steps(4)
	}
	return all
}

func (g *generator) override() attendance.Override {
	return attendance.Override{Set: g.IntN(2) == 0, At: pick(g, attendance.NoTime, g.steps(60))}
}

func (g *generator) seq() uint64 { return 1 + g.Uint64N(20) }

// fix returns a whole or a partial correction, which may discard some of the taps.
func (g *generator) fix(taps [][3]int) fix {
	c := attendance.Correction{
		Day: g.near(), Session: uint8(1 + g.IntN(2)), In: g.override(), Out: g.override(),
		Code: attendance.Code(pick(g, 0, g.IntN(7))),
	}
	if g.IntN(3) > 0 {
		c.After, c.Clears = g.seq(), attendance.Parts(pick(g, 0, g.IntN(16)))
		for _, t := range taps {
			if g.IntN(8) == 0 {
				discard := attendance.Discard{Kind: attendance.Kind(t[0]), At: attendance.Millis(t[1])}
				c.Discards = append(c.Discards, discard)
			}
		}
	}
	return fix{c, g.seq()}
}

// note returns a note for whole sessions or for some hours.
func (g *generator) note() note {
	n := attendance.Note{
		Dates: g.dates(), Session: uint8(g.IntN(3)), Code: attendance.Late + attendance.Code(g.IntN(4)),
		State: pick(g, attendance.Approved, attendance.NoteState(1+g.IntN(4))), Rank: pick(g, 0, 0, 0, g.seq()),
	}
	at := pick(g, 420+g.steps(8), g.steps(60))
	from, until := attendance.Bound{Set: true, At: at}, attendance.Bound{Set: true, At: at + 30 + g.steps(12)}
	switch g.IntN(8) {
	case 0:
		n.From, n.Reason = from, attendance.SentHome
	case 1:
		n.From = from
	case 2:
		n.Until = until
	case 3:
		n.From, n.Until = from, until
	case 4:
		n.From, n.Until = from, until
		n.Reason = attendance.Permit
	}
	if n.Code == attendance.OnDuty && n.Reason == 0 {
		n.Reason = pick(g, 0, attendance.OfficialTravel)
	}
	n.Continuous, n.Yields = n.HasHours() && n.First < n.Last && g.IntN(2) == 0, g.IntN(4) == 0
	return note{n, g.seq()}
}

// stay returns an arrival and a departure of the day that are a few hours apart.
func (g *generator) stay() [][3]int {
	in := int(g.day)*dayMinutes + int(420+g.steps(12))
	return [][3]int{{1, in, int(g.seq())}, {2, in + int(g.steps(pick(g, 3, 16))), int(g.seq())}}
}

func (g *generator) sample() sample {
	g.day = 20_780 + attendance.Day(g.IntN(7))
	s := sample{Day: g.day, AsOf: g.instant()}
	s.Memberships = some(1+g.IntN(3), func() membership { return membership{g.id(), g.period()} })
	s.Departments = some(g.IntN(3), g.id)
	s.OtherKinds = some(g.IntN(3), func() membership { return membership{g.id(), g.period()} })
	s.CountsFrom = pick(g, 0, 0, 0, g.day-9, g.near())
	s.Versions = some(2+g.IntN(3), func() version {
		return version{g.id(), attendance.Version{Since: g.period().Since, Week: attendance.Week(some(7, g.sessions))}}
	})
	s.Assignments = some(1+g.IntN(6), func() attendance.Assignment {
		toGroup := attendance.Assignment{GroupID: g.id(), ClassWeek: attendance.ClassWeek(g.IntN(3))}
		a := pick(g, attendance.Assignment{}, toGroup, attendance.Assignment{UserID: 1})
		a.ScheduleID, a.DayRange = g.id(), g.period()
		return a
	})
	s.Specials = some(g.IntN(4), func() attendance.SpecialDay {
		return attendance.SpecialDay{
			Dates: g.dates(), Groups: some(g.IntN(3), g.id), Sessions: g.sessions(), KeepDaysOff: g.IntN(3) == 0,
			ClassWeek: attendance.ClassWeek(g.IntN(3)),
		}
	})
	s.Notes = some(pick(g, 0, 1, 2, 3, 6), g.note)
	slices.SortFunc(s.Notes, func(a, b note) int { return cmp.Compare(a.Seq, b.Seq) })
	s.Taps = some(g.IntN(14), func() [3]int { return [3]int{1 + g.IntN(2), g.instant(), int(g.seq())} })
	s.Taps = append(s.Taps, pick(g, nil, nil, g.stay())...)
	s.Fixes = some(pick(g, 0, 0, 1, 3, 6), func() fix { return g.fix(s.Taps) })
	s.Claims = some(g.IntN(4), func() [4]int {
		at := g.instant()
		return [4]int{pick(g, 1, 1, 2), at, at + pick(g, 0, 1, int(g.steps(60))), int(g.seq())}
	})
	s.Missed = some(g.IntN(4), func() [3]int { return [3]int{int(g.near()), 1 + g.IntN(2), g.instant()} })
	slices.SortFunc(s.Claims, func(a, b [4]int) int { return a[1] - b[1] })
	return s
}

func enter[C attendance.Content](f *attendance.EvalInput, all []C) {
	for _, c := range all {
		f.Entered = append(f.Entered, attendance.Fact{Content: c})
	}
}

// hasClaimInACorrectedMinute reports whether a claim was made or delivered in a minute that a correction names.
func (s sample) hasClaimInACorrectedMinute() bool {
	var corrected []int
	for _, x := range s.Fixes {
		midnight := int(x.Day) * dayMinutes
		corrected = append(corrected, midnight+int(x.In.At), midnight+int(x.Out.At))
	}
	return slices.ContainsFunc(s.Claims, func(c [4]int) bool {
		return slices.Contains(corrected, c[1]) || slices.Contains(corrected, c[2])
	})
}

// evaluate returns the marks of attendance.Evaluate in a random time zone. Like the store, it passes only the check-ins
// within Facts.Reach.
func (g *generator) evaluate(s sample) []mark {
	offset, within := pick(g, -600, 0, 345, 420), pick(g, 0, 59_999)
	if s.hasClaimInACorrectedMinute() {
		within = 0 // The model counts in minutes, so it takes both for the same time.
	}
	millis := func(minute int) attendance.Millis { return attendance.Millis((minute-offset)*60_000 + within) }
	minute := func(t attendance.Millis) int {
		if t == 0 {
			return 0
		}
		return int(t)/60_000 + offset
	}
	f := attendance.EvalInput{Groups: make(map[uint64]attendance.DaySet)}
	f.Departments, f.CountsFrom = s.Departments, s.CountsFrom
	f.Zone.Changes = []attendance.ZoneChange{{OffsetS: int32(60 * offset)}}
	for _, m := range s.Memberships {
		f.Groups[m.Group] = f.Groups[m.Group].With(m.DayRange)
	}
	f.OtherKind = make(map[uint64]attendance.DaySet)
	for _, m := range s.OtherKinds {
		f.OtherKind[m.Group] = f.OtherKind[m.Group].With(m.DayRange)
	}
	var schedules [4]attendance.Schedule
	for _, v := range s.Versions {
		schedules[v.Schedule] = schedules[v.Schedule].With(attendance.Schedule{Versions: []attendance.Version{v.Version}})
	}
	for id, schedule := range schedules {
		f.Entered = append(f.Entered, attendance.Fact{ID: uint64(id), Content: schedule})
	}
	enter(&f, s.Assignments)
	enter(&f, s.Specials)
	for _, n := range s.Notes {
		f.Entered = append(f.Entered, attendance.Fact{Seq: n.Seq, Content: n.Note})
	}
	for _, c := range s.Fixes {
		c.Discards = slices.Clone(c.Discards)
		for i, d := range c.Discards {
			c.Discards[i].At = millis(int(d.At))
		}
		f.Entered = append(f.Entered, attendance.Fact{Seq: c.Seq, Content: c.Correction})
	}
	reach := f.Reach(s.Day.Only())
	for _, t := range s.Taps {
		if reach.Has(attendance.Day(t[1] / dayMinutes)) {
			x := attendance.Sighting{Seq: uint64(t[2]), Kind: attendance.Kind(t[0]), At: millis(t[1])}
			f.Records = append(f.Records, x)
		}
	}
	for _, c := range s.Claims {
		if reach.Has(attendance.Day(c[1] / dayMinutes)) {
			f.Claims = append(f.Claims, attendance.Claim{
				Seq: uint64(c[3]), Kind: attendance.Kind(c[0]), At: millis(c[1]), Delivered: millis(c[2]),
			})
		}
	}
	for _, r := range s.Missed {
		call := attendance.RollCall{GroupID: 1, Day: attendance.Day(r[0]), Session: uint8(r[1]), At: millis(r[2])}
		call.Missing = []uint64{1}
		o, _ := call.Observation(1)
		f.Observations = append(f.Observations, attendance.Observed{Observation: o})
	}
	f.Observations.Sort()
	marks := []mark{}
	result := attendance.Evaluate(f, s.Day, millis(s.AsOf))
	for _, m := range result.Marks {
		flags := (m.Flags &^ attendance.Offline).Names()
		slices.Sort(flags)
		marks = append(marks, mark{
			m.Code, m.Late, m.LeftEarly, m.Leave,
			minute(m.ArrivedAt), minute(m.LeftAt), minute(m.NotInClassAt), 0, flags,
		})
	}
	if i := slices.IndexFunc(marks, func(m mark) bool { return m.Code == attendance.NotYet }); i >= 0 {
		marks[i].Due = minute(result.NextChange)
	}
	return marks
}
