package ui

// Share is how many pupils have come to school, of those who have school. It includes the late. Pupils with the
// letter ? are left out. So are those whose session has not opened: those of 13:00 count from 11:30 on.
type Share struct {
	Came, Due int
	OnDuty    int // on school duty elsewhere
	Percent   int // as in the reports, where school duty counts as attended
}
