package ui

import "time"

// Teaching lists a teacher's lessons on one day, and suggests the lessons that she has probably yet to enter.
type Teaching struct {
	Day  time.Time
	Rows []TeachingRow // by start
}

// TeachingRow is a lesson or a suggestion.
type TeachingRow struct {
	Href           string // of the form; "" if the user may not change the lesson
	Subject, Group string
	Substitute     string // who has held it for the user; "" for none
	Periods        string // such as 3–4; "" for an activity
	From           time.Time

	State                  string // "" for a suggestion
	Pupils, There, Skipped int
}

// TeachingPage shows the lessons of one day, with links to other classes and days.
type TeachingPage struct {
	Inputs
	Teaching
	Groups    []Link
	Electives []Link    // of other teachers, for a substitute
	Days      []DayLink // today first
}

// DayLink links to the same page for another day.
type DayLink struct {
	Day  time.Time
	Href string
}
