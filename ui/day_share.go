package ui

// Share is how many pupils have come to school, of those who have school. It includes the late. Pupils with the
// letter ? are left out. So are those whose session has not opened: those of 13:00 count from 11:30 on.
type Share struct{ Came, Due int }

// Percent returns the share, rounded. It is 100 only if all have come, and 0 only if none has.
func (s Share) Percent() int {
	switch s.Came {
	case 0:
		return 0
	case s.Due:
		return 100
	}
	return min(max((200*s.Came+s.Due)/(2*s.Due), 1), 99)
}
