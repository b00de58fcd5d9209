package area_test

import (
	"math"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/checkin/area"
)

func TestLocate(t *testing.T) {
	type point = attendance.Point
	// At the equator 9 000 units are 100 m. At 60° a degree to the east is half as long.
	circle := attendance.Place{Points: []point{{}}, RadiusM: 100}
	northern := attendance.Place{Points: []point{{LatE7: 600_000_000}}, RadiusM: 100}
	dateLine := attendance.Place{Points: []point{{LonE7: attendance.MaxLonE7}}, RadiusM: 100}
	var letterL attendance.Place // lacks its north-east quarter; the first corner is repeated
	for _, c := range [][2]int32{{0, 0}, {0, 2}, {1, 2}, {1, 1}, {2, 1}, {2, 0}, {0, 0}} {
		letterL.Points = append(letterL.Points, point{LatE7: 9_000 * c[0], LonE7: 9_000 * c[1]})
	}
	one := func(p attendance.Place) []attendance.Place { return []attendance.Place{p} }
	for _, tc := range []struct {
		name        string
		places      []attendance.Place
		north, east int32
		accuracyM   uint32
		want        string
	}{
		{"no place", nil, 0, 0, 0, "unknown"},
		{"centre", one(circle), 0, 0, 100, "inside"},
		{"centre, from a cell tower", one(circle), 0, 0, 101, "uncertain"},
		{"10 m inside", one(circle), 8_100, 0, 9, "inside"},
		{"10 m inside, less exact", one(circle), 8_100, 0, 11, "uncertain"},
		{"10 m outside, less exact", one(circle), 0, -9_900, 11, "uncertain"},
		{"10 m outside", one(circle), 0, -9_900, 9, "outside"},
		{"Paris", one(circle), 488_566_000, 23_522_000, 100_000, "outside"},
		{"90 m east at 60°", one(northern), 600_000_000, 16_200, 5, "inside"},
		{"across the date line", one(dateLine), 0, 4_500 - attendance.MaxLonE7, 5, "inside"},
		{"in the polygon", one(letterL), 4_500, 13_500, 49, "inside"},
		{"in the polygon, less exact", one(letterL), 4_500, 13_500, 51, "uncertain"},
		{"in its notch", one(letterL), 13_500, 13_500, 49, "outside"},
		{"inside, level with an edge", one(letterL), 9_000, 4_500, 49, "inside"},
		{"outside, level with an edge", one(letterL), 9_000, -4_500, 49, "outside"},
		{"50 m beyond a corner", one(letterL), -2_700, -3_600, 49, "outside"},
		{"50 m beyond a corner, less exact", one(letterL), -2_700, -3_600, 51, "uncertain"},
		{"in the second place", []attendance.Place{circle, letterL}, 4_500, 13_500, 5, "inside"},
		{"near one of two", []attendance.Place{northern, circle}, 9_900, 0, 20, "uncertain"},
	} {
		l := attendance.Location{Known: true, LatE7: tc.north, LonE7: tc.east, AccuracyCM: 100 * tc.accuracyM}
		if got := area.Locate(l, tc.places); got.String() != tc.want {
			t.Errorf("%s: %s, want %s", tc.name, got, tc.want)
		}
	}
	if got := area.Locate(attendance.Location{}, one(circle)); got != 0 {
		t.Errorf("no location: %s", got)
	}
}

func TestDistanceIsFromTheEdgeAndFollowsTheEarth(t *testing.T) {
	places := []attendance.Place{{Points: []attendance.Point{{}}, RadiusM: 100}}
	for point, want := range map[attendance.Point]float64{
		{}:              -100,
		{LatE7: 27_000}: 200,
		{LatE7: 600_000_000, LonE7: attendance.MaxLonE7}: 13_343_391, // 120° across the pole
	} {
		if got := area.Distance(point, places); math.Abs(got-want) > 1 {
			t.Errorf("%v is %.0f m away, want %.0f", point, got, want)
		}
	}
}
