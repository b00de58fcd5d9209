package rest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/school/reports/teaching"
)

// This file serves the lessons that teachers record, and the bell times, which divide a day into numbered periods. A
// lesson's marks are the attendance codes of its pupils. The field incomplete, called missing in the code, lists the
// reasons why check-ins may be missing.

func (a *API) lessonRoutes() []auth.Route {
	one := access.Staff.About(access.OneGroup)
	return []auth.Route{
		get("/lessons", access.Staff.About(access.People), a.getLessons).FromHome(),
		post("/lessons", one, postLesson),
		get("/lessons/{id}", one, getLesson),
		patch("/lessons/{id}", one, patchLesson),
		del("/lessons/{id}", one, func(r *auth.Request) error { return actByID(r, lessons.Delete) }),
		get("/bells", access.Staff, getBells),
		put("/bells", access.Admins, putBells),
		del("/bells", access.Admins, deleteBells),
	}
}

// lessonJSON is a lesson in the form that events use, followed by the fields that only a response contains.
type lessonJSON struct {
	fact  json.RawMessage // the stored lesson, as a JSON object
	added struct {
		First      *uint8              `json:"first,omitempty"`
		Last       *uint8              `json:"last,omitempty"`
		Marks      []lessonMarkJSON    `json:"marks"`
		IsRoll     bool                `json:"is_roll,omitempty"`
		Incomplete *incomplete.Reasons `json:"incomplete,omitempty"` // A list has it once for all items.
	}
}

type lessonMarkJSON struct {
	UserID uint64 `json:"user_id"`
	Code   string `json:"code"`
	Unsure bool   `json:"unsure,omitempty"`
}

// MarshalJSON implements json.Marshaler.
func (l lessonJSON) MarshalJSON() ([]byte, error) {
	added, err := json.Marshal(l.added)
	if err != nil {
		return nil, err
	}
	// Merge the two objects: {"a":1} and {"b":2} become {"a":1,"b":2}.
	return slices.Concat(l.fact[:len(l.fact)-1], []byte(","), added[1:]), nil
}

func jsonLesson(m lessons.Marked, missing *incomplete.Reasons) lessonJSON {
	out := lessonJSON{fact: jsonFact(m.Fact())}
	if m.HasPeriods {
		out.added.First, out.added.Last = &m.First, &m.Last
	}

	out.added.Marks, out.added.Incomplete = []lessonMarkJSON{}, missing
	for _, mark := range m.Marks {
		out.added.Marks = append(out.added.Marks, lessonMarkJSON{mark.UserID, mark.Code.String(), mark.Unsure})
	}
	return out
}

type lessonsJSON struct {
	web.List[lessonJSON]
	Incomplete incomplete.Reasons `json:"incomplete"`
}

func (a *API) getLessons(r *auth.Request) error {
	ofFiles := []string{"format", "lang", "spreadsheet", "view", "substitutes"}
	q := r.FreshQuery(append(ofFiles, lessons.ListParams...)...)
	if form, isFile := fileForm(r, q); isFile {
		return a.sendJournal(r, q, form)
	}
	for _, name := range []string{"view", "substitutes"} {
		if q.Text(name) != "" {
			q.Wrong(name, invalid.Requires, "format")
		}
	}

	list, how := lessons.ReadList(q), q.Fresh()
	if err := q.Done(); err != nil {
		return err
	}

	var page []lessons.Marked
	var next uint64
	missing := r.Incomplete()
	fresh, err := r.Read(how, func(s *access.Scope) (err error) {
		page, next, err = list.Page(s)
		return err
	})
	if err != nil {
		return err
	}

	out := lessonsJSON{web.NewList[lessonJSON](nil, web.Cursor(next), fresh), missing.On(list.Days)}
	for _, m := range page {
		out.Items = append(out.Items, jsonLesson(m, nil))
	}
	return r.SendJSON(http.StatusOK, out)
}

