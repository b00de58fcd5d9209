package facts

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/input"
)

// maxWord is the maximum length in bytes of a short field value, such as "approved" or "07:30".
const maxWord = 32

// reader applies the JSON body of a request to a fact, which is a record that a user enters, such as a leave request or
// a holiday. Each method overwrites a value only if the body has its field, so the same code creates a fact and changes
// a part of it. Errors are collected in the Body. attendance.Command.Check validates the result.
type reader struct {
	*input.Body
	isNew  bool   // the request creates the fact
	caller uint64 // id of the user who sent the request
}

// as returns c as a T, or the zero T if c is nil or of another type.
func as[T attendance.Content](c attendance.Content) T {
	v, _ := c.(T)
	return v
}

// requireIfNew records an error if a field is missing from a request that creates a fact.
func (r reader) requireIfNew(field string, present bool) { r.Require(field, present || !r.isNew) }

// subject reads the field user_id, the person whom the fact is about. It cannot change later: when a person's data is
// erased, that id is used to find the texts about the person in earlier events.
func (r reader) subject(user *uint64) {
	switch id := r.ID("user_id"); {
	case r.isNew:
		*user = id
	case id != 0 && id != *user:
		r.Wrong("user_id", invalid.Choice, *user)
	}
}

func (r reader) text(field string, to *string) {
	if s, ok := r.Text(field, attendance.MaxText); ok {
		*to = s
	}
}

func (r reader) boolean(field string, to *bool) {
	if value := r.Bool(field); value != nil {
		*to = *value
	}
}

// day reads a date, and reports whether the body has a valid one.
func (r reader) day(field string, to *attendance.Day) bool {
	day, ok := r.Day(field)
	if ok {
		*to = day
	}
	return ok
}

// dates reads the fields first and last. A new fact without last covers a single day.
func (r reader) dates(d *attendance.Dates) {
	r.requireIfNew("first", r.day("first", &d.First))
	if !r.day("last", &d.Last) && r.isNew {
		d.Last = d.First
	}
}

// session reads the number of a session.
func (r reader) session(to *uint8) {
	if n, ok := r.Int("session", 0, attendance.MaxSessions); ok {
		*to = uint8(n)
	}
}

// parse reads the field wrong.Name into to, and reports whether the field is present. It records the error wrong if the
// text cannot be parsed.
func parse[T any](r reader, to *T, parse func(string) (T, bool), wrong invalid.Field) bool {
	s, present := r.Text(wrong.Name, maxWord)
	if v, ok := parse(s); ok && present {
		*to = v
	} else if present {
		r.Check(wrong)
	}
	return present
}

// choice reads the name of one of the choices, and reports whether the field is present.
func choice[T fmt.Stringer](r reader, field string, to *T, choices []T) bool {
	name, present := r.Text(field, maxWord)
	if present {
		*to = choose(r.Wrong, field, name, choices)
	}
	return present
}

// choose returns the choice with the given name. For an unknown name, it calls wrong with the valid names and returns
// the zero value.
func choose[T fmt.Stringer](wrong func(string, invalid.Code, ...any), field, name string, choices []T) (none T) {
	var names []string
	for _, c := range choices {
		if c.String() == name {
			return c
		}
		names = append(names, cmp.Or(c.String(), `""`))
	}
	wrong(field, invalid.Choice, strings.Join(names, ", "))
	return none
}
