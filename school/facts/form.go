package facts

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
)

// Form contains the fields of a page's form about a fact, which is a stored record such as a note (leave) or a holiday.
// The fields have their API names. A form is converted to an API request body, so that one parser handles both. A value
// is a string as it was typed, any JSON value, or a list of forms.
//
// A form differs from an API request body only as follows:
//
//   - Numbers and a note's flags ("true", "false") are strings. An empty session or weekday counts as omitted.
//   - A time may be typed as 7:30 or 07.30.
//   - With a first day and no last one, the fact lasts one day, also after a change. A duty then has no end.
//   - A day out of range, such as 0026-11-23, is an invalid field before the permissions for that day are checked.
//   - A note keeps a time whose field is unchanged: 26:00 (02:00 on the next day) is shown as 02:00, and stays 26:00.
//   - Hours over several days are continuous, unless the form says otherwise or the note has such hours already.
//   - The fields of a session have no prefix in a problem: "end", not "sessions[0].end".
//   - A correction has the rules of [Form.Correction].
type Form map[string]any

// The fields that a form spells differently from the API.
var (
	numberFields = []string{"user_id", "group_id", "note_id", "session", "weekday", "radius_m", "tolerance"}
	timeFields   = []string{"from", "until", "in", "out", "start", "end", "absent_from"}
	dayFields    = []string{"first", "last", "date"}
	flagFields   = []string{"continuous", "yields"}
)

// PutForm creates or changes a fact from a form.
func PutForm(ctx context.Context, c *access.Caller, key string, ref Ref, f Form) (attendance.Fact, error) {
	k, err := kindOf(ref.Kind)
	if err != nil {
		return attendance.Fact{}, err
	}
	return putEdited(ctx, c, key, ref, func(old attendance.Content) (attendance.Content, error) {
		return f.content(k, old, c.User.ID)
	})
}

// Note returns a new note from the form without storing it, so that the caller can set more fields.
func (f Form) Note() (attendance.Note, error) {
	n, err := f.content(notes, nil, 0)
	if err != nil {
		return attendance.Note{}, err
	}
	return as[attendance.Note](n), nil
}

// Changing returns a note with the fields that the form has.
func (f Form) Changing(old attendance.Note) (attendance.Note, error) {
	n, err := f.content(notes, old, 0)
	return as[attendance.Note](n), err
}

// Hours returns the school hours (one session) that a form contains. The caller checks them, with [CheckFormHours].
func (f Form) Hours() (attendance.Hours, error) {
	in, err := f.body()
	if err != nil {
		return attendance.Hours{}, err
	}
	h := reader{Body: in}.hours()
	return h, in.Done()
}

// content returns old, which is nil for a new fact, with the fields of the form.
func (f Form) content(k Kind, old attendance.Content, caller uint64) (attendance.Content, error) {
	if k.Of == attendance.NoteFact {
		f = f.forNote(as[attendance.Note](old))
	}
	// For a kind such as a duty, an empty last day means that the fact has no end.
	if k.lasts && f.text("first") != "" && f.text("last") == "" {
		f = maps.Clone(f)
		f["last"] = attendance.NoEnd.String()
	}

	in, err := f.body()
	if err != nil {
		return nil, err
	}
	content, err := k.readBody(in, old, caller)
	if err != nil {
		p := problem.Of(err)
		for i, field := range p.Fields {
			p.Fields[i].Name = strings.TrimPrefix(field.Name, "sessions[0].")
		}
		return nil, p
	}
	return content, nil
}

// body returns the form as a body of the API.
func (f Form) body() (*input.Body, error) {
	fields := f.spelled()
	if first, err := f.day("first"); err == nil && f.text("last") == "" {
		fields["last"] = first.String()
	}
	in, err := input.NewBody(fields)
	if err != nil {
		return nil, err
	}
	for _, name := range dayFields {
		_, err := f.day(name)
		in.Check(err)
	}
	return in, nil
}

// spelled returns the fields converted to the API's types and formats. A string that cannot be converted is left as it
// is, so that the reader refuses it.
func (f Form) spelled() Form {
	fields := maps.Clone(f)
	for name, value := range f {
		if list, isList := value.([]Form); isList {
			items := make([]Form, len(list))
			for i, item := range list {
				items[i] = item.spelled()
			}
			fields[name] = items
		}

		text, isText := value.(string)
		number, errNumber := strconv.ParseUint(text, 10, 63)
		minute, isMinute := attendance.ParseTypedMinute(text)
		switch {
		// An empty session or weekday counts as omitted. So does an empty last day, if the form has a first day.
		case isText && text == "" && (name == "session" || name == "weekday" || name == "last" && f["first"] != nil):
			delete(fields, name)
		case errNumber == nil && slices.Contains(numberFields, name):
			fields[name] = number
		case isMinute && slices.Contains(timeFields, name):
			fields[name] = minute.String()
		case (text == "true" || text == "false") && slices.Contains(flagFields, name):
			fields[name] = text == "true"
		}
	}
	return fields
}

// forNote returns a copy of the form for editing n, which is zero for a new note. It removes the times that are
// unchanged, and sets the default for the field continuous.
func (f Form) forNote(n attendance.Note) Form {
	changed := maps.Clone(f)
	// Continuous leave is one span, as from Monday 10:00 to Wednesday 12:00, instead of the same hours on each day. It
	// is the default, unless the note already has hours over several days.
	if f["continuous"] == nil && (n.First == n.Last || !n.HasHours()) {
		changed["continuous"] = true
	}
	for name, b := range map[string]attendance.Bound{"from": n.From, "until": n.Until} {
		if b.Set && f.text(name) == b.At.OnClock().String() {
			delete(changed, name)
		}
	}
	return changed
}

func (f Form) text(name string) string {
	text, _ := f[name].(string)
	return text
}

// day returns the day in a field. Its error is an invalid.Field only for a day out of range.
func (f Form) day(name string) (attendance.Day, error) {
	day, err := attendance.ParseDay(f.text(name))
	if err != nil {
		return 0, err
	}
	return day, attendance.CheckDay(name, day)
}
