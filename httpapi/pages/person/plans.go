package person

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/pages/admin"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/ui"
)

// teacherField begins the name of the field that says who is to have a class. The id of the class follows.
const teacherField = "teacher."

// answered is the value of the field "active" in a form with an answer. A node of 0.9.0 refuses it. With the value
// "stays", that node would ignore the answer.
const answered = "answered"

// cancelLastDay cancels the planned last day of a user. It first asks about each class that has a successor.
func cancelLastDay(r *page.Request, in *page.Form, id uint64) (page.Next, error) {
	teachers, err := readTeachers(in)
	if err != nil {
		return nil, err
	}
	x := people.Cancellation{Seat: people.Seat{User: id}, Teachers: teachers}
	remaining, err := people.Cancel(r.Context(), r.Caller, in.KeyFor("stay"), x)
	if question, ok := errors.AsType[people.SuccessorError](err); ok {
		return askAboutSuccessor(r, in, question.Handover), nil
	}
	return page.Done(admin.UserPath(id), "stays").Naming(page.Details{User: id, Planned: remaining}), err
}

// readTeachers reads the answers so far: by class, who is to have it.
func readTeachers(in *page.Form) (map[uint64]uint64, error) {
	teachers := make(map[uint64]uint64)
	for _, field := range slices.Sorted(maps.Keys(in.Values)) {
		text, isAnswer := strings.CutPrefix(field, teacherField)
		if !isAnswer {
			continue
		}
		class, err := strconv.ParseUint(text, 10, 63)
		if err != nil {
			return nil, problem.InvalidField(field, invalid.NotID)
		}
		if teachers[class], err = in.Number(field, 63); err != nil {
			return nil, err
		}
	}
	return teachers, nil
}

// askAboutSuccessor returns the page that asks who is to have a class. It sends the form again with the answer.
func askAboutSuccessor(r *page.Request, in *page.Form, handover people.Plan) page.Next {
	d := SuccessorQuestion{
		Action: r.HTTP.URL.Path, Back: admin.UserPath(handover.From.User), Fields: maps.Clone(in.Values),
		Field: fmt.Sprint(teacherField, handover.To.Group), Since: handover.Day.Time(),
	}
	d.Fields.Del(d.Field)
	d.Fields.Set("active", answered)

	read := func(r *page.Request, d *SuccessorQuestion) error {
		return r.ReadState(func(tx *access.Scope) error {
			class, errClass := tx.AnyGroup(handover.To.Group)
			stays, errStays := page.NamesOf(tx)(handover.From.User)
			successor, err := page.NamesOf(tx)(handover.To.User)
			if err := cmp.Or(errClass, errStays, err); err != nil {
				return err
			}
			d.Class = class.Name
			d.Stays = ui.Choice{ID: handover.From.User, Name: stays}
			d.Successor = ui.Choice{ID: handover.To.User, Name: successor}
			return nil
		})
	}
	return page.New(r.Site, r.Nav, read).ShowWith(http.StatusOK, d)
}
