package checkins

import (
	"testing"

	"github.com/hadir-school/hadir/ui"
)

func TestMetresAreRoundedToWhatAReaderNeeds(t *testing.T) {
	for m, want := range map[ui.Metres]string{
		0.4: "0 m", 12.4: "12 m", 999.4: "999 m", 999.6: "1 km", 2349: "2,3 km",
		99_960: "100 km", 11_581_200: "11.581 km",
	} {
		if got := m.Text(",", "."); got != want {
			t.Errorf("%v metres are %q, want %q", m, got, want)
		}
	}
}

func TestPlotHasNorthAtTheTopAndDistantPositionsAtTheEdge(t *testing.T) {
	circle := Area{Points: []PlotPoint{{}}, Radius: 84} // One metre is one unit.
	got := NewWherePlot([]Area{circle}, []Spot{
		{PlotPoint: PlotPoint{East: 10, North: 20}, Place: "inside"},
		{PlotPoint: PlotPoint{East: -84}, Place: "uncertain"},
		{PlotPoint: PlotPoint{North: -100}, Place: "outside", Distance: 16},
		{PlotPoint: PlotPoint{East: 2280, North: 1140}, Place: "outside", Distance: 2465},
	})

	if want := (PlotLabel{X: 234, Y: 67, Anchor: "end", Distance: 2465}); *got.Farthest != want {
		t.Errorf("the label is %+v, want %+v", *got.Farthest, want)
	}
	got.Farthest = nil
	want := WherePlot{
		Areas:  "M 46.0 120.0a84.0 84.0 0 0 0 168.0 0a84.0 84.0 0 0 0 -168.0 0z",
		Inside: "M140 100h0", Uncertain: "M42 120h8m-4-4v8", Outside: "M130 214l6 11h-12zM244 57l6 11h-12z",
		Scale: 50, ScaleWidth: 50,
	}
	if *got != want {
		t.Errorf("the plot is\n%+v, want\n%+v", *got, want)
	}
}

func TestPlotFitsAllAreas(t *testing.T) {
	for want, areas := range map[string][]Area{
		"M 39.0 120.0 221.0 120.0 130.0 120.0z": {{Points: []PlotPoint{{}, {East: 200}, {East: 100}}}},
		"M 39.0 165.5 84.5 165.5 39.0 120.0zM 221.0 74.5 175.5 74.5 221.0 120.0z": {
			{Points: []PlotPoint{{}, {East: 100}, {North: 100}}},
			{Points: []PlotPoint{{400, 200}, {300, 200}, {400, 100}}},
		},
	} {
		if got := NewWherePlot(areas, nil).Areas; got != want {
			t.Errorf("the outline is %q, want %q", got, want)
		}
	}
}
