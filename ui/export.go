package ui

import "time"

// Export has the state of the SQL copies.
type Export struct {
	Inputs
	Leader  Link // leader, which knows more than a standby; may be empty
	Targets []Target
	Report  *Comparison // result of the last action, if it was a comparison
}

// Target is one copy, as the node that serves the page sees it.
type Target struct {
	Name, State    string
	Watermark      uint64
	LagEvents      uint64
	Lag            time.Duration
	Reason, Detail string        // why the export stopped; "" while it runs
	Since          time.Time     // start of the outage
	Outage         time.Duration // its length so far
	Parked         uint64
	Exported       uint64 // events written since the node started
}

// Decides reports whether an admin has to decide how the export continues.
func (t Target) Decides() bool { return t.Reason == "gap" || t.Reason == "ahead" }

// Comparison is the result of comparing a target with the events.
type Comparison struct {
	Target                     string
	Equal                      bool
	Watermark                  uint64
	Parked, Missing, Unchecked uint64
	Different                  int
	Days                       []Tally // days that differ, with their number of rows in the target
	Rows                       []Difference
}

// Difference is a value in the target that differs from the events.
type Difference struct{ Table, Key, Column, Want, Got string }
