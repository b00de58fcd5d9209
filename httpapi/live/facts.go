package live

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/stream"
	"github.com/hadir-school/hadir/store"
)

// A fact is data that a person has entered, such as a leave note or a roll call. The stream's topic "facts" reports
// which groups a changed fact concerns, so that only the open pages about those groups refresh.

// unseenFacts are the kinds of facts that no live page shows. Guardians and the message sender change thousands of
// them, and each reported change would refresh the open pages.
var unseenFacts = []attendance.FactKind{attendance.GuardianFact, attendance.NoticeFact, attendance.LinkFact}

// factChange returns what the topic "facts" reports about an event. It returns the zero value if the event changes
// nothing that a live page shows.
func factChange(tx *store.ReadTx, e attendance.Event) (c stream.FactChange, err error) {
	f, isFact := e.Detail.(attendance.Fact)
	// A leave note's photo arrives seconds after the note, in an audit event. Report it as a change of that note.
	if audit, _ := e.Detail.(attendance.AuditNote); audit.PhotoNote() != 0 {
		f, err = tx.Fact(attendance.NoteFact, audit.PhotoNote())
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return c, err
		}
		isFact = err == nil
	}
	if !isFact || slices.Contains(unseenFacts, f.Kind()) {
		return c, nil
	}
	// A nil list of groups means all groups. A fact about one person concerns that person's groups, which may be none.
	c.Index = e.Index
	if g, ok := f.Content.(attendance.GroupContent); ok {
		// Other groups with the same members, such as a club, show the change at their next poll.
		c.Groups = []uint64{g.Group()}
	} else if f.Kind().IsPersonal() {
		c.Groups = []uint64{}
		memberships, err := tx.MembershipsOf(f.Subject())
		if err != nil {
			return stream.FactChange{}, err
		}
		for _, m := range memberships {
			c.Groups = append(c.Groups, m.Group)
		}
		return c, nil
	}
	return c, nil
}
