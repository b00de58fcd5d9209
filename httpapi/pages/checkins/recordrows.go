package checkins

import (
	"errors"
	"slices"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin/area"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file builds the table of check-ins that staff see. Each row shows who checked in, when, where and by what means.
// A row is a record (an accepted check-in), or a duplicate that was rejected because an earlier record already counted.

// checkInRows builds the rows of the check-in table. It is valid only during the transaction of tx.
type checkInRows struct {
	tx         *access.Scope // decides whose coordinates the caller may read
	zone       page.Zone
	isAdmin    bool
	showsNodes bool
}

func (s *Pages) newCheckInRows(r *page.Request, tx *access.Scope) checkInRows {
	return checkInRows{
		tx: tx, zone: page.Zone(tx.Params().Zone), isAdmin: r.Kind() == access.Admin,
		showsNodes: !page.HasOneServer(s.Node.Status()),
	}
}

// byDay returns the rows of a page, split by day. The browser already has the rows with ids up to known, so those
// contain only their ids.
func (b checkInRows) byDay(page []register.Attempt, known uint64) (days []CheckInDay, err error) {
	var lastDay attendance.Day
	for _, a := range page {
		if day, _ := attendance.Zone(b.zone).Day(a.At); len(days) == 0 || day != lastDay {
			days, lastDay = append(days, CheckInDay{Date: b.zone.Local(a.At)}), day
		}

		day := &days[len(days)-1]
		if a.ID <= known {
			day.Rows = appendKnown(day.Rows, a.ID)
			continue
		}
		row, err := b.row(a)
		if err != nil {
			return nil, err
		}
		day.Rows = append(day.Rows, row)
	}
	return days, nil
}

// appendKnown appends the id of a row that the browser has. Consecutive ids share one row.
func appendKnown(rows []CheckInRow, id uint64) []CheckInRow {
	text := strconv.FormatUint(id, 10)
	if len(rows) == 0 || rows[len(rows)-1].Known == "" {
		return append(rows, CheckInRow{Known: text})
	}
	rows[len(rows)-1].Known += " " + text
	return rows
}

// row returns the row of a record or a duplicate.
func (b checkInRows) row(a register.Attempt) (CheckInRow, error) {
	plain, err := RowsView(b.tx, []attendance.Record{a.Record})
	if err != nil {
		return CheckInRow{}, err
	}
	row := CheckInRow{Row: plain[0], HasLinks: b.isAdmin}
	row.Node = b.node(a.Node)
	row.Evidence.Labels = slices.DeleteFunc(row.Evidence.Labels, isPlaceLabel)

	if err := b.addClass(&row, a.At); err != nil {
		return CheckInRow{}, err
	}
	if err := b.addWinner(&row, a.Winner); err != nil {
		return CheckInRow{}, err
	}
	if a.Evidence.By.Kind != attendance.DevicePrincipal {
		b.addLocation(&row, a.Record)
		return row, nil
	}
	if err := b.addDevice(&row, a.Record); err != nil {
		return CheckInRow{}, err
	}
	return row, nil
}

// isPlaceLabel reports whether a label would only repeat the row's Place or Means (card, machine or phone).
func isPlaceLabel(l ui.Label) bool {
	return slices.Contains([]ui.Label{"inside", "outside", "uncertain", "gate", "none"}, l)
}

// node returns the name of a node, or "" in a school with one server.
func (b checkInRows) node(name string) string {
	if !b.showsNodes {
		return ""
	}
	return name
}

// addClass adds the person's class at the time of a check-in, or else the role.
func (b checkInRows) addClass(row *CheckInRow, at attendance.Millis) error {
	classes, err := register.ReadClasses(b.tx, row.User)
	if err != nil {
		return err
	}
	day, _ := attendance.Zone(b.zone).Day(at)
	row.Class = classes.On(day)
	if row.Class != "" {
		return nil
	}

	u, err := b.tx.Profile(row.User)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	row.Role = ui.Person{Role: u.Role.String(), NonTeaching: u.NonTeaching}
	return nil
}

// addWinner adds to a duplicate's row the record that counted instead. winner is the id of that record, or 0 if the row
// is no duplicate. A time correction may have removed the record since.
func (b checkInRows) addWinner(row *CheckInRow, winner uint64) error {
	if winner == 0 {
		return nil
	}
	row.First = new(Row)
	first, err := b.tx.Record(winner)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	row.First.At, row.First.Node = b.zone.Local(first.At), b.node(first.Node)
	return nil
}

// addDevice describes a check-in at a kiosk (a browser that reads cards) or an attendance machine, such as a
// fingerprint reader. Only administrators see the names of devices.
func (b checkInRows) addDevice(row *CheckInRow, r attendance.Record) error {
	e, err := b.tx.Event(r.ID)
	if err != nil {
		return err
	}
	tap, _ := e.Detail.(attendance.Tap)
	row.Place, row.Means = "gate", "device"
	if tap.Badge.Kind == attendance.MachinePIN {
		row.Means = "machine"
	} else if tap.ByBadge() {
		row.Means = "card"
	}
	if r.Evidence.Place == attendance.Outside {
		row.Place = r.Evidence.Place.String()
	}
	if !b.isAdmin {
		return nil
	}

	row.Device, err = people.DeviceName(b.tx, r.Evidence.By.ID)
	return err
}

// addLocation describes a check-in by a user. The distance and the accuracy come from the coordinates, so they need the
// permission to read those.
func (b checkInRows) addLocation(row *CheckInRow, r attendance.Record) {
	row.Place = placeOf(r)
	// The check-in came from a phone if it has a location, or if the person sent it from their own account.
	if r.Location.Known || r.Evidence.By == (attendance.Principal{Kind: attendance.UserPrincipal, ID: r.UserID}) {
		row.Means = "phone"
	}
	day, _ := b.tx.Params().Zone.Day(r.At)
	if !r.Location.Known || b.tx.NeedSome(r.UserID, day.Only()) != nil {
		return
	}

	row.Accuracy = ui.Metres(r.Location.AccuracyCM) / 100
	if places := b.tx.Places(); r.Evidence.Place == attendance.Outside && len(places) > 0 {
		row.Distance = ui.Metres(max(0, area.Distance(r.Location.Point(), places)))
	}
}

// placeOf returns the place of a user's check-in, as in CheckInRow.
func placeOf(r attendance.Record) string {
	switch {
	case r.Evidence.Place != 0:
		return r.Evidence.Place.String()
	case r.Location.Known: // The school had no area.
		return "recorded"
	case r.Location.Error == attendance.LocationDenied:
		return "denied"
	}
	return "none"
}
