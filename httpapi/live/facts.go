package live

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/stream"
	"github.com/hadir-school/hadir/store"
)

// unseenFacts are the kinds of facts that no live page shows. Guardians and the message sender change thousands of
// them, and each reported change would refresh the open pages.
var unseenFacts = []attendance.FactKind{attendance.GuardianFact, attendance.NoticeFact, attendance.LinkFact}

// factChange returns what the topic facts reports of an event. Open pages refresh after its frames.
func factChange(tx *store.ReadTx, e attendance.Event) (c stream.FactChange, err error) {
	f, isFact := e.Detail.(attendance.Fact)
	if audit, _ := e.Detail.(attendance.AuditNote); audit.PhotoNote() != 0 { // The photo follows its note by seconds.
		f, err = tx.Fact(attendance.NoteFact, audit.PhotoNote())
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return c, err
		}
		isFact = err == nil
	}
	if !isFact || slices.Contains(unseenFacts, f.Kind()) {
		return c, nil
	}
	c.Index = e.Index
	if g, ok := f.Content.(attendance.GroupContent); ok {
		c.Groups = []uint64{g.Group()} // the page of a club shows a roll call of a class at its next poll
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
