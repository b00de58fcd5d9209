package checkins

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Records is the page that lists the check-ins of many people, newest day first. A record is an accepted check-in, and
// a duplicate is a repeated check-in that added no record.
type Records struct {
	ui.Inputs
	ui.List
	// Downloads offers the whole list, and not only this page.
	ui.Downloads

	Filter RecordFilter
	Person string // name of the only person; "" for all people
	Days   []CheckInDay

	Live   ui.Live
	Part   string // the address from which the rows refresh; "" unless new check-ins belong on this page
	Pace   int    // the minimum number of milliseconds between two refreshes of the rows
	Totals RecordTotals
}

// AdjustFrame implements [ui.FramedPage].
func (r Records) AdjustFrame(f *ui.Frame) { f.MarkSnapshot(!r.IsLive()) }

// IsLive reports whether new check-ins appear on the page.
func (r Records) IsLive() bool { return r.Part != "" }

// RecordFilter is the filter of the records, as entered.
type RecordFilter struct {
	Date, From, To, Name, Kind string
	Nodes                      NodeChoices
	User                       uint64 // 0 for all people
}

// NodeChoices is a filter by node.
type NodeChoices struct {
	Names  []string // empty if the page has no such filter
	Chosen string   // "" for all nodes
}

// CheckInDay lists the check-ins of one day, newest first.
type CheckInDay struct {
	Date time.Time
	Rows []CheckInRow
}

// CheckInRow is a record or a duplicate in the table of check-ins. Its ID is its event's sequence number.
type CheckInRow struct {
	Row
	// Known has the ids of consecutive rows that the browser already shows, separated by spaces. One empty row stands
	// for them all, and its other fields are zero.
	Known string

	Class string // "" for a person without a class
	// Role is shown for a person without a class. Only the fields that describe the role are set.
	Role ui.Person
	// HasLinks reports whether the row links to the person and to the activity log.
	HasLinks bool

	// Place is where the check-in was made: inside, outside, uncertain, recorded, denied, none or gate. It selects the
	// text where.PLACE.
	Place  string
	Device string // the name of the gate; "" if the viewer may not see it
	// Distance is the distance from the school's area. It is 0 unless the viewer may read the coordinates.
	Distance ui.Metres
	Accuracy ui.Metres // 0 unless the viewer may read the coordinates
	Means    string    // phone, card, machine or device; "" for a check-in by another user without a location

	First *Row // the earlier record that this one duplicates, with only At and Node; nil for a record
}

// RecordTotals contains today's counts, which appear beside the table of check-ins.
type RecordTotals struct {
	Nodes      []NodeCount // empty for a school with one server
	Recorded   int
	Duplicates int // 0 unless the viewer is an administrator

	LacksArea bool       // the school has no area, and the viewer can add one
	Where     *WherePlot // map of the check-ins; nil without an area, or if the viewer may not read coordinates
}

// NodeCount is the number of records that a node has received.
type NodeCount struct {
	Name  string
	Count int
}

// Percent returns the count of a node as a percentage of the busiest node's count.
func (t RecordTotals) Percent(node NodeCount) int {
	most := 1
	for _, n := range t.Nodes {
		most = max(most, n.Count)
	}
	return 100 * node.Count / most
}
