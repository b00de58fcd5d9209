package lesson

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Meetings is the report of a club or a dormitory: its meetings in a semester, and how often each member has come.
type Meetings struct {
	ui.Inputs
	Club
	Period         string
	Previous, Next string // URLs of the adjacent semesters; "" if the user may not read them
	Sheet          string // URL of the table for printing and downloads
	IsPartial      bool   // the user may not read all meetings

	Lines  []MeetingLine // the latest first
	Totals []MeetingTotal
}

// Club is a group that keeps its attendance in meetings.
type Club struct {
	ID   uint64
	Name string
	// NewMeeting is the URL of the form for today's meeting, or "" if the user may enter none.
	NewMeeting string
	// Last is today's latest meeting, or nil.
	Last *MeetingLine
}

// MeetingLine summarizes a meeting.
type MeetingLine struct {
	Href             string // URL of its form; "" if the user may not change it
	Day, From, Until time.Time
	There, Pupils    int
}

// MeetingTotal counts the meetings of which a pupil was part.
type MeetingTotal struct {
	Name                   string
	There, OnLeave, Listed int
}
