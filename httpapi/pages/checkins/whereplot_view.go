package checkins

import (
	"fmt"
	"math"
	"strings"

	"github.com/hadir-school/hadir/ui"
)

// This file draws the small map beside the list of check-ins: the outline of the school's areas, and a mark at the
// location of each check-in. It shows at a glance whether people check in away from school.

// PlotPoint is a position in metres from the origin of a plot.
type PlotPoint struct{ East, North float64 }

// Area is a place of the school: a circle around its only point, or a polygon.
type Area struct {
	Points []PlotPoint
	Radius float64 // 0 for a polygon
}

// Spot is the position of a check-in.
type Spot struct {
	PlotPoint
	Place    string    // inside, outside or uncertain
	Distance ui.Metres // from the nearest area
}

// WherePlot is a drawing of the school's area with the positions of check-ins. Its paths are SVG path data.
type WherePlot struct {
	Areas                      string
	Inside, Outside, Uncertain string
	// Farthest labels the farthest check-in outside the area. It is nil if no check-in is outside.
	Farthest *PlotLabel

	Scale      ui.Metres // the distance that the scale bar shows
	ScaleWidth int

	// AtSchool, Away, Unsure and AtGate count today's records by place: inside, outside, uncertain, and at a gate. They
	// include the records that the plot does not draw.
	AtSchool, Away, Unsure, AtGate int
}

// PlotLabel is a distance beside a position.
type PlotLabel struct {
	X, Y     int
	Anchor   string // start or end
	Distance ui.Metres
}

// The plot has the size of the template's viewBox. The areas fill areaShare of its width or height, and no mark is
// closer to its edge than plotMargin.
const (
	plotWidth, plotHeight = 260, 240
	plotMargin            = 16
	areaShare             = 0.7
)

// NewWherePlot draws at least one area and some positions. A position beyond the plot is drawn at the edge, in its
// direction from the centre.
func NewWherePlot(areas []Area, spots []Spot) *WherePlot {
	v := viewOf(areas)
	p := &WherePlot{Areas: v.outline(areas)}
	p.Scale = scaleFor(plotWidth / 3 / v.perMetre) // The scale bar takes at most a third of the width.
	p.ScaleWidth = int(math.Round(float64(p.Scale) * v.perMetre))

	var inside, outside, uncertain strings.Builder
	for _, s := range spots {
		x, y := v.clamped(s.PlotPoint)
		switch s.Place {
		case "inside":
			fmt.Fprintf(&inside, "M%d %dh0", x, y) // a dot
		case "outside":
			fmt.Fprintf(&outside, "M%d %dl6 11h-12z", x, y-6) // a triangle
			if p.Farthest == nil || s.Distance > p.Farthest.Distance {
				p.Farthest = labelAt(x, y, s.Distance)
			}
		default:
			fmt.Fprintf(&uncertain, "M%d %dh8m-4-4v8", x-4, y) // a cross
		}
	}
	p.Inside, p.Outside = inside.String(), outside.String()
	p.Uncertain = uncertain.String()
	return p
}

// labelAt returns a label on the side of a mark that faces the centre, above the scale bar.
func labelAt(x, y int, distance ui.Metres) *PlotLabel {
	const gap, aboveScale = 10, plotHeight - 2*plotMargin - 2
	if x < plotWidth/2 {
		return &PlotLabel{X: x + gap, Y: min(y+4, aboveScale), Anchor: "start", Distance: distance}
	}
	return &PlotLabel{X: x - gap, Y: y + 4, Anchor: "end", Distance: distance}
}

// scaleFor returns the longest distance of 1, 2 or 5 times a power of ten that is at most limit.
func scaleFor(limit float64) ui.Metres {
	power := math.Pow(10, math.Floor(math.Log10(limit)))
	for _, factor := range []float64{5, 2} {
		if factor*power <= limit {
			return ui.Metres(factor * power)
		}
	}
	return ui.Metres(power)
}

// plotView converts metres to the units of the plot.
type plotView struct {
	centre   PlotPoint
	perMetre float64
}

// viewOf returns the view that has all areas in its middle.
func viewOf(areas []Area) plotView {
	west, south := math.Inf(1), math.Inf(1)
	east, north := math.Inf(-1), math.Inf(-1)
	for _, a := range areas {
		for _, p := range a.Points {
			west, east = min(west, p.East-a.Radius), max(east, p.East+a.Radius)
			south, north = min(south, p.North-a.Radius), max(north, p.North+a.Radius)
		}
	}

	const minSpan = 10 // metres; the corners of a polygon may lie on one line
	perMetre := areaShare * min(plotWidth/max(east-west, minSpan), plotHeight/max(north-south, minSpan))
	return plotView{centre: PlotPoint{(west + east) / 2, (south + north) / 2}, perMetre: perMetre}
}

// fromCentre returns a position in units to the right of and below the centre of the plot.
func (v plotView) fromCentre(o PlotPoint) (x, y float64) {
	return (o.East - v.centre.East) * v.perMetre, (v.centre.North - o.North) * v.perMetre
}

// clamped returns the coordinates of a position, which is moved towards the centre until it is within the margin.
func (v plotView) clamped(o PlotPoint) (x, y int) {
	right, down := v.fromCentre(o)
	excess := max(1, math.Abs(right)/(plotWidth/2-plotMargin), math.Abs(down)/(plotHeight/2-plotMargin))
	return int(math.Round(plotWidth/2 + right/excess)), int(math.Round(plotHeight/2 + down/excess))
}

// outline returns the edges of the areas.
func (v plotView) outline(areas []Area) string {
	var path strings.Builder
	for _, a := range areas {
		path.WriteString("M")
		for _, p := range a.Points {
			x, y := v.fromCentre(p)
			fmt.Fprintf(&path, " %.1f %.1f", plotWidth/2+x-a.Radius*v.perMetre, plotHeight/2+y)
		}
		if r := a.Radius * v.perMetre; r > 0 { // A circle is two arcs, from its western point.
			fmt.Fprintf(&path, "a%.1[1]f %.1[1]f 0 0 0 %.1[2]f 0a%.1[1]f %.1[1]f 0 0 0 -%.1[2]f 0", r, 2*r)
		}
		path.WriteString("z")
	}
	return path.String()
}
