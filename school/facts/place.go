package facts

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/input"
)

var places = Kind{
	Of:         attendance.PlaceFact,
	Collection: "places",
	Rights:     adminsOnly,
	read:       readPlace,
}

func readPlace(r reader, old attendance.Content) attendance.Content {
	p := as[attendance.Place](old)
	r.text("name", &p.Name)
	hasCentre := r.Has("latitude") || r.Has("longitude")
	switch corners, hasCorners := r.Raw("corners"); {
	case hasCorners && hasCentre, r.isNew && !hasCorners && !hasCentre:
		r.Wrong("", invalid.OneOf, "corners, latitude and longitude")
		r.Drop("latitude")
		r.Drop("longitude")
	case hasCentre:
		p.Points = []attendance.Point{r.point()}
	case hasCorners:
		p.Points, p.RadiusM = nil, 0
		r.Objects("corners", corners, attendance.MaxCorners, func(in *input.Body) error {
			p.Points = append(p.Points, reader{Body: in}.point())
			return in.Done()
		})
		if len(p.Points) == 1 { // it would be a centre
			r.Wrong("corners", invalid.NotPolygon, attendance.MaxCorners)
		}
	}
	if n, ok := r.Int("radius_m", attendance.MinRadiusM, attendance.MaxRadiusM); ok {
		p.RadiusM = uint32(n)
	}
	return p
}

func (r reader) point() attendance.Point {
	p, hasLat, hasLon := checkin.ReadPoint(r.Body)
	r.Require("latitude", hasLat)
	r.Require("longitude", hasLon)
	return p
}
