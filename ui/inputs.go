package ui

import (
	"fmt"
	"net/url"
	"time"
)

// Inputs is embedded in each page that has a form. It contains the values to show in the fields, so that a refused form
// comes back with what the user has typed.
type Inputs struct {
	Form   Form
	Values url.Values
	Stale  bool   // the node could not confirm that its data is up to date
	Return string // path of the page that has led here, to which a saved form returns; "" for none
}

// OwnInputs returns the inputs of the page that embeds them, for its handler to fill.
func (in *Inputs) OwnInputs() *Inputs { return in }

// AdjustFrame implements [FramedPage]. The remark about outdated data must end with the outage.
func (in Inputs) AdjustFrame(f *Frame) { f.MarkSnapshot(in.Stale) }

// IsPicked reports whether the form was submitted with the box pick.ID checked.
func (in Inputs) IsPicked(id any) bool { return in.Values.Has(fmt.Sprint("pick.", id)) }

// ValueOr returns the submitted value of a field, or initial if the field was not submitted.
func (in Inputs) ValueOr(name, initial string) string {
	if in.Values.Has(name) {
		return in.Values.Get(name)
	}
	return initial
}

// clockField contains the attributes of a field of the type "time". It is a text field, because on a 12-hour clock the
// browser's own field keeps its PM: 11.30 typed over 14:15 would become 23:30.
const clockField = `type="text" inputmode="decimal" autocomplete="off" placeholder="--:--" data-clock ` +
	`pattern=" *[0-2]?[0-9][:.,]?[0-5][0-9] *"`

// Input is one field. Its name selects the texts.
type Input struct {
	Name, Type, Value string
	Wrong             string // Name if the value is invalid, else ""
	// IsOptional makes the label say that the field may stay empty.
	IsOptional bool
}

// Input returns a field with an HTML input type.
func (in Inputs) Input(name, inputType string) Input {
	return Input{Name: name, Type: inputType, Value: in.Values.Get(name), Wrong: in.Form.IfWrong(name)}
}

// Dates are the days from First to Last; zero if they are not known.
type Dates struct{ First, Last time.Time }

// Leave returns the only form about leave on a page.
func (in Inputs) Leave() LeaveForm { return LeaveForm{Inputs: in, ID: "leave"} }
