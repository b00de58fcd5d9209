package attendance

import (
	"cmp"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// Place is a geofence of the school: a circle around one point, or a polygon. The location of a phone's check-in is
// compared with the places, to show staff whether it was made at school. A place is stored as a [Fact].
type Place struct {
	Name    string
	Points  []Point // the centre, or the corners in their order along the edge
	RadiusM uint32  // 0 for a polygon
}

var placeDescriptor = descriptor{name: "place", empty: Place{}, changesNoCodes: true}

// Kind implements Content.
func (Place) Kind() FactKind { return PlaceFact }

// Subject implements Content.
func (Place) Subject() uint64 { return 0 }

// Days implements Content.
func (Place) Days() DayRange { return Always() }

// NamedGroups implements Content.
func (Place) NamedGroups() []uint64 { return nil }

// Point is a latitude and a longitude, in units of 1e-7 degrees.
type Point struct{ LatE7, LonE7 int32 }

// Bounds of coordinates and places.
const (
	MaxLatE7 = 900_000_000
	MaxLonE7 = 1_800_000_000

	MaxPlaces  = 16
	MaxCorners = 32
	MinRadiusM = 10
	MaxRadiusM = 5_000
	maxSpanE7  = 1_000_000 // from the first corner: 0.1°, at most 11 km
)

// IsCircle reports whether the place is a circle.
func (p Place) IsCircle() bool { return p.RadiusM != 0 }

// Shape returns the name used in the API.
func (p Place) Shape() string {
	if p.IsCircle() {
		return "circle"
	}
	return "polygon"
}

// From returns how far p is east and north of origin, in 1e-7 degrees and the shorter way round.
func (p Point) From(origin Point) (east, north int64) {
	const turn = 2 * MaxLonE7
	// Wrap the difference into −180° … 180°. Adding a full turn keeps the operand of % positive.
	east = (int64(p.LonE7)-int64(origin.LonE7)+turn+MaxLonE7)%turn - MaxLonE7
	return east, int64(p.LatE7) - int64(origin.LatE7)
}

func (p Point) check() error {
	switch {
	case p.LatE7 < -MaxLatE7 || p.LatE7 > MaxLatE7:
		return invalid.New("latitude", invalid.OutOfRange)
	case p.LonE7 < -MaxLonE7 || p.LonE7 > MaxLonE7:
		return invalid.New("longitude", invalid.OutOfRange)
	}
	return nil
}

func (p Place) check() error {
	err := CheckName(p.Name)
	for _, point := range p.Points {
		err = cmp.Or(err, point.check())
	}
	if len(p.Points) == 1 {
		return cmp.Or(err, checkRange("radius_m", p.RadiusM, MinRadiusM, MaxRadiusM))
	}
	if p.IsCircle() {
		return invalid.New("radius_m", invalid.Conflict, "corners")
	}
	return cmp.Or(err, checkPolygon(p.Points))
}

// checkPolygon returns an error unless the corners enclose one small area.
func checkPolygon(corners []Point) error {
	n := len(corners)
	if n < 3 || n > MaxCorners {
		return invalid.New("corners", invalid.NotPolygon, MaxCorners)
	}
	for _, c := range corners {
		if east, north := c.From(corners[0]); max(east, -east, north, -north) > maxSpanE7 {
			return invalid.New("corners", invalid.FarApart)
		}
	}
	// Compare each edge a–b with each earlier edge c–d. Two edges cross if the ends of each lie on opposite sides of
	// the other. flat stays true if all corners lie on one line, and so enclose no area.
	flat := true
	for i, a := range corners {
		b := corners[(i+1)%n]
		flat = flat && side(a, b, corners[0]) == 0
		for j, c := range corners[:i] {
			d := corners[j+1]
			if side(a, b, c)*side(a, b, d) < 0 && side(c, d, a)*side(c, d, b) < 0 {
				return invalid.New("corners", invalid.Crossing)
			}
		}
	}
	if flat {
		return invalid.New("corners", invalid.NotPolygon, MaxCorners)
	}
	return nil
}

// side returns 1 if p is left of the line from a to b, −1 if it is right of it, and 0 if it is on it.
func side(a, b, p Point) int {
	bx, by := b.From(a)
	px, py := p.From(a)
	return cmp.Compare(bx*py, by*px)
}

func (p Place) canon(c codec) Content {
	c.fields(&p.Name, &p.RadiusM)
	items(c, &p.Points, MaxCorners, func(p *Point, c codec) { c.fields(&p.LatE7, &p.LonE7) })
	return p
}
