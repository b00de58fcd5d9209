package ui

// Share is the attendance rate: how many pupils have come, out of those who have school. It includes late pupils. It
// excludes pupils whose attendance is not taken, and pupils whose session has not opened. For example, pupils who start
// at 13:00 count from 11:30 on.
type Share struct {
	Came, Due int
	OnDuty    int // on school duty elsewhere
	Percent   int // as in the reports, where school duty counts as attended
}