// sendJournal sends the teaching journal: the selected lessons as one file.
func (a *API) sendJournal(r *auth.Request, q *input.Query, form sheet.Form) error {
	for _, name := range []string{"limit", "cursor"} {
		if q.Text(name) != "" {
			q.Wrong(name, invalid.Conflict, "format")
		}
	}

	var j teaching.Journal
	lang, missing := fileLanguage(q), r.Incomplete()
	fresh, err := r.Read(q.Fresh(), func(s *access.Scope) (err error) {
		sel := teaching.ReadSelection(q, s.Today())
		if err = q.Done(); err == nil {
			j, err = teaching.Read(s, sel)
		}
		return err
	})
	if err != nil {
		return err
	}
	return a.sendTables(r, j.Filename(form), form, fresh, j.Table(form, missing.On(j.Days), a.Language(lang)))
}

func getLesson(r *auth.Request) error {
	var m lessons.Marked
	missing := r.Incomplete()
	_, err := readOne(r, r.FreshQuery(), func(s *access.Scope, id uint64) (err error) {
		m, err = lessons.Find(s, id)
		return err
	})
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, jsonLesson(m, new(missing.On(m.Days()))))
}

func postLesson(r *auth.Request) error { return putLesson(r, 0) }

func patchLesson(r *auth.Request) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	return putLesson(r, id)
}

// putLesson changes the lesson with this id, or creates a lesson if id is 0.
func putLesson(r *auth.Request, id uint64) error {
	in := r.ReadJSON()
	key, err := r.IdempotencyKey()
	if err != nil {
		return err
	}

	missing := r.Incomplete()
	saved, err := lessons.Put(r.Context(), r.Caller, key, id, in)
	if err != nil {
		return err
	}

	out := jsonLesson(saved.Marked, new(missing.On(saved.Days())))
	out.added.IsRoll = saved.IsRoll
	if id != 0 {
		return r.SendJSON(http.StatusOK, out)
	}
	r.Header().Set("Location", fmt.Sprintf("%s/%d", r.Route.Path, saved.ID))
	return r.SendJSON(http.StatusCreated, out)
}

// bellsJSON contains the periods of each weekday. Special contains the periods of days on which the calendar sets other
// hours.
type bellsJSON struct {
	Week    [][]periodJSON `json:"week"`
	Special []periodJSON   `json:"special"`
}

type periodJSON struct {
	Number uint8  `json:"number"`
	From   string `json:"from"`
	Until  string `json:"until"`
}

func jsonPeriods(all lessons.Periods) []periodJSON {
	out := []periodJSON{}
	for _, p := range all {
		out = append(out, periodJSON{p.Number, p.From.String(), p.Until.String()})
	}
	return out
}

func getBells(r *auth.Request) error {
	q := r.FreshQuery()
	how := q.Fresh()
	if err := q.Done(); err != nil {
		return err
	}

	var bells lessons.Bells
	_, err := r.Read(how, func(s *access.Scope) (err error) {
		if !s.HasLessons() {
			return problem.NotFound("The school has no bell times, so lessons are off.")
		}
		bells, err = lessons.ReadBells(s)
		return err
	})
	if err != nil {
		return err
	}

	out := bellsJSON{Special: jsonPeriods(bells.Special)}
	for _, day := range bells.Week {
		out.Week = append(out.Week, jsonPeriods(day))
	}
	return r.SendJSON(http.StatusOK, out)
}

func putBells(r *auth.Request) error {
	bells, key, err := readBody(r, lessons.BellsOf)
	if err != nil {
		return err
	}
	if err := lessons.SetBells(r.Context(), r.Caller, key, bells); err != nil {
		return err
	}
	return r.SendNothing()
}

func deleteBells(r *auth.Request) error {
	return act(r, func(key string) error { return lessons.DeleteBells(r.Context(), r.Caller, key) })
}
