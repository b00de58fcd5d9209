// Package area determines whether a location lies within one of the school's places.
//
// Floating-point results may differ between machines, so only the node that receives a check-in calls [Locate], and
// the command carries the result. Each place is projected onto a plane at its first point. Places are small, so the
// projection error is significant only for locations that are clearly outside.
package area

import (
	"math"

	"github.com/hadir-school/hadir/attendance"
)

// Locate returns Inside if a location with its accuracy is within one place, Outside if it touches none, and else
// Uncertain. It returns 0 for an unknown location, and without places.
func Locate(l attendance.Location, places []attendance.Place) attendance.Placement {
	if !l.Known || len(places) == 0 {
		return 0
	}
	nearest := flatDistance(l.Point(), places)
	// The true position lies in a circle with the radius accuracy, in metres. nearest is negative inside a place.
	switch accuracy := float64(l.AccuracyCM) / 100; {
	case nearest <= -accuracy:
		return attendance.Inside
	case nearest >= accuracy:
		return attendance.Outside
	}
	return attendance.Uncertain
}

// flatDistance returns the metres from the edge of the nearest place, on its plane; negative inside.
func flatDistance(point attendance.Point, places []attendance.Place) float64 {
	nearest := math.Inf(1)
	for _, p := range places {
		nearest = min(nearest, distance(p, Project(point, p.Points[0])))
	}
	return nearest
}

// Distance returns the metres from the edge of the nearest place. It is negative inside a place, and infinite without
// places. A distant point is measured along the surface of the earth, because a plane is wrong by thousands of
// kilometres on another continent.
func Distance(point attendance.Point, places []attendance.Place) float64 {
	const maxFlat = 100_000 // metres
	if flat := flatDistance(point, places); flat < maxFlat {
		return flat
	}

	nearest := math.Inf(1)
	for _, p := range places {
		nearest = min(nearest, greatCircle(point, p.Points[0]))
	}
	return nearest
}

// greatCircle returns the metres between two points on a sphere.
func greatCircle(a, b attendance.Point) float64 {
	east, _ := a.From(b)
	sinA, cosA := math.Sincos(float64(a.LatE7) * radiansE7)
	sinB, cosB := math.Sincos(float64(b.LatE7) * radiansE7)
	cosine := sinA*sinB + cosA*cosB*math.Cos(float64(east)*radiansE7)
	return earthRadius * math.Acos(min(max(cosine, -1), 1))
}

// Offset is a position in metres from the first point of a place.
type Offset struct{ East, North float64 }

// Corners returns the corners of a polygon.
func Corners(p attendance.Place) []Offset {
	corners := make([]Offset, len(p.Points))
	for i, point := range p.Points {
		corners[i] = Project(point, p.Points[0])
	}
	return corners
}

const (
	earthRadius = 6_371_000           // metres
	radiansE7   = math.Pi / 180 / 1e7 // radians in 10⁻⁷ degrees, the unit of stored coordinates
)

// Project returns the position of a point on the plane that touches the earth at origin.
func Project(p, origin attendance.Point) Offset {
	east, north := p.From(origin)
	return Offset{
		East:  float64(east) * radiansE7 * earthRadius * math.Cos(float64(origin.LatE7)*radiansE7),
		North: float64(north) * radiansE7 * earthRadius,
	}
}

// distance returns the metres from the edge of a place; negative inside.
func distance(p attendance.Place, at Offset) float64 {
	if p.IsCircle() {
		return math.Hypot(at.East, at.North) - float64(p.RadiusM)
	}
	corners := Corners(p)
	nearest, sign := math.Inf(1), 1.0
	for i, a := range corners {
		edge, to := corners[(i+1)%len(corners)].from(a), at.from(a)
		nearest = min(nearest, to.distanceFrom(edge))
		// From inside, a ray to the east crosses an odd number of edges.
		if (to.North < 0) != (to.North < edge.North) && to.East < edge.East*to.North/edge.North {
			sign = -sign
		}
	}
	return sign * nearest
}

func (o Offset) from(origin Offset) Offset {
	return Offset{o.East - origin.East, o.North - origin.North}
}

func (o Offset) dot(p Offset) float64 { return o.East*p.East + o.North*p.North }

// distanceFrom returns the distance from the line that begins at zero and ends at end.
func (o Offset) distanceFrom(end Offset) float64 {
	along := 0.0
	if end != (Offset{}) {
		along = min(max(o.dot(end)/end.dot(end), 0), 1)
	}
	return math.Hypot(o.East-along*end.East, o.North-along*end.North)
}
