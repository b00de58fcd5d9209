package lesson

import "github.com/hadir-school/hadir/ui"

// Meeting is the form in which the teacher of a club or a dormitory marks who has come. A meeting is stored as a lesson
// without periods, so it uses those parts of Lesson that are not about periods, teachers or reasons.
type Meeting struct {
	Lesson
	GroupID uint64
	Today   string // the latest date that the form accepts
	Members []MeetingMember
	Others  []MeetingLine // the group's other meetings on that day
}

// MeetingMember is a pupil's row in the form of a meeting.
type MeetingMember struct {
	ID       uint64
	Name     string
	Class    string  // "" for none
	Away     ui.Code // the pupil's leave or absence on that day; "" for none
	IsTicked bool
	// Was is the stored answer, and Why the answer that applies while the box is unchecked.
	Was, Why string
}

// Hidden returns the fields that the form sends back unchanged.
func (m Meeting) Hidden() (all []HiddenField) {
	for _, name := range []string{"seq", "version", "subject", "topic", "for_id", "device", "taken_at"} {
		all = append(all, HiddenField{Name: name, Value: m.Values.Get(name)})
	}
	return all
}

// HiddenField is a parameter that a form sends as it is.
type HiddenField struct{ Name, Value string }
