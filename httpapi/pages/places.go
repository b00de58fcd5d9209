package pages

import (
	"cmp"
	"fmt"
	"math"
	"net/url"
	"regexp"
	"strings"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/checkin"
	"hadir/school/checkin/area"
	"hadir/school/facts"
	"hadir/school/input"
	"hadir/school/site/admin"
	"hadir/ui"
)

const placesPath = "/admin/places"

func (s *Site) placesRoutes() []auth.Route {
	p := newPage(s, "admin", readPlaces)
	return []auth.Route{
		get(placesPath, access.Admins, p.show),
		post(placesPath, access.Admins, p.form(addPlace)),
		post(placesPath+"/delete", access.Admins, p.deleteFact(attendance.PlaceFact, done(placesPath, "changed"))),
	}
}

func readPlaces(r *request, d *ui.Places) error {
	if d.Values == nil {
		d.Values = url.Values{"radius_m": {"100"}}
	}
	return r.readState(func(tx *access.Scope) error {
		held, err := admin.AwaitsChoice(tx.ReadTx)
		if err != nil {
			return err
		}
		_, d.Days = retentionTexts(tx.Params(), held)
		all, err := tx.PlaceFacts()
		for _, f := range all {
			d.Places = append(d.Places, uiPlace(f))
		}
		return err
	})
}

func uiPlace(f attendance.Fact) ui.Place {
	p, _ := f.Content.(attendance.Place)
	row := ui.Place{ID: f.ID, Name: p.Name, Radius: int(p.RadiusM)}
	degrees := func(e7 int32) string { return input.DecimalText(int64(e7), checkin.DegreePlaces) }
	for _, point := range p.Points {
		row.Points = append(row.Points, degrees(point.LatE7)+", "+degrees(point.LonE7))
	}
	if p.IsCircle() {
		return row
	}
	var left, right, top, bottom int
	for _, c := range area.Corners(p) {
		x, y := int(math.Round(c.East)), int(math.Round(-c.North))
		left, right = min(left, x), max(right, x)
		top, bottom = min(top, y), max(bottom, y)
		row.Outline += fmt.Sprintf("%d,%d ", x, y)
	}
	row.Box = ui.Box{Left: left, Top: top, Width: right - left, Height: bottom - top}
	return row
}

// addPlace creates a circle from one point, and a polygon from several.
func addPlace(r *request, in *form, _ *ui.Places) (next, error) {
	points, errPoints := readPoints(in.text("corners"))
	radius, errRadius := in.number("radius_m", 32)
	if len(points) != 1 {
		radius, errRadius = 0, nil
	}
	if err := cmp.Or(errPoints, errRadius); err != nil {
		return nil, err
	}
	place := attendance.Place{Name: in.text("name"), Points: points, RadiusM: uint32(radius)}
	_, err := facts.Replace(r.Context(), r.Caller, in.key, 0, place)
	return done(placesPath, "created"), err
}

// pointLine matches a latitude and a longitude as maps copy them, with decimal points or commas.
var pointLine = regexp.MustCompile(`^(-?\d+[.,]\d+)[,;\s]+(-?\d+[.,]\d+)$`)

// readPoints reads one point from each line that has text.
func readPoints(text string) (points []attendance.Point, err error) {
	degrees := func(s string, limit int64) (int32, bool) {
		n, ok := input.FixedPoint(strings.Replace(s, ",", ".", 1), checkin.DegreePlaces, -limit, limit)
		return int32(n), ok
	}
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		match := pointLine.FindStringSubmatch(line)
		if match == nil {
			return nil, invalid.New("corners", invalid.Malformed)
		}
		lat, latOK := degrees(match[1], attendance.MaxLatE7)
		lon, lonOK := degrees(match[2], attendance.MaxLonE7)
		if !latOK || !lonOK {
			return nil, invalid.New("corners", invalid.OutOfRange)
		}
		points = append(points, attendance.Point{LatE7: lat, LonE7: lon})
	}
	return points, nil
}
