package pages

import (
	"fmt"

	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/checklist"
	"hadir/ui"
)

const checklistPath = "/admin/checklist"

var checklistPage = adminPage{key: "checklist", path: checklistPath, routes: (*Site).checklistRoutes}

// step is a line of the checklist.
type step struct {
	// key selects its texts: step.KEY is the title, todo.KEY says what to do, and sofar.KEY shows the figures of its
	// progress.
	key  string
	path string
	// optional allows a school to put the step aside.
	optional bool
	// progress must be cheap, and ask no other node.
	progress func(*access.Scope) (checklist.Progress, error)
}

// steps returns the lines of the checklist, in their order.
func (s *Site) steps() []step {
	return []step{
		{key: "hours", path: schedulePath, progress: checklist.Hours},
		{key: "people", path: importPath, progress: checklist.People},
		{key: "calendar", path: calendarPath, optional: true, progress: checklist.Calendar},
		{key: "cards", path: cardsPath, optional: true, progress: checklist.Cards},
		{key: "kiosk", path: tokensPath + "?scope=kiosk", optional: true, progress: checklist.Kiosk},
		{key: "counting", path: paramsPath + "#" + countsField, progress: checklist.Counting},
		{key: "backup", path: backupsPath, optional: true, progress: s.backupProgress},
		{key: "sheet", path: sheetPath, optional: true, progress: s.sheetProgress},
		{key: "servers", path: addServerPath, optional: true, progress: s.serversProgress},
	}
}

func (s *Site) checklistRoutes() []auth.Route {
	return []auth.Route{get(checklistPath, access.Admins, blank(s.showChecklist))}
}

func (s *Site) showChecklist(r *auth.Request, status int, in ui.Inputs) error {
	keepLang(r)
	d := ui.Checklist{Inputs: in}
	if err := readInputs(r, &d.Inputs, func(tx *access.Scope) (err error) {
		d.Steps, err = s.readSteps(tx)
		return err
	}); err != nil {
		return err
	}
	return s.screen(r, status, "admin", d)
}

func (s *Site) readSteps(tx *access.Scope) (all ui.Steps, err error) {
	for _, st := range s.steps() {
		p, err := st.progress(tx)
		if err != nil {
			return nil, fmt.Errorf("step %s of the checklist: %w", st.key, err)
		}
		all = append(all, ui.Step{Key: st.key, Href: st.path, Optional: st.optional, Done: p.Done, Figures: p.Figures})
	}
	return all, nil
}
