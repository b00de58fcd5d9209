package facts

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/input"
)

// places defines the API for the school's geofences, the areas against which the location of a check-in is compared.
var places = Kind{
	Of:          attendance.PlaceFact,
	Collection:  "places",
	Permissions: adminsOnly,
	read:        readPlace,
}

// readPlace returns old with the fields of a request applied. A place is either a circle, given as latitude, longitude
// and radius_m, or a polygon, given as corners.
func readPlace(r reader, old attendance.Content) attendance.Content {
	p := as[attendance.Place](old)
	r.text("name", &p.Name)
	hasCentre := r.Has("latitude") || r.Has("longitude")
	switch corners, hasCorners := r.Raw("corners"); {
	case hasCorners && hasCentre, r.isNew && !hasCorners && !hasCentre:
		// The request has both shapes, or a new place has neither. Drop marks the coordinates as read, so that they are
		// not also reported as unknown fields.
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
		if len(p.Points) == 1 { // A single point would be stored as the centre of a circle.
			r.Wrong("corners", invalid.NotPolygon, attendance.MaxCorners)
		}
	}
	if n, ok := r.Int("radius_m", attendance.MinRadiusM, attendance.MaxRadiusM); ok {
		p.RadiusM = uint32(n)
	}
	return p
}

// point reads the required fields latitude and longitude.
func (r reader) point() attendance.Point {
	p, hasLat, hasLon := checkin.ReadPoint(r.Body)
	r.Require("latitude", hasLat)
	r.Require("longitude", hasLon)
	return p
}
