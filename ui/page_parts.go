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
