package ui

import "time"

// List contains the paging links of a list that shows its newest entries first.
type List struct {
	Newest string // URL of the first page; "" on it
	Older  string // URL of the next page; "" if there is none
}

// Link is a hyperlink to another page.
type Link struct{ Name, Href string }

// Tabs link the views of one page.
type Tabs struct {
	Items   []NavItem
	Current string // key of the current item
}

// Tally is a name with a count.
type Tally struct {
	Name  string
	Count int
}

// Span is a duration, rounded to one unit.
type Span struct {
	N    int64
	Unit string
}

// spanOf returns a duration in a unit that keeps its number short, such as 90 s, 5 min or 3 d.
func spanOf(d time.Duration) Span {
	switch {
	case d < time.Second:
		return Span{d.Milliseconds(), "ms"}
	case d < 2*time.Minute:
		return Span{int64(d.Round(time.Second) / time.Second), "s"}
	case d < 2*time.Hour:
		return Span{int64(d.Round(time.Minute) / time.Minute), "min"}
	case d < 48*time.Hour:
		return Span{int64(d.Round(time.Hour) / time.Hour), "h"}
	}
	return Span{int64(d / (24 * time.Hour)), "d"}
}

// Downloads contains the download URL of a list or a report. The URL is "" if there is no download.
type Downloads struct{ XLSX string }

// Untaken is a missing roll call: a session (a part of a school day, such as the morning) in which the attendance of a
// class was not taken.
type Untaken struct {
	Class   string
	Day     time.Time
	IsToday bool
	Session uint8 // counted from 1
	// Href is the URL of the session's roll call. It is "" if the user may not enter it.
	Href    string
	HasRoll bool // a roll call is stored, but it lacks a pupil
	IsMain  bool // its button is the highlighted one on the page
}

// countDays returns the number of different days among the sessions.
func countDays(sessions []Untaken) int {
	days := make(map[int64]bool)
	for _, s := range sessions {
		days[s.Day.Unix()] = true
	}
	return len(days)
}

// QR is a QR code: an SVG path on a square of Size modules.
type QR struct {
	Size int
	Path string
}

// dated is a time with the key of its label.
type dated struct {
	Key string
	At  time.Time
}
