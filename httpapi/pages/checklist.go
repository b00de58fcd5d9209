package pages

import (
	"cmp"
	"fmt"
	"slices"

	"hadir/attendance/invalid"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/site/checklist"
	"hadir/school/site/health"
	"hadir/ui"
)

const checklistPath = "/admin/checklist"

// step is a line of the checklist.
type step struct {
	// key selects its texts: step.KEY is the title, todo.KEY says what to do, and sofar.KEY shows the figures of its
	// progress.
	key  string
	path string
	// optional allows a school to put the step aside.
	optional bool
	// forGate hides the step from a school without a gate.
	forGate bool
	// progress must be cheap, and ask no other node.
	progress func(*access.Scope) (checklist.Progress, error)
}

// steps returns the lines of the checklist, in their order.
func (s *Site) steps() []step {
	return []step{
		{key: "hours", path: schedulePath, progress: checklist.Hours},
		{key: "people", path: importPath, progress: checklist.People},
		{key: "calendar", path: calendarPath, optional: true, progress: checklist.Calendar},
		{key: "cards", path: cardsPath, optional: true, forGate: true, progress: checklist.Cards},
		{key: "kiosk", path: tokensPath + "?scope=kiosk", optional: true, forGate: true, progress: checklist.Kiosk},
		{key: "address", path: addressPath, optional: true, progress: s.domainProgress},
		{key: "counting", path: paramsPath + "#" + countsField, progress: checklist.Counting},
		{key: health.BackupStep, path: backupsPath, optional: true, progress: s.backupProgress},
		{key: "sheet", path: sheetPath, optional: true, progress: s.sheetProgress},
		{key: "servers", path: addServerPath, optional: true, progress: s.serversProgress},
	}
}

func (s *Site) checklistRoutes() []auth.Route {
	p := s.checklistPage()
	return []auth.Route{
		get(checklistPath, access.Admins, p.show),
		post(checklistPath, access.Admins, p.form(s.setAside)),
		post(checklistPath+"/gate", access.Admins, p.form(setGate[ui.Checklist](checklistPath))),
	}
}

func (s *Site) checklistPage() page[ui.Checklist] { return newPage(s, "admin", s.readChecklist) }

// setAside puts the step in the field aside aside, or takes up the one in the field resume.
func (s *Site) setAside(r *request, in *form, _ *ui.Checklist) (next, error) {
	key := cmp.Or(in.text("aside"), in.text("resume"))
	if !slices.ContainsFunc(s.steps(), func(st step) bool { return st.key == key && st.optional }) {
		return nil, invalid.New("aside", invalid.Unknown)
	}
	return done(checklistPath, "changed"), checklist.SetAside(r.Context(), r.Caller, key, in.text("aside") != "")
}

// setGate returns the action that stores whether the school has a gate, for the page with a path.
func setGate[T any](path string) action[T] {
	return func(r *request, in *form, _ *T) (next, error) {
		answer := in.text("gate")
		if answer != "yes" && answer != "no" {
			return nil, invalid.New("gate", invalid.Choice, "yes, no")
		}
		return done(path, "changed"), checklist.SetGate(r.Context(), r.Caller, answer == "yes")
	}
}

func (s *Site) readChecklist(r *request, d *ui.Checklist) error {
	return r.readState(func(tx *access.Scope) (err error) {
		d.Gate = ui.GateChoice{Page: checklistPath, HasGate: checklist.HasGate(tx.ReadTx)}
		if d.Asks, err = s.readAsks(r, tx); err != nil {
			return err
		}
		d.Steps, err = s.readSteps(tx)
		return err
	})
}

func (s *Site) readSteps(tx *access.Scope) (all ui.Steps, err error) {
	aside, err := checklist.Aside(tx.ReadTx)
	if err != nil {
		return nil, err
	}
	for _, st := range s.steps() {
		if st.forGate && !checklist.HasGate(tx.ReadTx) {
			continue
		}
		p, err := st.progress(tx)
		if err != nil {
			return nil, fmt.Errorf("step %s of the checklist: %w", st.key, err)
		}
		all = append(all, ui.Step{
			Key: st.key, Href: st.path, Done: p.Done, Figures: p.Figures,
			Optional: st.optional, Aside: !p.Done && slices.Contains(aside, st.key),
		})
	}
	return all, nil
}
