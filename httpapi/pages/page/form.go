package page

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/ui"
)

// This file parses submitted forms and uploads, and provides the accessors with which actions read their fields.

// These form fields confirm a change that rewrites past attendance, including that of closed (final) months.
const (
	AnnouncedField = "past_since"
	ClosedPrefix   = "closed." // followed by a month
)

// ReadForm reads the fields of a form.
func ReadForm(r *auth.Request) (url.Values, error) {
	body, err := r.ReadBody("application/x-www-form-urlencoded")
	if err != nil {
		return nil, err
	}
	values, err := url.ParseQuery(string(body))
	if err != nil {
		return nil, problem.InvalidField("", invalid.Malformed)
	}
	for name, v := range values {
		if len(v) != 1 || !utf8.ValidString(v[0]) || !utf8.ValidString(name) {
			return nil, problem.InvalidField("", invalid.Malformed)
		}
	}
	return values, nil
}

// Form is a submitted form. Its body has the same fields as a request of the JSON API.
type Form struct {
	*input.Body
	Values url.Values
	Key    string // idempotency key
}

// parseForm reads a form with its idempotency key. Empty fields count as absent.
func parseForm(r *auth.Request) (*Form, error) {
	values, err := ReadForm(r)
	if err != nil {
		return nil, err
	}
	f := &Form{Values: values}
	if values.Has("key") {
		var ok bool
		if f.Key, ok = web.ParseKey(values.Get("key")); !ok {
			return nil, problem.New(problem.CodeInvalidKey, "")
		}
	} else if f.Key, err = r.NewKey(); err != nil {
		return nil, err
	}
	fields := make(map[string]any)
	for name := range values {
		if text := f.Get(name); name != "key" && !IsConfirmation(name) && text != "" {
			fields[name] = text
		}
	}
	f.Body, err = input.NewBody(fields)
	return f, err
}

// Get returns the value of a field without surrounding spaces. A password keeps its spaces.
func (f *Form) Get(name string) string {
	text := f.Values.Get(name)
	if input.IsPassword(name) {
		return text
	}
	return strings.TrimSpace(input.WithoutSeparators(text))
}

// IsExpanding reports whether the form was sent only to show one of its parts in full. Its action must save nothing.
func (f *Form) IsExpanding() bool { return f.Values.Has(ui.ExpandField) }

// Picked returns the sorted names of the checked boxes, without their prefix "pick.". It removes their fields from
// f.Body.
func (f *Form) Picked() (names []string) {
	for name := range f.Values {
		if box, is := strings.CutPrefix(name, "pick."); is {
			f.Drop(name)
			names = append(names, box)
		}
	}
	slices.Sort(names)
	return names
}

