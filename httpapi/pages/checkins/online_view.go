package checkins

import "github.com/hadir-school/hadir/ui"

// Online is the list of people whose browsers currently receive live updates.
type Online struct {
	ui.Inputs
	People      int // the total, including those who are not in Rows
	Connections int
	Rows        []OnlinePerson
	More        bool // there are more people than these
}

// OnlinePerson is a person with at least one open stream.
type OnlinePerson struct {
	ID    uint64
	Name  string
	Nodes []string // the nodes to which the person is connected
	Times int      // number of connections
}
