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

// Lesson is the form of a lesson. It uses the same rows as a roll call.
type Lesson struct {
	Inputs
	ID        uint64 // 0 for a new lesson
	Action    string // the URL of the form
	GroupName string
	Day       time.Time
	Date      string

	Periods        []Period
	Subjects       []string
	LastTopic      string
	Teachers       []Choice
	ChoosesTeacher bool // the user may enter the lesson of another teacher

	RollForm
	LeftOut int      // the rows that are not part
	Inside  []uint64 // the pupils who are marked present if "whole class" brings them back
	IsEarly bool     // the lesson was refused because it has not begun

	Existing    uint64 // the teacher's lesson with the group at that time; 0 for none
	HasMet      bool   // the form has met a stored lesson that it had not shown, and the next save changes that one
	StoredTopic string // of that lesson
}

// IsUnusual reports whether one of the fields has a value that a usual lesson lacks.
func (l Lesson) IsUnusual() bool {
	v := l.Values
	return v.Get("state") != "held" || v.Get("for_id")+v.Get("lesson_from")+v.Get("lesson_until") != ""
}

// Period is the time between two bells.
type Period struct {
	Number      uint8
	HasTimes    bool
	From, Until time.Time
}

// Outside is a lesson that lies outside the sessions of its group.
type Outside struct {
	Lesson   Extent
	Sessions []Hours // empty on a day off
}

// Bells is the page of the bell times.
type Bells struct {
	Inputs
	IsOn   bool      // lessons are on
	Breaks int       // how many the form has
	Days   []BellDay // Monday to Sunday, and then the days with special hours

	Teachers, NonTeaching []StaffBox // the active users with the role teacher
	Picked                []uint64   // the people who were selected in a refused form
}

// StaffBox is the checkbox of a member of staff.
type StaffBox struct {
	Person
	IsPicked bool
}

// BellDay sums up the periods of a day.
type BellDay struct {
	IsSpecial   bool
	Count       int
	From, Until time.Time
}
