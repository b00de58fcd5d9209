package ui

import "time"

// Promotion is the page that promotes classes for a new school year.
type Promotion struct {
	Inputs
	Classes    []AdminGroup
	Targets    map[uint64]string // id of the next class by class; "0" for graduates
	On, Who    string            // values in the form: the day, and the pupils who stay
	Again      bool              // also promote the pupils who already move up on another day
	SomeStayed bool              // the form has left out pupils who move up on another day
	Matches    []Match
	Recent     []Promoted
	Strays     []Stray
	MoreStrays ByClass
	Repeaters  []Stray
	IsDone     bool // no class waits for its promotion, so the form is folded

	IsUnfinished bool // the form has the rest of an interrupted promotion

	Graduates int // number of those who have left, and are still active
}

// TargetSelects returns the selects for the next class of each class.
func (p Promotion) TargetSelects() Selects {
	options := make([]Choice, len(p.Classes))
	for i, class := range p.Classes {
		options[i] = Choice{ID: class.ID, Name: class.Name}
	}
	return p.Selects(len(p.Classes), options)
}

// Promoted is a promotion that can be undone.
type Promoted struct {
	ID       uint64 // of the old class
	From, To string // names; To is "" for graduates
	On       time.Time
	Pupils   int
}

// Stray is a pupil who stays behind in a promotion, or who is part of it after leaving the class.
type Stray struct {
	ID         uint64
	Name, From string // From is the name of the old class
	On         time.Time
	HasLeft    bool
}
