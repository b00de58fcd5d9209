package ui

import "strconv"

// ExpandField names the part of a page that is shown in full. It is the name of a submit button that saves nothing, or
// a query parameter.
const ExpandField = "expand"

// maxOptions bounds the options of all selects of one form.
const maxOptions = 2_500

// Selects are the selects of a form that all offer the same options, such as a teacher for each class.
//
// If they would exceed maxOptions, they are short: each contains only its chosen option, and the page lists all options
// once. JavaScript completes a select before it opens. Without JavaScript, a button requests the form with that select
// complete.
type Selects struct {
	Options  []Choice
	count    int
	expanded string // name of the select that is complete in any case
}

// Selects returns the description of count selects that each offer the given options.
func (in Inputs) Selects(count int, options []Choice) Selects {
	return Selects{Options: options, count: count, expanded: in.Values.Get(ExpandField)}
}

// AreShort reports whether the selects omit options.
func (s Selects) AreShort() bool { return s.count*len(s.Options) > maxOptions }

// Select is one of [Selects].
type Select struct {
	Name    string
	Options []Choice
	Except  uint64 // the option that the select never offers; 0 for none
	IsShort bool
	// IsExpanded reports whether the user has pressed the button that requests all options of this select.
	IsExpanded bool
}

// Select returns the select with a name. chosen is the submitted or initial value, and except is the id of an option to
// leave out. A short select gets only its chosen option.
func (s Selects) Select(name, chosen string, except uint64) Select {
	x := Select{Name: name, Except: except, IsExpanded: name == s.expanded}
	x.IsShort = s.AreShort() && !x.IsExpanded

	id, err := strconv.ParseUint(chosen, 10, 64)
	hasChoice := err == nil
	for _, option := range s.Options {
		option.Picked = hasChoice && option.ID == id
		if option.ID != except && (option.Picked || !x.IsShort) {
			x.Options = append(x.Options, option)
		}
	}
	return x
}
