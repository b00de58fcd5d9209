package ui

import (
	"time"

	"github.com/hadir-school/hadir/school/reports/sheet"
)

// TeachingJournal shows the journal of a teacher or a class, the sheet of a subject, or the index of journals. A
// journal lists the lessons that were entered in a period.
type TeachingJournal struct {
	Inputs
	Downloads
	Now, AsOf time.Time
	Period    string // "" if the selection was refused
	// Coverage says from which day the numbers count, if they do not cover the whole period.
	Coverage Counting
	Tabs     []TimesheetTab
	// Kept contains the parameters that the form for other dates sends unchanged.
	Kept []HiddenField

	// Previous, Next and Semester are the URLs of other periods. Up leads from the sheet of a subject to its journal.
	// Each may be "".
	Previous, Next, Semester, Up string

	// Table is the journal or the sheet. It has no columns on the index page.
	Table sheet.Table
	// ByPupil reports whether Table is the sheet of a subject, which has a row for each pupil.
	ByPupil bool
	// Held is the number of periods that were taught.
	Held    int
	Entries []JournalEntry // the latest first; a phone shows them in place of the table
	// Covered lists the lessons that substitutes have held for the teacher, the latest first.
	Covered []JournalEntry
	// Subjects links to the sheet of each subject.
	Subjects []Link

	// Teachers and Groups link to the journals on the index page.
	Teachers, Groups []JournalLink
}

// HiddenField is a parameter that a form sends as it is.
type HiddenField struct{ Name, Value string }

// JournalLink leads to a journal.
type JournalLink struct {
	Link
	// Lessons is the number of entries in the journal, and Held the number of periods that were taught.
	Lessons, Held int
}

// JournalEntry is a lesson in a journal.
type JournalEntry struct {
	LessonLine
	Href, Topic, Remarks string
	Missing              string // the pupils with their attendance codes, for an entry that the table lacks
	// Pupils counts the pupils of the lesson, There those who were present or late, and Skipped those who skipped it.
	Pupils, There, Skipped int
}

// LessonLine names a lesson in a list.
type LessonLine struct {
	Subject, With string // With is the teacher or the class
	Periods       string // such as 3–4; "" for an activity
	Day, From     time.Time
}

// PupilLesson is a lesson with one pupil's attendance code in it, such as present or sick.
type PupilLesson struct {
	LessonLine
	Code Code
	// Unsure reports whether it is uncertain that the pupil was at school.
	Unsure bool
}

// Truant is a pupil with skipped lessons.
type Truant struct {
	Link
	Skipped int
	Last    LessonLine
}

// LessonGap is a class for which no teacher has entered a lesson in the current period, for all or some of its pupils.
type LessonGap struct {
	// LessonLine names the class in With. Its subject is the one that is usually taught then, or "".
	LessonLine
	// Href is the URL of the lesson's form. It is "" if the user may not enter the lesson.
	Href    string
	Waiting int // the pupils without a lesson; 0 for the whole class
	// Teacher is the teacher who usually teaches then, with her attendance. It may be zero.
	Teacher Member
}
