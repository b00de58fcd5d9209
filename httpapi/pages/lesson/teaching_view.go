package lesson

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Teaching lists a teacher's lessons on one day, and suggests the lessons that she has probably yet to enter.
type Teaching struct {
	Day time.Time
	// Rows is sorted by start time.
	Rows []TeachingRow
}

// TeachingRow is a lesson or a suggestion.
type TeachingRow struct {
	// Href is the URL of the lesson's form. It is "" if the user may not change the lesson.
	Href           string
	Subject, Group string
	// Substitute names the teacher who has held the lesson for the user, or is "".
	Substitute string
	Periods    string // such as 3–4; "" for an activity
	From       time.Time

	// State is the state of a stored lesson, such as "held". It is "" for a suggestion.
	State string
	// Pupils counts the pupils of the lesson, There those who were present or late, and Skipped those who skipped it.
	Pupils, There, Skipped int
}

// TeachingPage shows the lessons of one day, with links to other classes and days.
type TeachingPage struct {
	ui.Inputs
	Teaching
	Groups []ui.Link
	// Electives links to other teachers' elective groups, so that a substitute can enter their lessons.
	Electives []ui.Link
	Days      []DayLink // today first
}

// DayLink links to the same page for another day.
type DayLink struct {
	Day  time.Time
	Href string
}
