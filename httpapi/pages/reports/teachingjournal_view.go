package reports

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/lesson"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/ui"
)

// TeachingJournal shows the journal of a teacher or a class, the sheet of a subject, or the index of journals. A
// journal lists the lessons that were entered in a period.
type TeachingJournal struct {
	ui.Inputs
	ui.Downloads
	Now, AsOf time.Time
	Period    string // "" if the selection was refused
	// Coverage says from which day the numbers count, if they do not cover the whole period.
	Coverage ui.Counting
	Tabs     []TimesheetTab
	// Kept contains the parameters that the form for other dates sends unchanged.
	Kept []lesson.HiddenField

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
	Subjects []ui.Link

	// Teachers and Groups link to the journals on the index page.
	Teachers, Groups []JournalLink
}

// JournalLink leads to a journal.
type JournalLink struct {
	ui.Link
	// Lessons is the number of entries in the journal, and Held the number of periods that were taught.
	Lessons, Held int
}

// JournalEntry is a lesson in a journal.
type JournalEntry struct {
	lesson.LessonLine
	Href, Topic, Remarks string
	Missing              string // the pupils with their attendance codes, for an entry that the table lacks
	// Pupils counts the pupils of the lesson, There those who were present or late, and Skipped those who skipped it.
	Pupils, There, Skipped int
}
