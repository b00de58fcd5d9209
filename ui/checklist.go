package ui

// Checklist is the page with the steps of a school's setup.
type Checklist struct {
	Inputs
	Steps Steps
	Asks  Asks
	Gate  GateChoice
}

// GateChoice is the form with which a school says whether it has a gate.
type GateChoice struct {
	Page    string // path of the page that has the form
	HasGate bool
}

// Step is a line of the checklist. Its key selects the texts.
type Step struct {
	Key, Href string
	Done      bool
	Optional  bool  // it may be put aside
	Aside     bool  // it was put aside
	Figures   []any // values of the text sofar.KEY; empty for none
}

// Open reports whether the step is still to be done.
func (s Step) Open() bool { return !s.Done && !s.Aside }

// Steps are the lines of the checklist.
type Steps []Step

// Settled returns how many steps are done or put aside.
func (all Steps) Settled() (n int) {
	for _, s := range all {
		if !s.Open() {
			n++
		}
	}
	return n
}

// Next returns the key of the first open step; "" if none is open.
func (all Steps) Next() string {
	for _, s := range all {
		if s.Open() {
			return s.Key
		}
	}
	return ""
}
