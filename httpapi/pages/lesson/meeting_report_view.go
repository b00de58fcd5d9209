package lesson

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Meetings is the page of a club or a dormitory: its meetings in a semester, and how often each member has come.
type Meetings struct {
	ui.Inputs
	Club
	Period         string
	Previous, Next string // URLs of the adjacent semesters; "" if the user may not read them
	Sheet          string // URL of the table for printing and downloads
	IsPartial      bool   // the user may not read all meetings

	IsOnlyClub bool      // the group has no page of the school day; see [OnlyMeets]
	Own        bool      // the user heads the group
	Others     []ui.Link // the other groups of that head
	MayExcuse  bool      // the user may enter leave for all members

	Lines   []MeetingLine // the latest first
	Members []ClubMember  // by class; includes former members who were part of a meeting
	Size    int           // the number of present members; 0 in another semester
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

// ClubMember is a pupil of a club, with the numbers of the meetings of which she was part.
type ClubMember struct {
	Name, Class            string
	Href                   string // URL of her day; "" if the user may not see it
	There, OnLeave, Listed int
}
