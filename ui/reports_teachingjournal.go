package ui

import (
	"time"

	"github.com/hadir-school/hadir/school/reports/sheet"
)

// TeachingJournal shows the journal of a teacher or a class, the sheet of a subject, or the index of journals.
type TeachingJournal struct {
	Inputs
	Downloads
	Now, AsOf time.Time
	Period    string // "" if the selection was refused
	Coverage  Counting
	Tabs      []TimesheetTab
	Kept      []HiddenField // by the form for other dates

	// URLs; "" for none. Up leads from the sheet of a subject to its journal.
	Previous, Next, Semester, Up string

	Table    sheet.Table // without columns in the index
	ByPupil  bool
	Held     int
	Entries  []JournalEntry // the latest first; a phone shows them in place of the table
	Covered  []JournalEntry // held for the teacher, the latest first
	Subjects []Link         // to their sheets

	Teachers, Groups []JournalLink // of the index
}

// HiddenField is a parameter that a form sends as it is.
type HiddenField struct{ Name, Value string }

// JournalLink leads to a journal.
type JournalLink struct {
	Link
	Lessons, Held int
}

// JournalEntry is a lesson in a journal.
type JournalEntry struct {
	LessonLine
	Href, Topic, Remarks   string
	Missing                string // the pupils with their attendance codes, for an entry that the table lacks
	Pupils, There, Skipped int
}

// LessonLine names a lesson in a list.
type LessonLine struct {
	Subject, With string // With is the teacher or the class
	Periods       string // such as 3–4; "" for an activity
	Day, From     time.Time
}

// PupilLesson is a lesson with the mark of one pupil.
type PupilLesson struct {
	LessonLine
	Code   Code
	Unsure bool
}

// Truant is a pupil with skipped lessons.
type Truant struct {
	Link
	Skipped int
	Last    LessonLine
}

// LessonGap is a class whose pupils lack an entry for the running period.
type LessonGap struct {
	LessonLine        // with the class; the subject is the usual one, or ""
	Href       string // of the form; "" if the user may not enter the lesson
	Waiting    int    // the pupils without a lesson; 0 for the whole class
	Teacher    Member // the usual one; zero for none
}
