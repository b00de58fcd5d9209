package rollcall

import "github.com/hadir-school/hadir/ui"

// SchoolQuestion asks whether there was school on some days on which no class has taken attendance.
type SchoolQuestion struct {
	ui.Dates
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
	ui.Inputs
	ui.List
	Progress  *ui.Progress // nil once all classes are checked; until then, the page has no days
	Questions []SchoolQuestion
	Days      [][]ui.Untaken // the latest first
}
