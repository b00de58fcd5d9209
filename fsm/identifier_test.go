package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func identify(user uint64, kind attendance.IdentifierKind, value string) attendance.PutUser {
	b := attendance.PutUser{UserID: user}
	b.SetIdentifier(attendance.Identifier{Kind: kind, Value: value})
	return b
}

func TestIdentifiersAreUniqueInTheirNamespace(t *testing.T) {
	c := newClient(t)
	ani, budi := c.done(person(0, "ani@x", student, true)), c.done(person(0, "", student, true))
	const number = "0000012345"
	c.done(identify(ani, attendance.NIS, number))
	for _, kind := range []attendance.IdentifierKind{attendance.Login, attendance.NIS, attendance.NISN, attendance.NIP} {
		c.refused(identify(budi, kind, number), attendance.IdentifierTaken)
	}
	c.refused(identify(budi, attendance.Login, "ANI@x"), attendance.IdentifierTaken)
	for _, kind := range []attendance.IdentifierKind{attendance.Card, attendance.MachinePIN, attendance.Dapodik} {
		c.done(identify(budi, kind, number))
		c.refused(identify(ani, kind, number), attendance.IdentifierTaken)
	}

	// A value that one user has twice is free when both are gone.
	c.done(identify(ani, attendance.Login, number))
	c.done(identify(ani, attendance.NIS, ""))
	c.refused(identify(budi, attendance.NIS, number), attendance.IdentifierTaken)
	c.done(identify(ani, attendance.Login, "ani"))
	c.done(identify(budi, attendance.NIS, number))
}

func TestLastAdminKeepsANameToSignInWith(t *testing.T) {
	c := newClient(t)
	first := c.done(person(0, "a@x", admin, true))
	c.done(person(0, "", admin, true))
	c.done(identify(first, attendance.Card, "0000000001"))
	c.refused(identify(first, attendance.Email, ""), attendance.LastAdmin)
	c.done(identify(first, attendance.NIP, "1"))
	c.done(identify(first, attendance.Email, ""))
	c.refused(attendance.DeactivateUser{UserID: first}, attendance.LastAdmin)
}
