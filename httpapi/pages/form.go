package pages

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/cluster"
	"hadir/httpapi/auth"
	"hadir/httpapi/web"
	"hadir/school/access"
	"hadir/school/facts"
	"hadir/school/input"
	"hadir/school/problem"
	"hadir/ui"
)

// did redirects after a form succeeded, to a page that reports it. params are further pairs of its query.
func did(r *auth.Request, where, what string, params ...string) error {
	return r.Redirect(address(where, append(params, "did", what, "min_index", strconv.FormatUint(r.Trace().Index, 10))...))
}

// readForm reads the fields of a form.
func readForm(r *auth.Request) (url.Values, error) {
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

// form is a form that was sent. Its body has the same fields as a request of the JSON API.
type form struct {
	*input.Body
	values url.Values
	key    string
}

// parseForm reads a form with its idempotency key. Empty fields count as absent.
func parseForm(r *auth.Request) (*form, error) {
	values, err := readForm(r)
	if err != nil {
		return nil, err
	}
	f := &form{values: values}
	if values.Has("key") {
		var ok bool
		if f.key, ok = web.ParseKey(values.Get("key")); !ok {
			return nil, problem.New(problem.CodeInvalidKey, "")
		}
	} else if f.key, err = r.NewKey(); err != nil {
		return nil, err
	}
	fields := make(map[string]any)
	for name := range values {
		if text := f.text(name); name != "key" && text != "" {
			fields[name] = text
		}
	}
	f.Body, err = input.NewBody(fields)
	return f, err
}

// text returns a field without surrounding spaces, which only a password may have.
func (f *form) text(name string) string {
	text := f.values.Get(name)
	if isPassword(name) {
		return text
	}
	return strings.TrimSpace(text)
}

func isPassword(field string) bool { return strings.HasSuffix(field, "password") }

// picked returns the names of the checked boxes, in order.
func (f *form) picked() (names []string) {
	for name := range f.values {
		if box, is := strings.CutPrefix(name, "pick."); is {
			f.Drop(name)
			names = append(names, box)
		}
	}
	slices.Sort(names)
	return names
}

// pickedIDs is picked for boxes that are named by ids.
func (f *form) pickedIDs() (ids []uint64) {
	for _, name := range f.picked() {
		if id, err := strconv.ParseUint(name, 10, 63); err == nil && id > 0 {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// number reads a field with an integer; 0 if it is empty.
func (f *form) number(field string, bits int) (uint64, error) {
	n, err := strconv.ParseUint(cmp.Or(f.text(field), "0"), 10, bits)
	if err != nil {
		return 0, invalid.New(field, invalid.NotNumber)
	}
	return n, nil
}

// session reads the number of a session; 0 if it is empty.
func (f *form) session() (uint8, error) {
	n, err := f.number("session", 8)
	return uint8(n), err
}

func readDay(v url.Values, field string) (attendance.Day, error) {
	day, err := attendance.ParseDay(v.Get(field))
	if err != nil {
		return 0, invalid.New(field, invalid.NotDay)
	}
	return day, attendance.CheckDay(field, day)
}

// keyFor returns the key of one of several forms on a page.
func (f *form) keyFor(act string) string { return f.key + "." + act }

// withKey creates the idempotency key of a new form.
func withKey(r *auth.Request, f *ui.Form) (err error) {
	if f.Key == "" {
		f.Key, err = r.NewKey()
	}
	return err
}

// prepareForm sets the key of a page's form and the action that has just succeeded. It returns how to read the page.
// The handler has read its own parameters from q.
func prepareForm(r *auth.Request, q *input.Query, f *ui.Form) (cluster.Read, error) {
	how := latest(r, q)
	f.Done = q.Text("did")
	return how, errors.Join(q.Done(), withKey(r, f))
}

// retry shows a form that failed again, with the reason and the invalid fields. It keeps the
// key if the outcome is unknown. Errors that another attempt cannot help are returned.
func retry(r *auth.Request, key string, why error, show func(f ui.Form, status int) error) (err error) {
	p := problem.Of(why)
	switch p.Code {
	case problem.CodeUnauthenticated, problem.CodeForbidden, problem.CodeCrossOrigin, problem.CodeNotFound, problem.CodeMethod, problem.CodeInternal:
		return why
	}
	r.Fail(p, why)
	if p.Status() < http.StatusInternalServerError {
		if key, err = r.NewKey(); err != nil {
			return err
		}
	}
	f := ui.Form{Key: key, Problem: string(p.Code)}
	for _, field := range p.Fields {
		f.Wrong = append(f.Wrong, field.Name)
	}
	return show(f, p.Status())
}

// readInputs prepares the form of a page, and reads the rest of the page with read.
func readInputs(r *auth.Request, in *ui.Inputs, read func(*access.Scope) error) error {
	how, err := prepareForm(r, query(r), &in.Form)
	if err != nil {
		return err
	}
	fresh, err := r.Read(how, read)
	in.Stale = fresh.Stale
	return err
}

// blank returns the handler of a page whose form has not been sent.
func blank(show func(*auth.Request, int, ui.Inputs) error) handler {
	return func(r *auth.Request) error { return show(r, http.StatusOK, ui.Inputs{}) }
}

// submit returns the handler of a form. It reports done on the page at path, or shows the form again. path may have the
// variables of the route.
func submit(path, done string, show func(*auth.Request, int, ui.Inputs) error, act func(*auth.Request, *form) error) handler {
	return func(r *auth.Request) error {
		in, err := parseForm(r)
		if err != nil {
			return err
		}
		if err = act(r, in); err == nil {
			return did(r, strings.NewReplacer("{id}", r.Var("id"), "{date}", r.Var("date")).Replace(path), done)
		}
		return retry(r, in.key, err, func(f ui.Form, status int) error {
			if in.values.Has("delete") { // the page's main form keeps its defaults
				in.values = nil
			}
			return show(r, status, ui.Inputs{Form: f, Values: in.values})
		})
	}
}

// fact returns those of some fields that were sent, for the reader of a fact.
func (f *form) fact(fields ...string) facts.Form {
	sent := make(facts.Form)
	for _, name := range fields {
		if f.values.Has(name) {
			sent[name] = f.text(name)
		}
	}
	return sent
}

// createFact stores a new fact of a kind.
func createFact(r *request, key string, kind attendance.FactKind, fields facts.Form) error {
	_, err := facts.PutForm(r.Context(), r.Caller, key, facts.Ref{Kind: kind}, fields)
	return err
}

// deleteFact returns the handler of a form that deletes the fact of a kind whose id is in the field delete.
func (p page[T]) deleteFact(kind attendance.FactKind, then next) handler {
	return p.form(func(r *request, in *form, _ *T) (next, error) {
		id, err := in.number("delete", 63)
		if err != nil || id == 0 {
			return nil, invalid.New("delete", invalid.NotID)
		}
		return then, facts.Delete(r.Context(), r.Caller, in.keyFor(fmt.Sprint(id)), facts.Ref{Kind: kind, ID: id}, 0)
	})
}
