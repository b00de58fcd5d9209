package ui

// Duties is the page that assigns duties to teachers.
type Duties struct {
	Inputs
	Teachers     []Choice
	Coming, Past []Duty
}

// Duty is a row of Duties.
type Duty struct {
	Dates
	ID      uint64
	Name    string
	Kind    string // front_desk, principal or counsellor
	Weekday int    // 1 for Monday … 7 for Sunday; 0 for every day
}
