package attendance

import (
	"cmp"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func TestEvaluateDaysEqualsEvaluate(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f, _ := anyPupil(t)
		near := func(name string) Day { return storyDay + Day(rapid.IntRange(-3, 3).Draw(t, name)) }
		off, special, corrected, claimed := near("off"), near("special"), near("corrected"), near("claimed")
		f.enter(SpecialDay{Dates: Dates{off, off}})
		f.enter(SpecialDay{Dates: Dates{special, special}, Sessions: anySessions(t), Groups: []uint64{ownClass}})
		arrival := Override{true, Minute(rapid.IntRange(0, 23*60).Draw(t, "arrival"))}
		f.enter(Correction{Day: corrected, Session: 1, In: arrival})
		f.assignDaily(anySessions(t), Assignment{GroupID: ownClass, DayRange: near("new hours").Onwards()})
		at := f.Zone.At(claimed, Minute(rapid.IntRange(0, 24*60).Draw(t, "claim")))
		f.Claims = []Claim{{Seq: 99, Kind: In, At: at, Delivered: at + 60_000}}
		f.Groups[ownClass], f.Groups[ownClub] = DaySet{{0, near("leaves") + 2}}, DaySet{{0, near("leaves the club")}}
		f.CountsFrom = near("counts") - 3
		now := f.Zone.At(near("today")+2, Minute(rapid.IntRange(0, 24*60).Draw(t, "now")))

		// The first stretch ends on any of the days with facts.
		since := near("end of the stretch") - daysPerBatch
		codes, turnouts := EvaluateDays(f, DayRange{since, since + daysPerBatch + 5}, now)
		for i, got := range codes {
			if want := f.OwnTurnouts(since + Day(i)); turnouts[i] != want {
				t.Fatalf("%s has %v, want %v", since+Day(i), turnouts[i], want)
			}
			if want := Evaluate(f, since+Day(i), now).Codes(); got != want {
				t.Fatalf("%s has %v, want %v", since+Day(i), got, want)
			}
		}
	})
}

func TestEvaluateDaysEqualsEvaluateOnOrdinaryDays(t *testing.T) {
	days := DayRange{storyDay - 3, storyDay + 2*daysPerBatch}
	pupils := rapid.Custom(func(t *rapid.T) EvalInput { return anyOrdinaryPupil(t, days) })
	rapid.Check(t, func(t *rapid.T) { compareWithEvaluate(t, pupils.Draw(t, "pupil"), days) })

	// A few random cases may all miss the shortcut, so fixed examples show that the generator reaches it.
	const examples = 40
	reached := 0
	for seed := range examples {
		if compareWithEvaluate(t, pupils.Example(seed), days) > 0 {
			reached++
		}
	}
	if reached < examples/4 {
		t.Errorf("%d of %d examples took the shortcut, want at least a quarter", reached, examples)
	}
}

// compareWithEvaluate fails unless EvaluateDays agrees with Evaluate on each day. It returns how many days took the
// shortcut.
func compareWithEvaluate(t rapid.TB, f EvalInput, days DayRange) (shortcuts int) {
	t.Helper()
	now := f.Zone.Start(days.Until - 2)
	codes, turnouts := EvaluateDays(f, days, now)
	for i, arrival := range f.ordinaryArrivals(days) {
		day := days.Since + Day(i)
		if want := Evaluate(f, day, now).Codes(); codes[i] != want || turnouts[i] != f.OwnTurnouts(day) {
			t.Fatalf("%s has %v and %v, want %v and %v", day, codes[i], turnouts[i], want, f.OwnTurnouts(day))
		}
		if f.isOnTime(day, f.Sessions(day), arrival) {
			shortcuts++
		}
	}
	return shortcuts
}

// anyOrdinaryPupil returns a pupil with few exceptions, so that EvaluateDays takes its shortcut on many days, and
// beside each kind of exception.
func anyOrdinaryPupil(t *rapid.T, days DayRange) EvalInput {
	f := EvalInput{Zone: DefaultParams().Zone, Groups: map[uint64]DaySet{ownClass: {Always()}}}
	if rapid.Bool().Draw(t, "other schedules") { // These usually rule out the shortcut.
		f, _ = anyPupil(t)
	}
	hours := NewHours(7*60, 14*60)
	f.assignDaily([]Hours{hours}, Assignment{GroupID: ownClass, DayRange: days.Since.Onwards()})
	minutes := rapid.OneOf(
		rapid.SampledFrom([]Minute{hours.Start, hours.LateFrom() - 1, hours.LateFrom(), hours.AbsentFrom, 0}),
		rapid.Map(rapid.IntRange(0, 24*60-1), func(m int) Minute { return Minute(m) }),
	)
	for day := days.Since; day < days.Until; day++ {
		for range rapid.IntRange(1, 3).Draw(t, "check-ins") {
			kind := rapid.SampledFrom([]Kind{In, In, Out}).Draw(t, "kind")
			f.Records = append(f.Records, Sighting{Seq: 1, Kind: kind, At: f.Zone.At(day, minutes.Draw(t, "at"))})
		}
		addException(t, &f, day, minutes.Draw(t, "time of the exception"))
	}
	f.Observations.Sort()
	slices.SortFunc(f.Claims, func(a, b Claim) int { return cmp.Compare(a.At, b.At) })
	return f
}

// addException adds at most one fact, claim or observation that may change a day.
func addException(t *rapid.T, f *EvalInput, day Day, minute Minute) {
	at, last := f.Zone.At(day, minute), f.Records[len(f.Records)-1]
	note := Note{Dates: Dates{day, day}, Code: Sick, State: Approved}
	switch rapid.IntRange(0, 20).Draw(t, "exception") {
	case 4, 5, 6:
		saw := rapid.SampledFrom([]Code{Present, Late, Absent}).Draw(t, "saw")
		o := Observation{Day: day, Session: 1, Saw: saw, At: at, GroupID: ownClass}
		f.Observations = append(f.Observations, Observed{Observation: o})
	case 7:
		note.Reason, note.From = SentHome, Bound{Set: true, At: minute}
		f.enter(note)
	case 8:
		note.Reason = OfficialTravel
		f.enter(note)
	case 9:
		f.enter(Correction{Day: day, Session: 1, In: Override{true, minute}})
	case 10:
		f.enter(Correction{Day: day - 1, Session: 1, After: 1, Discards: []Discard{{last.Kind, last.At}}})
	case 11:
		f.Claims = append(f.Claims, Claim{Seq: 99, Kind: In, At: at, Delivered: at + 60_000})
	case 12:
		f.enter(SpecialDay{Dates: Dates{day, day}, Sessions: []Hours{NewHours(7*60, 11*60), NewHours(12*60, 16*60)}})
	}
}
