package person

import "github.com/hadir-school/hadir/ui"

// PersonPage shows a person with one day of attendance. It contains only what the user may see and do.
type PersonPage struct {
	PersonDay
	Person ui.Person
	// Kind and Number are the identifier that is shown with the name. Kind is, for example, "nis" for a pupil's school
	// number. Number is "" if the person has no identifier.
	Kind, Number string
	Self         bool // the person is the user who views the page
	IsFromList   bool // the page leads back to the list of people

	Guardians     []ui.Guardian
	SeesGuardians bool

	// CardURL leads to the page that prints the person's card. LinkURL leads to the page that prints the secret URL at
	// which the parents see their child's attendance. An empty URL hides its row.
	CardURL, LinkURL string
	NeedsDepartment  bool // a card can be printed only after this member of staff has joined a department
	// GeneratedLogin is the user name that was generated for the person, and printed with their password. It may be "".
	GeneratedLogin string
	HasCard        bool // the person has a printed card
	HasBadge       bool // the person has a card of any kind, or a machine PIN

	MayResetPassword, HasPassword bool

	Account   PersonAccount // zero unless MayManage
	MayManage bool
}

// AdjustFrame implements [ui.FramedPage].
func (PersonPage) AdjustFrame(f *ui.Frame) { f.MarkSnapshot(true) }

// IsPupil reports whether the person is a pupil.
func (p PersonPage) IsPupil() bool { return p.Person.Role == "student" }

// OffersCard reports whether the person was just added, and still needs a card.
func (p PersonPage) OffersCard() bool {
	isNew := p.Form.Done == "person_added" || p.Form.Done == "created_before"
	return isNew && p.IsPupil() && p.CardURL != "" && !p.HasCard
}
