package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// secretsOf returns the secret of a user's link and the code of the printed card; "" for none.
func (c *client) secretsOf(user uint64) (link, card string) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		u, err := r.User(user)
		if err != nil {
			c.t.Fatal(err)
		}
		l, _, err := r.Link(user)
		if _, _, err := found(l, err); err != nil {
			c.t.Fatal(err)
		}
		link, card = l.Secret, u.PrintedCard
	})
	return link, card
}

func TestSecretsAreReplacedOnceAndOnlyWhereTheyExist(t *testing.T) {
	c := newScripts(t)
	c.do(person(0, "d@x.id", attendance.Student, true), person(0, "e@x.id", attendance.Student, true),
		person(0, "f@x.id", attendance.Student, true), attendance.PutGroup{Name: "X-1", Kind: attendance.Class})
	old := attendance.ReplaceSecrets{Seed: [32]byte{9}}
	for _, pupil := range []uint64{4, 5} {
		card := attendance.Identifier{Kind: attendance.PrintedCard, Value: old.CardFor(pupil)}
		c.done(attendance.PutUser{UserID: pupil, Identifiers: []attendance.Identifier{card}})
		c.done(attendance.PutFact{Content: old.LinkFor(pupil)})
	}

	links := attendance.ReplaceSecrets{GroupID: 1, Kind: attendance.GuardianLinks, Users: []uint64{4, 5, 6, 99}}
	links.Seed[0] = 1
	cards, unknown := links, links
	retry := links
	cards.Kind, unknown.GroupID = attendance.PrintedCards, 2
	retry.Seed[0] = 2
	c.refused(unknown, attendance.UnknownGroup)
	c.done(cards)
	for _, b := range []attendance.Body{links, retry} {
		keyed := command(b)
		keyed.Key = "once"
		note, _ := c.event(c.send(keyed).Seq).Detail.(attendance.AuditNote)
		if note.Action != "links.replaced" || note.Holders() != (attendance.Holders{Group: 1}) {
			t.Errorf("decision %+v", note)
		}
	}

	seen := map[string]bool{old.LinkFor(4).Secret: true, old.CardFor(4): true}
	for _, pupil := range []uint64{4, 5} {
		link, card := c.secretsOf(pupil)
		if link != links.LinkFor(pupil).Secret || card != cards.CardFor(pupil) || seen[link] || seen[card] {
			t.Errorf("pupil %d has the link %q and the card %q", pupil, link, card)
		}
		seen[link], seen[card] = true, true
	}
	if link, card := c.secretsOf(6); link != "" || card != "" {
		t.Errorf("a pupil without secrets got %q and %q", link, card)
	}
}
