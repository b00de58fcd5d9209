package attendance

import "testing"

func TestSessionSpanHasTheTimesOfOneSession(t *testing.T) {
	const day Day = 20_780
	const h Minute = 60
	hours := func(start, end Minute) Hours { return Hours{Start: start, End: end, Opens: -90, Closes: 4 * h} }
	usual, split, night := []Hours{hours(7*h, 14*h)}, []Hours{hours(7*h, 12*h), hours(13*h, 17*h)}, []Hours{hours(18*h, 31*h)}
	for name, tc := range map[string]struct {
		sessions        []Hours
		kind            Kind
		at, from, until Minute
	}{
		"day off":                       {nil, In, 7 * h, 0, 24 * h},
		"arrival":                       {usual, In, 7 * h, 0, 14*h + 1},
		"arrival after the end":         {usual, In, 15 * h, 14*h + 1, 24 * h},
		"departure":                     {usual, Out, 14 * h, 5*h + 30, 18*h + 1},
		"arrival for the first of two":  {split, In, 7 * h, 0, 11*h + 30},
		"arrival for the second of two": {split, In, 12*h + 10, 11*h + 30, 17*h + 1},
		"departure from the first":      {split, Out, 13*h + 5, 5*h + 30, 13*h + 11},
		"departure from the second":     {split, Out, 17 * h, 13*h + 11, 21*h + 1},
		"arrival before midnight":       {night, In, 23 * h, 7*h + 1, 31*h + 1},
		"departure after midnight":      {night, Out, 7 * h, -7*h - 30, 11*h + 1},
	} {
		f := EvalInput{
			Zone:    DefaultParams().Zone,
			Entered: []Fact{{Content: SpecialDay{Dates: Dates{day - 2, day + 2}, Sessions: tc.sessions}}},
		}
		f.Records = []Sighting{{Kind: In, At: f.Zone.At(day, 7*h)}}
		f.Claims = []Claim{{Kind: In, At: f.Zone.At(day, 13*h+10)}}
		want := Span{f.Zone.At(day, tc.from), f.Zone.At(day, tc.until)}
		if got := f.SessionSpan(tc.kind, f.Zone.At(day, tc.at)); got != want {
			t.Errorf("%s: %v to %v, want %v to %v", name, got.From.Time(), got.Until.Time(), want.From.Time(), want.Until.Time())
		}
	}
}
