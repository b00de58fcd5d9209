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
