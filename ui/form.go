package ui

import "slices"

// Form is the part that all forms have in common.
type Form struct {
	Key string // idempotency key: the form takes effect once, however often it is sent
	// Act names which of the page's forms was sent, such as "edit" or "password". It is "" if no form was sent.
	Act     string
	Done    string   // code of the action that just succeeded; "" for none
	Details string   // people, groups and days that the action has saved; "" for none
	Problem string   // error code of the last attempt; "" for none
	Holder  string   // name of the person who has an identifier that was refused; "" if the viewer may not know
	Wrong   []string // names of the invalid fields

	// Undo takes back the action that has just succeeded. It may be zero.
	Undo Undo

	// PhotoPath is the path of the page that adds the photo of a letter, such as a doctor's, to the leave that was just
	// saved. It may be "".
	PhotoPath string
	// HasPhoto reports whether that leave was saved with its photo.
	HasPhoto bool
	// Overlap is the question that a leave sheet asks before it saves. It may be nil.
	Overlap *Overlap
	// Overruling is the question that the form for the end of a leave asks before it saves. It may be nil.
	Overruling *Overruling

	// NextStep is the next step of the setup checklist, which is suggested after an action has succeeded. It may be
	// nil.
	NextStep *Step
}

// IfWrong returns the name of the field if it is invalid, and "" otherwise.
func (f Form) IfWrong(field string) string {
	if slices.Contains(f.Wrong, field) {
		return field
	}
	return ""
}

// IfEditWrong returns the name of a field if it is invalid in the form that creates or edits what the page is about. It
// omits the errors of other forms on the page.
func (f Form) IfEditWrong(field string) string {
	if f.Act != "" && f.Act != "edit" {
		return ""
	}
	return f.IfWrong(field)
}

// Choice is a checkbox, or an option of a select.
type Choice struct {
	ID     uint64
	Name   string
	Picked bool
}

// Step is one item of a checklist. An administrator can put an optional step aside, which skips it.
type Step struct {
	// Key selects the step's translated texts.
	Key    string
	Name   string // identifies the step when it is put aside
	Number int    // counted from 1
	Href   string
	Done   bool
	// Optional reports whether the step may be put aside.
	Optional bool
	// CanWait reports whether the step has begun, and the other steps need not wait for its end.
	CanWait bool
	// Aside reports whether an administrator has put the step aside.
	Aside bool
	// Figures contains the values for the text sofar.KEY, which reports the step's progress. Without values, the text
	// is omitted.
	Figures []any
}

// Open reports whether the step is still to be done.
func (s Step) Open() bool { return !s.Done && !s.Aside }

// Undo is the button that takes back an act: what one press did. The zero value shows nothing. The button is a form of
// its own, so it cannot stand inside another form.
type Undo struct {
	Seq      uint64 // any event of the act
	AllSaves bool   // the act is a whole roll call, and not only the save of that event
	// Label is the key of the text of a button that stands alone, such as "Undo this import". With "", the button is
	// the quiet "Undo" of a row.
	Label string
	// Return is the URL of the page that follows the undo. With "", it is the page that has the button.
	Return string
}
