package attendance

import (
	"cmp"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// MaxGuardians bounds the guardians of one pupil.
const MaxGuardians = 2

// Relation is a guardian's relationship to the pupil. The values are append-only.
type Relation uint8

// Relationships to a pupil.
const (
	Parent        Relation = 0 // not specified further
	Father        Relation = 1
	Mother        Relation = 2
	OtherRelation Relation = 3 // wali: a relative or another person who takes the place of the parents
)

// Relations returns all relations.
func Relations() []Relation { return []Relation{Parent, Father, Mother, OtherRelation} }

// String returns the name used in the API.
func (r Relation) String() string { return nameOf(relationNames, r) }

// ParseRelation is the inverse of String.
func ParseRelation(s string) (Relation, bool) { return parseName(relationNames, s) }

var relationNames = map[Relation]string{Parent: "parent", Father: "father", Mother: "mother", OtherRelation: "guardian"}

// Guardian is a parent or another person whom the school contacts about a pupil. It is stored as a [Fact]. Either the
// name or the number may be empty.
type Guardian struct {
	UserID   uint64 // the pupil
	Relation Relation
	Name     string
	Phone    PhoneNumber
	Choice   Choice // whether the guardian wants a message at each arrival and departure
}

// A guardian is not personal in the sense of [FactKind.IsPersonal]: the pupil does not see its events.
var guardianDescriptor = descriptor{name: "guardian", empty: Guardian{}, changesNoCodes: true}

// Kind implements Content.
func (Guardian) Kind() FactKind { return GuardianFact }

// Subject implements Content.
func (g Guardian) Subject() uint64 { return g.UserID }

// Days implements Content.
func (Guardian) Days() DayRange { return Always() }

// NamedGroups implements Content.
func (Guardian) NamedGroups() []uint64 { return nil }

func (g Guardian) erase() Content {
	g.Name, g.Phone = "", ""
	return g
}

func (g Guardian) check() error {
	switch {
	case g.UserID == 0:
		return invalid.New("user_id", invalid.Missing)
	case g.Name == "" && g.Phone == "":
		return invalid.New("phone", invalid.Missing)
	case g.Phone != "" && !g.Phone.isNormal():
		return invalid.New("phone", invalid.NotPhone)
	}
	return cmp.Or(checkRange("relation", g.Relation, Parent, OtherRelation), CheckText("name", g.Name, MaxName))
}

// hasLayout3 reports whether the stored form needs layout 3, which appends Choice to the fields that canon lists.
func (g Guardian) hasLayout3() bool { return g.Choice != Choice{} }

func (g Guardian) canonLayout3(c codec) Content {
	c.fields(&g.Choice.Arrivals, (*int32)(&g.Choice.Day), &g.Choice.Starts)
	return g
}

func (g Guardian) canon(c codec) Content {
	c.fields(&g.UserID, (*uint8)(&g.Relation))
	c.personalFields(&g.Name, (*string)(&g.Phone))
	return g
}
