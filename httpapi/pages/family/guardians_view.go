package family

import (
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/ui"
)

// GuardiansPage shows the guardians of a pupil, with their forms.
type GuardiansPage struct {
	ui.Inputs
	User      uint64
	Name      string
	Classes   []ui.Link
	Guardians []ui.Guardian
	// Siblings maps the id of a guardian to the other pupils with the same guardian's number.
	Siblings  map[uint64]Siblings
	MayChange bool
	MayAdd    bool
}

// Siblings lists the other pupils who have a guardian with the same phone number.
type Siblings struct {
	Rows []Sibling
	// More is the number of such pupils that Rows omits.
	More int
}

// Sibling is a row of Siblings.
type Sibling struct {
	// ID is the id of the sibling's guardian.
	ID                    uint64
	Name, Class, Relation string
	// Teachers names the teachers who may change the number for the sibling.
	Teachers            []string
	MayChange, IsPicked bool
}

// GuardianForm is the form about one guardian; ID is 0 for a new one.
type GuardianForm struct {
	ui.Guardian
	Form ui.Form // has errors only if this form was sent
	User uint64
	Open bool

	Siblings Siblings
}

// FormOf returns the form about a guardian, with the values that were sent if it was refused.
func (p GuardiansPage) FormOf(g ui.Guardian) GuardianForm {
	f := GuardianForm{Guardian: g, Form: ui.Form{Key: p.Form.Key}, User: p.User, Siblings: p.Siblings[g.ID]}
	if p.Values.Get("id") == fmt.Sprint(g.ID) {
		f.Form, f.Open = p.Form, true
		f.Relation, f.Name, f.Phone = p.Values.Get("relation"), p.Values.Get("name"), p.Values.Get("phone")
		f.Siblings.Rows = slices.Clone(f.Siblings.Rows)
		for i, row := range f.Siblings.Rows {
			f.Siblings.Rows[i].IsPicked = p.Values.Has(fmt.Sprint("pick.", row.ID))
		}
	}
	return f
}

// NewForm returns the form for a new guardian. It is open if the pupil has none.
func (p GuardiansPage) NewForm() GuardianForm {
	f := p.FormOf(ui.Guardian{})
	f.Open = f.Open || len(p.Guardians) == 0
	return f
}

// ClassGuardians lists the pupils of a class with their guardians.
type ClassGuardians struct {
	ui.Inputs
	ID   uint64
	Name string
	// Pupils has a row for each pupil. Here, a row also lists the guardians without a phone number.
	Pupils []ui.ContactButton
	// Reached is the number of pupils who have a guardian with a phone number.
	Reached int
}
