package lesson

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// LessonLine names a lesson in a list.
type LessonLine struct {
	Subject, With string // With is the teacher or the class
	Periods       string // such as 3–4; "" for an activity
	Day, From     time.Time
}

// PupilLesson is a lesson with one pupil's attendance code in it, such as present or sick.
type PupilLesson struct {
	LessonLine
	Code ui.Code
	// Unsure reports whether it is uncertain that the pupil was at school.
	Unsure bool
}

// Truant is a pupil with skipped lessons.
type Truant struct {
	ui.Link
	Skipped int
	Last    LessonLine
}
