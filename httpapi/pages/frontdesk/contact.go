package frontdesk

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// This file builds the contact button in a missing pupil's row. The button lists the guardians' numbers, and opens a
// chat with a prepared question. A member is a person with their attendance in the current session.

// maxContacts is the number of missing pupils above which the contact buttons of a page omit the numbers and the text.
// The limit matters before school starts, when every pupil is missing.
const maxContacts = 200

// awaits reports whether a member is a missing pupil whose absence is unexplained. This excludes a pupil whose
// attendance is not taken, who may be in the classroom. It also excludes a pupil with a leave request, or with a
// check-in that is still queued on this node.
func (b Rows) awaits(m register.Member) bool {
	isMissing := m.Missing() && !m.ShowsUnknown()
	return m.Role == attendance.Student && isMissing && !schoolday.HasRequest(m) && b.queued[m.ID].At == 0
}

// IsOverdue reports whether the school awaits a member whose session has begun.
func (b Rows) IsOverdue(m register.Member) bool {
	return b.awaits(m) && b.Tx.Now() >= b.Tx.Params().Zone.At(m.Session.Day, m.Session.Start)
}

// needsContact reports whether the school awaits a member, or has sent the pupil home ill.
func (b Rows) needsContact(m register.Member) bool {
	return b.awaits(m) || (m.Role == attendance.Student && m.SentHomeAt != 0)
}

// Question returns the text with which a chat about a member opens; "" if the member needs no contact.
func (b Rows) Question(m register.Member, class string) string {
	if !b.needsContact(m) {
		return ""
	}
	c := notices.Case{
		Name: m.Name, Class: class, School: b.Tx.Params().School, Day: m.Session.Day, Mark: m.Mark,
		Zone: b.Tx.Params().Zone, Now: b.Tx.Now(),
	}
	if !b.awaits(m) {
		c.Now = m.SentHomeAt
		return b.messages.SentHomeText(c)
	}
	if m.Session.Number > 1 {
		c.Session = m.Session.Number
	}
	return b.messages.Question(c)
}

// Contact returns the button that contacts the guardians of a member, or nil if the row has none.
func (b Rows) Contact(m register.Member, class string) (*ui.ContactButton, error) {
	if !b.needsContact(m) {
		return nil, nil
	}
	return b.anyContact(m, b.Question(m, class))
}

// anyContact is like Contact, but also for a pupil who is not missing. The chat opens with text. It returns nil if the
// caller may not see the pupil's guardians.
func (b Rows) anyContact(m register.Member, text string) (*ui.ContactButton, error) {
	if sees, err := b.Tx.SeesGuardians(m.ID); err != nil || !sees {
		return nil, err
	}
	if b.tooMany {
		return &ui.ContactButton{User: m.ID, Name: b.Tx.NameInClass(m.ID, m.Name), Unread: true}, nil
	}
	return ReadContact(b.Tx, m.ID, b.Tx.NameInClass(m.ID, m.Name), text)
}

// ReadContact returns the button that opens a chat with a text. The caller must see the guardians of the pupil.
func ReadContact(tx *access.Scope, pupil uint64, name, text string) (*ui.ContactButton, error) {
	all, err := GuardiansView(tx, pupil)
	if err != nil {
		return nil, err
	}
	c := &ui.ContactButton{User: pupil, Name: name}
	for _, g := range all {
		// Parents may share a phone.
		isListed := slices.ContainsFunc(c.Guardians, func(other ui.Guardian) bool { return other.Digits == g.Digits })
		if g.Digits != "" && !isListed {
			g.Text = text
			c.Guardians = append(c.Guardians, g)
		}
	}
	c.MayAdd, err = tx.ChangesGuardians(pupil)
	return c, err
}

// Rolls returns the member list of each group, with the most urgent members first, and with their contact buttons.
func (b Rows) Rolls(all ...register.Roll) (lists []Roll, err error) {
	awaited := 0
	for _, roll := range all {
		for _, m := range roll.Members {
			awaited += schoolday.OneIf(b.awaits(m))
		}
	}
	b.tooMany = awaited > maxContacts

	for _, roll := range all {
		list := Roll{ID: roll.Group.ID, Name: roll.Group.Name}
		for _, m := range roll.Members {
			row := schoolday.MemberOnView(b.Tx, m.Session.Day, b.Tx.NameInClass(m.ID, m.Name), m.Mark)
			if row.Code != ui.Uncounted {
				row.Code = schoolday.PartOf(m)
			}
			if row.Contact, err = b.Contact(m, roll.Group.Name); err != nil {
				return nil, err
			}
			list.Members = append(list.Members, row)
		}
		slices.SortStableFunc(list.Members, schoolday.ByUrgency)
		lists = append(lists, list)
	}
	return lists, nil
}

// GuardiansView returns the guardians of a pupil, or a problem unless the caller may see them.
func GuardiansView(tx *access.Scope, pupil uint64) (all []ui.Guardian, err error) {
	stored, err := facts.Guardians(tx, pupil)
	if err != nil {
		return nil, err
	}
	for _, f := range stored {
		g, _ := f.Content.(attendance.Guardian)
		all = append(all, ui.Guardian{
			ID: f.ID, Relation: g.Relation.String(), Name: g.Name,
			Phone: g.Phone.Display(), Digits: string(g.Phone), IsMobile: g.Phone.IsMobile(),
		})
	}
	return all, nil
}
