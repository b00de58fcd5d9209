package frontdesk

import (
	"github.com/hadir-school/hadir/httpapi/pages/lesson"
	"github.com/hadir-school/hadir/ui"
)

// DeskReport contains the front desk's complete lists, for printing.
type DeskReport struct {
	DeskBoard
	Prints bool // the page opens the print dialog
}

// LessonGap is a class for which no teacher has entered a lesson in the current period, for all or some of its pupils.
type LessonGap struct {
	// LessonLine names the class in With. Its subject is the one that is usually taught then, or "".
	lesson.LessonLine
	// Href is the URL of the lesson's form. It is "" if the user may not enter the lesson.
	Href    string
	Waiting int // the pupils without a lesson; 0 for the whole class
	// Teacher is the teacher who usually teaches then, with her attendance. It may be zero.
	Teacher ui.Member
}