// PickedIDs returns the ids of the checked boxes, ascending.
func (f *Form) PickedIDs() (ids []uint64) {
	for _, name := range f.Picked() {
		if id, err := strconv.ParseUint(name, 10, 63); err == nil && id > 0 {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// Number reads a field with an unsigned integer of at most the given bits. It returns 0 if the field is empty.
func (f *Form) Number(field string, bits int) (uint64, error) {
	n, err := strconv.ParseUint(cmp.Or(f.Get(field), "0"), 10, bits)
	if err != nil {
		return 0, invalid.New(field, invalid.NotNumber)
	}
	return n, nil
}

// Session reads the field that selects one of a day's blocks of school hours, counted from 1. It returns 0 if the field
// is empty.
func (f *Form) Session() (uint8, error) {
	n, err := f.Number("session", 8)
	return uint8(n), err
}

// ReadDay parses and validates the date in a field. An empty field is an error.
func ReadDay(v url.Values, field string) (attendance.Day, error) {
	day, err := attendance.ParseDay(v.Get(field))
	if err != nil {
		return 0, invalid.New(field, invalid.NotDay)
	}
	return day, attendance.CheckDay(field, day)
}

// hasTwelveHourTime reports whether a form contains a time such as 1.30, which no time field accepts. It ignores 130,
// which may be an id or a number of minutes.
func hasTwelveHourTime(v url.Values) bool {
	for name := range v {
		if text := v.Get(name); attendance.MayBeAfternoon(text) && strings.ContainsAny(text, ":.,") {
			return true
		}
	}
	return false
}

// KeyFor derives an idempotency key for the action act. All forms of a page share one key, so different actions need
// different suffixes.
func (f *Form) KeyFor(act string) string { return f.Key + "." + act }

// Fact returns those of the named fields that the form has sent, in the format that package facts decodes. A fact is a
// stored entry that affects attendance or access, such as a leave note, a holiday or a duty.
func (f *Form) Fact(fields ...string) facts.Form {
	sent := make(facts.Form)
	for _, name := range fields {
		if f.Values.Has(name) {
			sent[name] = f.Get(name)
		}
	}
	return sent
}

// CreateFact stores a new fact of a kind.
func CreateFact(r *Request, key string, kind attendance.FactKind, fields facts.Form) error {
	_, err := facts.PutForm(r.Context(), r.Caller, key, facts.Ref{Kind: kind}, fields)
	return err
}

// DeleteFact returns the action of a form that deletes the fact of a kind whose id is in the field delete. The
// success message names the fact. The page only determines T.
func DeleteFact[T any](_ Page[T], kind attendance.FactKind, then Next) Action[T] {
	return func(r *Request, in *Form, _ *T) (Next, error) {
		id, err := in.Number("delete", 63)
		if err != nil || id == 0 {
			return nil, invalid.New("delete", invalid.NotID)
		}
		key := in.KeyFor(fmt.Sprint(id))
		ref := facts.Ref{Kind: kind, ID: id}
		return then.Naming(Details{Key: key}), facts.Delete(r.Context(), r.Caller, key, ref, 0)
	}
}

// IsConfirmation reports whether a form field belongs to the confirmation of a change to past days.
func IsConfirmation(field string) bool {
	return field == AnnouncedField || strings.HasPrefix(field, ClosedPrefix)
}

// UploadParts returns the reader of the fields in the body of a form with files.
func UploadParts(r *Request, body io.Reader) (*multipart.Reader, error) {
	media, params, err := mime.ParseMediaType(r.HTTP.Header.Get("Content-Type"))
	if err != nil || media != "multipart/form-data" || params["boundary"] == "" {
		return nil, problem.New(problem.CodeUnsupportedType, "Send multipart/form-data.")
	}
	return multipart.NewReader(body, params["boundary"]), nil
}

// FileNameField is the field in which ReadUpload returns the beginning of the name of the field "file".
const FileNameField = "file.name"

// ReadUpload reads a form with files. It may have the known fields, each once. If the body is too large or breaks
// off, it returns the complete fields with the error.
func ReadUpload(r *Request, known ...string) (map[string][]byte, error) {
	parts, err := UploadParts(r, r.HTTP.Body)
	if err != nil {
		return nil, err
	}
	fields := make(map[string][]byte)
	// The additional iteration finds the end of the body.
	for range len(known) + 1 {
		var content []byte
		part, err := parts.NextPart()
		if errors.Is(err, io.EOF) {
			r.ReadWithin(0) // The body is read, so remove its deadline.
			return fields, nil
		}
		if err == nil {
			content, err = io.ReadAll(part)
		}
		if err != nil {
			return fields, web.BodyProblem(err)
		}
		name := part.FormName()
		if !slices.Contains(known, name) {
			break
		}
		if _, repeated := fields[name]; repeated {
			return nil, problem.InvalidField("", invalid.Repeated)
		}
		fields[name] = content
		if name == "file" {
			fileName := strings.ToValidUTF8(part.FileName(), "")
			fields[FileNameField] = fmt.Appendf(nil, "%.*s", attendance.MaxName, fileName)
		}
	}
	return nil, problem.InvalidField("", invalid.Unknown)
}
