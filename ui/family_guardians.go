package ui

import (
	"fmt"
	"slices"
)

// Guardian is a person whom the school contacts about a pupil.
type Guardian struct {
	ID uint64
	// Relation is the relation to the pupil as the API names it, such as "mother".
	Relation string
	Name     string
	// Phone is the number as people read it, or "".
	Phone string
	// Digits contains the digits of the number in its international form, which begins with the country code.
	Digits   string
	IsMobile bool
	Text     string // the prepared message for a WhatsApp chat; "" for none
}

// Chat returns the address that opens WhatsApp with the text; "" for a landline.
func (g Guardian) Chat() string {
	if !g.IsMobile {
		return ""
	}
	return chatURL(g.Digits, g.Text)
}

// ContactButton is the button for contacting the guardians of a missing pupil.
type ContactButton struct {
	User uint64
	// Name is the pupil's name.
	Name string
	// Guardians lists the guardians who have a phone number.
	Guardians []Guardian
	// Unread reports whether Guardians was not loaded, because the page lists too many pupils. The button then leads to
	// the guardians' page.
	Unread bool
	MayAdd bool // the user may enter a number
}

// GuardiansPage shows the guardians of a pupil, with their forms.
type GuardiansPage struct {
	Inputs
	User      uint64
	Name      string
	Classes   []Link
	Guardians []Guardian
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
	Guardian
	Form Form // has errors only if this form was sent
	User uint64
	Open bool

	Siblings Siblings
}

// FormOf returns the form about a guardian, with the values that were sent if it was refused.
func (p GuardiansPage) FormOf(g Guardian) GuardianForm {
	f := GuardianForm{Guardian: g, Form: Form{Key: p.Form.Key}, User: p.User, Siblings: p.Siblings[g.ID]}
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
	f := p.FormOf(Guardian{})
	f.Open = f.Open || len(p.Guardians) == 0
	return f
}

// ClassGuardians lists the pupils of a class with their guardians.
type ClassGuardians struct {
	Inputs
	ID   uint64
	Name string
	// Pupils has a row for each pupil. Here, a row also lists the guardians without a phone number.
	Pupils []ContactButton
	// Reached is the number of pupils who have a guardian with a phone number.
	Reached int
}
