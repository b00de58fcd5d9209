package pages

import (
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/ui"
)

// onlyParam narrows a page of cards or links to some users. A form that makes the missing ones names them in it, so the
// page that follows has the same people however often it is sent.
const onlyParam = "only"

// readSelection returns the people whom the path and the query name. A path without a group stands for all groups.
func readSelection(r *request) (sel people.Selection, err error) {
	if r.Var("id") != "" {
		if sel.Group, err = r.PathID(); err != nil {
			return sel, err
		}
		sel.User = r.query.ID("user_id")
	}

	if ranges := r.readRanges(onlyParam); ranges != nil {
		sel.Keeps = ranges.has
	}
	return sel, r.query.Done()
}

// onlyPath returns the address of a page for some users; "" for none.
func onlyPath(path string, users []uint64) string {
	if len(users) == 0 {
		return ""
	}
	return address(path, onlyParam, rangesOf(users).String())
}

// lacking returns the button that makes what some users lack on a page.
func lacking(path string, users []uint64) ui.Lacking {
	return ui.Lacking{Count: len(users), Action: onlyPath(path, users)}
}
