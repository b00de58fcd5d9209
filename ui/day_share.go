package ui

// Share is the attendance rate: how many pupils have come, out of those who have school. It includes late pupils. It
// excludes pupils whose attendance is not taken, and pupils for whom check-in has not opened yet. For example, pupils
// who start at 13:00 count from 11:30 on.
type Share struct {
	// Came is the number of pupils who have come, and Due the number who are expected.
	Came, Due int
	// OnDuty counts the pupils who are on school duty elsewhere.
	OnDuty int
	// Percent is the rate as the reports compute it, where school duty counts as attended.
	Percent int
}
