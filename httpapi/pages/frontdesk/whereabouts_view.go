package frontdesk

import "time"

// Exit is the note by which a person is out of school now: an exit pass, or being sent home. The zero value means none.
type Exit struct {
	IsPass, IsIll bool
	From          time.Time
	Due           time.Time // zero unless the person must come back today
	MinutesOver   int       // the time since Due
}

// Headcount counts the members of a group by their whereabouts, regardless of their attendance codes.
type Headcount struct {
	Came     int // includes those who are out again
	AtSchool int
	// IsOver reports whether school has ended. AtSchool then also counts those who went home without a check-out.
	IsOver bool
}

// Here returns how many are at school or, once school has ended, how many have come.
func (h Headcount) Here() int {
	if h.IsOver {
		return h.Came
	}
	return h.AtSchool
}
