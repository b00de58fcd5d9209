package admin

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"net/url"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/checkin/area"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/site/home"
)

// This file contains the page that defines the school's area (its geofence), as circles and polygons. The location of a
// check-in by phone is compared with this area.

func (s *Pages) placesRoutes() []auth.Route {
	p := page.New(s.Site, "admin", readPlaces)
	remove := page.DeleteFact(p, attendance.PlaceFact, page.Done(paths.Places, "place_deleted"))
	return []auth.Route{
		page.Get(paths.Places, access.Admins, p.Show),
		page.Post(paths.Places, access.Admins, p.Form(addPlace)),
		page.Post(paths.Places+"/delete", access.Admins, p.Form(remove)),
	}
}

func readPlaces(r *page.Request, d *Places) error {
	if d.Values == nil {
		d.Values = url.Values{"radius_m": {"100"}}
	}
	return r.ReadState(func(tx *access.Scope) error {
		// Show how many days coordinates are kept, unless the school has yet to choose that.
		if !tx.IsHeld() {
			d.Days = fmt.Sprint(tx.Params().LocationDays())
		}
		way, err := home.Read(tx, r.Hosting())
		if err != nil {
			return err
		}
		d.IsPublic = way.IsDirect

		all, err := tx.PlaceFacts()
		if err != nil {
			return err
		}
		for _, f := range all {
			d.Places = append(d.Places, uiPlace(f))
		}
		return nil
	})
}

// uiPlace returns the row of a stored circle or polygon. A polygon also gets an SVG outline, in metres.
func uiPlace(f attendance.Fact) Place {
	p, _ := f.Content.(attendance.Place)
	row := Place{ID: f.ID, Name: p.Name, Radius: int(p.RadiusM)}
	for _, point := range p.Points {
		row.Points = append(row.Points, degrees(point.LatE7)+", "+degrees(point.LonE7))
	}
	if p.IsCircle() {
		return row
	}
	var left, right, top, bottom int
	for _, c := range area.Corners(p) {
		x, y := int(math.Round(c.East)), int(math.Round(-c.North)) // In SVG, y grows downwards.
		left, right = min(left, x), max(right, x)
		top, bottom = min(top, y), max(bottom, y)
		row.Outline += fmt.Sprintf("%d,%d ", x, y)
	}
	row.Box = Box{Left: left, Top: top, Width: right - left, Height: bottom - top}
	return row
}

// addPlace creates a circle from one point, and a polygon from several.
func addPlace(r *page.Request, in *page.Form, _ *Places) (page.Next, error) {
	points, err := readPoints(in.Get("corners"))
	if err != nil {
		return nil, err
	}
	place := in.Fact("name")
	if len(points) == 1 {
		place["radius_m"] = in.Get("radius_m")
		maps.Copy(place, points[0])
	} else {
		place["corners"] = points
	}
	then := page.Done(paths.Places, "place_added").Naming(page.Details{Key: in.Key})
	return then, page.CreateFact(r, in.Key, attendance.PlaceFact, place)
}

// readPoints reads one point from each line that has text.
func readPoints(text string) (points []facts.Form, err error) {
	for _, line := range linesOf(text) {
		p, ok := area.ParsePoint(line)
		if !ok {
			return nil, invalid.New("corners", invalid.Malformed)
		}
		lat, lon := json.Number(degrees(p.LatE7)), json.Number(degrees(p.LonE7))
		points = append(points, facts.Form{"latitude": lat, "longitude": lon})
	}
	return points, nil
}

// degrees formats a coordinate that is stored in units of 1e-7 degrees.
func degrees(e7 int32) string { return input.DecimalText(int64(e7), checkin.DegreePlaces) }
