package attendance

import (
	"slices"
	"testing"
)

func TestPartsOfOneSpanKeepItsStartAndItsEnd(t *testing.T) {
	const monday = Day(20_003)
	span := Note{UserID: 2, Dates: Dates{monday, monday + 4}, Code: Excused, State: Requested, Continuous: true}
	span.From, span.Until = Bound{true, 600}, Bound{true, 540}

	middle, _ := span.Within((monday + 2).Only())
	if middle.HasHours() || middle.check() != nil {
		t.Errorf("Wednesday is %+v, want a whole day", middle)
	}
	before, after := span, span
	before.Last, before.Until = monday+1, Bound{}
	after.First, after.From = monday+3, Bound{}
	middle.Rest = Requested
	if got, want := span.Remainders(middle), []Note{before, after}; !slices.Equal(got, want) {
		t.Errorf("the remainders are %+v, want %+v", got, want)
	}
}

func TestPartOfANoteBeginsAndEndsOutsideItsGaps(t *testing.T) {
	const monday = Day(20_003)
	var n Note
	n.Dates, n.Gaps = DatesOf(monday, monday+3)

	if part, _ := n.Within((monday + 1).Onwards()); part.Dates != (Dates{monday + 3, monday + 3}) {
		t.Errorf("the part from Tuesday on is %v, want Thursday", part.Dates)
	}
	if part, ok := n.Within((monday + 1).Only()); ok {
		t.Errorf("Tuesday is the part %+v, want none", part)
	}
}

func TestRequestIsRecordedOnlyByLeaveThatAnswersIt(t *testing.T) {
	const day = Day(20_003)
	note := func(code Code, state NoteState) Note {
		return Note{UserID: 2, Dates: Dates{day, day}, Code: code, State: state}
	}
	trip, visit := note(OnDuty, Approved), note(Excused, Approved)
	trip.Yields, visit.Until = true, Bound{true, 540}

	for name, tt := range map[string]struct {
		state NoteState
		other Fact
		want  Code
	}{
		"newer note":                {Requested, Fact{6, 60, note(Excused, Approved)}, Excused},
		"newer request":             {Requested, Fact{6, 60, note(Sick, Requested)}, 0},
		"class trip":                {Requested, Fact{6, 60, trip}, 0},
		"some hours":                {Requested, Fact{6, 60, visit}, 0},
		"older note":                {Requested, Fact{4, 40, note(Sick, Approved)}, 0},
		"older note, extended":      {Requested, Fact{4, 60, note(Sick, Approved)}, Sick},
		"older note of other leave": {Requested, Fact{4, 60, note(Excused, Approved)}, 0},
		"older note, after refusal": {Refused, Fact{4, 40, note(Sick, Approved)}, Sick},
		"correction":                {Requested, Fact{1, 60, Correction{Day: day, Session: 1, Code: Sick}}, Sick},
	} {
		f := EvalInput{Entered: []Fact{tt.other}}
		if got := f.Recorded(Fact{5, 50, note(Sick, tt.state)}, day, 1); got != tt.want {
			t.Errorf("%s: recorded as %v, want %v", name, got, tt.want)
		}
	}
}
