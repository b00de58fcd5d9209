package admin

import "github.com/hadir-school/hadir/ui"

// ImportQuestions asks whether lines of a file are about people whom the school already has.
type ImportQuestions struct {
	// Count is the number of questions, and Open the number of those without an answer.
	Count, Open int
	// HasAnswerForAll reports whether the page offers one answer for all questions.
	HasAnswerForAll bool
	// IsUnclear reports whether that answer has left questions open.
	IsUnclear bool
	Rows      []ImportQuestion
	// Rest names the questions that have no row.
	Rest ui.ByClass
}

// ImportQuestion is the question about one line.
type ImportQuestion struct {
	Input string // the name of its form field
	Place string // the line's position in the file
	Line  ImportMatch
	// People lists the stored people whom the line may be about.
	People         []ImportMatch
	IsPupil, IsNew bool // IsNew is the answer
}

// ImportMatch is a person in an [ImportQuestion].
type ImportMatch struct {
	Name, Login, Class string
	// Answer is the value that chooses a stored person.
	Answer            string
	IsChosen, HasLeft bool
}

// ImportTick is a result of an import that the user must confirm.
type ImportTick struct {
	Field string // the name of its checkbox
	// Count is the number of people concerned, and Of the number of people in the school.
	Count, Of int
	Classes   []string // the new classes that are named like the staff
	// Rows contains some of the people. Gain and Lose list all who become administrators, or get another role.
	Rows, Gain, Lose []ImportRow
}

// Others returns the number of people who are not among Rows.
func (t ImportTick) Others() int { return t.Count - len(t.Rows) }

// ImportHomeroom is a class whose homeroom teachers change.
type ImportHomeroom struct {
	Class string
	// Teachers names those whom the class has afterwards, and Replaced those whom it loses.
	Teachers, Replaced []string
}

// ImportPhones counts the guardians whose stored phone number differs from the file.
type ImportPhones struct {
	Count       int
	AreReplaced bool
}

// ImportFirstDays counts the stored pupils who have no attendance before the day of an import.
type ImportFirstDays struct {
	Count    int
	Names    []string // some of the pupils
	AreMoved bool     // that day becomes their first day
}

// Others returns the number of pupils who are not among Names.
func (f ImportFirstDays) Others() int { return f.Count - len(f.Names) }
