package ui

// PersonPage shows a person with one day of attendance. It contains only what the user may see and do.
type PersonPage struct {
	PersonDay
	Person       Person
	Kind, Number string // of an identifier, such as nis; Number is "" for none
	Self         bool   // the person is the user who views the page
	IsFromList   bool   // the page leads back to the list of people

	Guardians     []Guardian
	SeesGuardians bool

	CardURL, LinkURL string // of the pages that print the card and the parents' slip; "" hides the row
	NeedsDepartment  bool   // a card can be printed only after this member of staff has joined a department
	GeneratedLogin   string // the user name from a password slip; "" for none
	HasCard          bool

	MayResetPassword, HasPassword bool

	Account   PersonAccount // zero unless MayManage
	MayManage bool
}

// IsPupil reports whether the person is a pupil.
func (p PersonPage) IsPupil() bool { return p.Person.Role == "student" }

// OffersCard reports whether the person was just added, and still needs a card.
func (p PersonPage) OffersCard() bool {
	isNew := p.Form.Done == "person_added" || p.Form.Done == "created_before"
	return isNew && p.IsPupil() && p.CardURL != "" && !p.HasCard
}
