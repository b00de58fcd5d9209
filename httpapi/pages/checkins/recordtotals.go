package checkins

import (
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin/area"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// This file builds the panel beside the table of check-ins: today's totals, and a plot of where the check-ins were made
// relative to the school's area.

// maxPositions bounds the positions in the plot.
const maxPositions = 500

// readRecordTotals reads the part beside the table of check-ins.
func (s *Pages) readRecordTotals(r *page.Request, d *Records) error {
	return r.ReadLive(&d.Live, func(tx *access.Scope, _ attendance.Day) (err error) {
		d.Totals, err = s.recordTotals(r, tx, tx.ToView(attendance.Day(0).Onwards()))
		return err
	})
}

// recordTotals returns today's totals of the people whom the caller may see in view. tx has the caller's basic
// permissions, which determine whose coordinates are plotted. The filters of the table do not apply to them.
func (s *Pages) recordTotals(r *page.Request, tx, view *access.Scope) (out RecordTotals, err error) {
	totals, err := s.Feed.Totals(view)
	if err != nil {
		return out, err
	}
	for _, n := range totals.ByNode {
		out.Recorded += n
	}
	out.Nodes = s.nodeCounts(totals.ByNode)

	places := tx.Places()
	if r.Kind() == access.Admin {
		out.LacksArea = len(places) == 0
		if out.Duplicates, err = s.Feed.CountDuplicates(view); err != nil {
			return out, err
		}
	}
	if len(places) == 0 || !mayReadCoordinates(tx, view) {
		return out, nil
	}

	positions, err := s.Feed.Positions(tx, maxPositions)
	if err != nil {
		return out, err
	}
	out.Where = plotOf(places, positions)
	out.Where.AtSchool, out.Where.Away = totals.Places[attendance.Inside], totals.Places[attendance.Outside]
	out.Where.Unsure, out.Where.AtGate = totals.Places[attendance.Uncertain], totals.AtGate
	return out, nil
}

// nodeCounts returns the number of check-ins for each node of the cluster, and for each removed node that has received
// any. It returns nil in a school with one server.
func (s *Pages) nodeCounts(byNode map[string]int) (counts []NodeCount) {
	if page.HasOneServer(s.Node.Status()) {
		return nil
	}
	names := slices.AppendSeq(s.NodeNames(), maps.Keys(byNode))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		counts = append(counts, NodeCount{Name: name, Count: byNode[name]})
	}
	return counts
}

// plotOf draws the school's areas and the positions of check-ins, relative to the first point of the first area. places
// must not be empty.
func plotOf(places []attendance.Place, positions []register.Position) *WherePlot {
	origin := places[0].Points[0]
	areas := make([]Area, len(places))
	for i, place := range places {
		areas[i].Radius = float64(place.RadiusM)
		for _, point := range place.Points {
			areas[i].Points = append(areas[i].Points, PlotPoint(area.Project(point, origin)))
		}
	}

	spots := make([]Spot, len(positions))
	for i, p := range positions {
		spots[i] = Spot{PlotPoint: PlotPoint(area.Project(p.Point, origin)), Place: p.Place.String()}
		if p.Place == attendance.Outside {
			spots[i].Distance = ui.Metres(max(0, area.Distance(p.Point, places)))
		}
	}
	return NewWherePlot(areas, spots)
}
