package facts

import (
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
)

// kinds has a row for each kind of fact. A fact is a stored record other than a person, a group or a check-in, such as
// a sick note or a schedule. The code that lists, creates and changes facts is shared, and takes from this table
// whatever differs between kinds.
var kinds = []Kind{
	schedules,
	assignments,
	specialDays,
	notes,
	corrections,
	duties,
	places,
	rollCalls,
	closings,
	notices,
	guardians,
	links,
	lessons,
	observations,
	earlierTotals,
	{Of: attendance.OutageFact}, // Only the leader stores outages, so they have no API routes.
}

// Kind describes how callers read and change the facts of one kind. An omitted field grants no access.
type Kind struct {
	Of          attendance.FactKind
	Collection  string // the kind's name in API paths, such as "notes"
	Permissions Permissions

	// filters lists the query parameters of the list operation, other than limit and cursor. ReadList reads them.
	filters []string
	// read returns old, which is nil for a new fact, with the fields of a body.
	read func(r reader, old attendance.Content) attendance.Content
	// lasts leaves a fact open-ended if its form has a first day and no last one.
	lasts bool
	// check returns a problem unless the caller may enter a fact. s has the caller's permissions for the fact's days.
	// If check is nil, only administrators may enter the fact.
	check func(s *access.Scope, c attendance.Content) error
	// complete validates a change against the state, and returns it with the fields that this node fills in. changed is
	// nil for a deletion. A retry may fill in other values, so those fields must not be part of the request hash that
	// is stored with the idempotency key.
	complete func(s *access.Scope, old attendance.Fact, changed attendance.Content) (attendance.Content, error)
	// checksAdmins applies check to administrators, too.
	checksAdmins bool
}

// Permissions contains the permissions for each API operation on a kind of fact. An operation that admits no caller has
// no route.
type Permissions struct{ List, Get, Create, Change, Delete access.Access }

// adminsOnly admits administrators to all operations.
var adminsOnly = Permissions{
	List: access.Admins, Get: access.Admins, Create: access.Admins, Change: access.Admins, Delete: access.Admins,
}

// Kinds returns all kinds.
func Kinds() []Kind { return slices.Clone(kinds) }

// kindOf returns the row of a kind. A missing row is a bug.
func kindOf(of attendance.FactKind) (Kind, error) {
	for _, k := range kinds {
		if k.Of == of {
			return k, nil
		}
	}
	return Kind{}, fmt.Errorf("facts: kind %s has no row in kinds", of)
}
