package ui

import "time"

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

// SchoolQuestion asks whether there was school on some days on which no class has taken attendance.
type SchoolQuestion struct {
	Dates
	Key string // idempotency key of the answer

	Return string // see Inputs
}

// Asks contains the questions for an administrator about sessions that are not taken, and about pupils without a class.
type Asks struct {
	// Question is the latest open question, or nil.
	Question  *SchoolQuestion
	HasMore   bool // the administrator's list has further questions, or days with classes that are not taken
	Unchecked int  // classes that a later request will check; until then, the fields above are zero

	Classless int // number of pupils without a class
	// ClasslessNames names the first few of those pupils.
	ClasslessNames []string
}

// UntakenDays is the administrator's list of the sessions that are not taken.
type UntakenDays struct {
	Inputs
	List
	Progress  *Progress // nil once all classes are checked; until then, the page has no days
	Questions []SchoolQuestion
	Days      [][]Untaken // the latest first
}
