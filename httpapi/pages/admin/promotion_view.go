package admin

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Promotion is the page that promotes classes for a new school year. A promotion moves the pupils of a class up to the
// next class on a chosen day, such as from VII A to VIII A.
type Promotion struct {
	ui.Inputs
	Classes []AdminGroup
	// Targets maps the id of each class to the id of its next class. The value "0" means that the pupils graduate.
	Targets map[uint64]string
	// On and Who are values in the form: the day of the promotion, and the pupils who stay in their class.
	On, Who string
	// Again is the checkbox that also promotes the pupils who already move up on another day.
	Again bool
	// SomeStayed reports whether saving has skipped such pupils.
	SomeStayed bool
	// Matches lists the lines of Who that do not identify exactly one person.
	Matches []Match
	Recent  []Promoted // the promotions that can be undone
	Strays  []Stray    // pupils who have joined or left a class since its promotion was planned
	// MoreStrays names the strays that have no row in Strays.
	MoreStrays ui.ByClass
	// Repeaters lists the pupils who stay behind on purpose, to repeat the year.
	Repeaters []Stray
	IsDone    bool // no class waits for its promotion, so the form is folded

	// IsUnfinished reports whether a promotion was interrupted, so that the form is filled with the remaining classes.
	IsUnfinished bool
}

// TargetSelects returns the selects for the next class of each class.
func (p Promotion) TargetSelects() ui.Selects {
	options := make([]ui.Choice, len(p.Classes))
	for i, class := range p.Classes {
		options[i] = ui.Choice{ID: class.ID, Name: class.Name}
	}
	return p.Selects(len(p.Classes), options)
}

// Promoted is a promotion that can be undone.
type Promoted struct {
	// ID is the id of the old class.
	ID uint64
	// From and To name the old and the new class. To is "" for graduates.
	From, To string
	On       time.Time
	Pupils   int
}

// Stray is a pupil whom a promotion treats differently from the class. A promotion moves the members that a class has
// when it is planned. For example, a pupil who joins VII A after that stays behind, and a pupil who is taken out of VII
// A still enters VIII A.
type Stray struct {
	ID uint64
	// Name is the pupil's name, and From is the name of the class that is promoted.
	Name, From string
	// On is the day of the promotion.
	On time.Time
	// HasLeft reports whether the pupil has left the class and still moves up. Otherwise the pupil stays behind.
	HasLeft bool
}
