package admin

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/checklist"
	"github.com/hadir-school/hadir/school/site/health"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the two checklists that guide an administrator: one for setting up a new school, and one for each
// new school year. A step's progress comes from the school's data. For example, the step "people" looks at the pupils
// that exist. The administrator can skip an optional step ("set it aside"), and resume it later.

// step is one item of a checklist.
type step struct {
	// key selects its texts: step.KEY is the title, todo.KEY says what to do, and sofar.KEY shows its progress in
	// numbers.
	key  string
	path string
	// required reports that the step cannot be skipped.
	required bool
	// isGradual marks a step that takes weeks. Once it is begun, the other steps come first.
	isGradual bool
	// forGate hides the step from a school without a gate, where teachers take a roll call and pupils do not check in.
	forGate bool
	// progress computes how far the step is. It must be cheap, and must not contact another node.
	progress func(checklist.School) (checklist.Progress, error)
}

// Both checklists have these steps.
var (
	guardiansStep = step{key: "guardians", path: paths.Groups, isGradual: true, progress: checklist.Guardians}
	cardsStep     = step{key: "cards", path: paths.Cards, forGate: true, progress: checklist.Cards}
)

// setupSteps returns the steps of a new school, in order. The last step chooses the day from which attendance counts.
// Tasks that can wait until after that day are not steps; the user finds them under Settings.
func (s *Pages) setupSteps() []step {
	all := []step{
		{key: "hours", path: paths.Schedule, required: true, progress: checklist.Hours},
		{key: "people", path: paths.Import, progress: checklist.Pupils},
		{key: "teachers", path: paths.Import + "?list=teachers", progress: checklist.Teachers},
		{key: "homerooms", path: paths.Groups, progress: checklist.Homerooms},
		{key: "principal", path: paths.Duties, progress: checklist.Principal},
		{key: "front_desk", path: paths.Duties, forGate: true, progress: checklist.FrontDesk},
		guardiansStep,
		{key: "calendar", path: paths.CalendarImport, progress: checklist.Calendar},
		cardsStep,
		{key: "kiosk", path: paths.Tokens + "?scope=kiosk", forGate: true, progress: checklist.Kiosk},
		{key: "area", path: paths.Places, progress: areaProgress},
		{key: health.BackupStep, path: paths.Backups, progress: s.ServerPages.BackupProgress},
		{key: health.SheetStep, path: paths.Sheet, progress: s.ServerPages.SheetProgress},
		{key: "counting", path: paths.FirstDay, required: true, progress: checklist.Counting},
	}

	// A hosted school does not choose where its backups go. It is also the only kind of school that must define its
	// area for check-ins by phone.
	leftOut := "area"
	if s.Hosting.IsOn() {
		leftOut = health.BackupStep
	}
	return slices.DeleteFunc(all, func(st step) bool { return st.key == leftOut || s.Lacks(st.path) })
}

func areaProgress(school checklist.School) (checklist.Progress, error) {
	return checklist.Progress{Done: len(school.Places()) > 0}, nil
}

// newPupilsStep is the step that follows a promotion (moving classes up a grade), at any time of the year.
var newPupilsStep = step{key: "new_pupils", path: paths.Import, progress: checklist.NewPupils}

// yearSteps are the steps of each new school year, in their order.
var yearSteps = []step{
	{key: "promotion", path: paths.Promotion, progress: checklist.Promotion},
	newPupilsStep,
	cardsStep,
	{key: "homerooms", path: paths.Groups, progress: checklist.NewHomerooms},
	guardiansStep,
	{key: "holidays", path: paths.CalendarImport, progress: checklist.Holidays},
	{key: "duties", path: paths.Duties, progress: checklist.Duties},
}

func (s *Pages) checklistRoutes() []auth.Route {
	p := page.New(s.Site, "admin", s.readChecklists)
	return []auth.Route{
		page.Get(paths.Checklist, access.Admins, p.Show),
		page.Post(paths.Checklist, access.Admins, p.Form(s.setAside[Checklists](paths.Checklist))),
		page.Post(paths.Checklist+"/gate", access.Admins,
			p.Form(setSwitch[Checklists](settings.Gate, paths.Checklist))),
		page.Post(paths.Checklist+"/staff", access.Admins,
			p.Form(setSwitch[Checklists](settings.StaffAttendance, paths.Checklist))),
	}
}

// setAside returns an action that skips the step named in the field "aside", or resumes the step named in the field
// "resume". It then redirects to path. In the checklist of a new school year, names begin with the year: 2027.cards.
func (s *Pages) setAside[T any](path string) page.Action[T] {
	return func(r *page.Request, in *page.Form, _ *T) (page.Next, error) {
		name := cmp.Or(in.Get("aside"), in.Get("resume"))
		var lists Checklists
		if err := r.ReadState(func(tx *access.Scope) error { return s.readLists(tx, &lists) }); err != nil {
			return nil, err
		}

		steps := slices.Concat(lists.Setup.Steps, lists.Year.Steps)
		i := slices.IndexFunc(steps, func(st ui.Step) bool { return st.Name == name && st.Optional })
		if i < 0 {
			return nil, invalid.New("aside", invalid.Unknown)
		}

		isAside, then := in.Get("aside") != "", page.Done(path, "step_resumed")
		if isAside {
			then = page.Done(path, "step_skipped")
		}
		err := checklist.SetAside(r.Context(), r.Caller, name, isAside)
		return then.Naming(page.Details{Label: "step." + steps[i].Key}), err
	}
}

func (s *Pages) readChecklists(r *page.Request, d *Checklists) error {
	return r.ReadState(func(tx *access.Scope) error {
		d.HasGate, d.CountsStaff = settings.Gate.IsOn(tx), settings.StaffAttendance.IsOn(tx)
		return s.readLists(tx, d)
	})
}

func (s *Pages) readLists(tx *access.Scope, d *Checklists) error {
	school, err := checklist.Read(tx)
	if err != nil {
		return err
	}
	if d.Year, err = readYearList(school); err != nil {
		return err
	}
	d.Setup, err = s.readSetupList(school)
	return err
}

// readDueList returns the checklist that the administrator should work on, or an empty checklist. The checklist of a
// new school year takes precedence. The setup checklist is due only until attendance begins to count. A demo has no
// checklist that is due.
func (s *Pages) readDueList(school checklist.School) (Checklist, error) {
	if s.Operator.Demo != nil {
		return Checklist{}, nil
	}

	year, err := readYearList(school)
	if err != nil {
		return Checklist{}, err
	}
	if !year.IsSettled() {
		return year, nil
	}
	if checklist.HasBegun(school, school.Today()) {
		return Checklist{}, nil
	}

	setup, err := s.readSetupList(school)
	if err != nil || setup.IsSettled() {
		return Checklist{}, err
	}
	return setup, nil
}

func (s *Pages) readSetupList(school checklist.School) (list Checklist, err error) {
	if from := school.Params().CountsFrom; from != attendance.Undecided && from > school.Today() {
		list.FirstDay = from.Time()
	}
	list.Steps, err = readSteps(school, s.setupSteps(), "")
	return list, err
}

// readYearList returns an empty checklist outside the change of the school year.
func readYearList(school checklist.School) (list Checklist, err error) {
	if school.Year.Begins == 0 {
		return list, nil
	}
	list.Year = school.Year.Begins.Time().Year()
	if school.Year.FirstDay > school.Today() {
		list.FirstDay = school.Year.FirstDay.Time()
	}
	list.Steps, err = readSteps(school, yearSteps, fmt.Sprint(list.Year, "."))
	return list, err
}

// readSteps returns the state of each step. A step's name is prefix followed by its key.
func readSteps(school checklist.School, steps []step, prefix string) (all []ui.Step, err error) {
	aside, err := checklist.Aside(school)
	if err != nil {
		return nil, err
	}

	for _, st := range steps {
		if st.forGate && !settings.Gate.IsOn(school) {
			continue
		}
		p, err := st.progress(school)
		if err != nil {
			return nil, fmt.Errorf("step %s of the checklist: %w", st.key, err)
		}

		row := ui.Step{Key: st.key, Name: prefix + st.key, Number: len(all) + 1, Href: st.path, Optional: !st.required}
		row.Done, row.Figures = p.Done, p.Figures
		// Figures are the numbers that show a step's progress. A step has them once it is begun.
		row.CanWait = st.isGradual && len(p.Figures) > 0
		row.Aside = !p.Done && slices.Contains(aside, row.Name)
		all = append(all, row)
	}
	return all, nil
}

// resultPaths maps a step's page to the path at or below which the user lands after submitting that page's form.
var resultPaths = map[string]string{
	paths.Schedule: paths.Time, paths.CalendarImport: paths.Time, paths.Import: paths.Imports, paths.Cards: paths.Cards,
}

// endsOn reports whether path is the step's own page, or a page that shows the result of its form.
func endsOn(st ui.Step, path string) bool {
	own, _, _ := strings.Cut(st.Href, "#")
	own, _, _ = strings.Cut(own, "?")
	result, hasResult := resultPaths[own]
	return path == own || (hasResult && page.IsBelow(path, result))
}

// AddNextStep adds a link to the checklist's next step, if the page belongs to a step that the administrator has begun
// or finished. It adds no link on pages that show the checklist, and no link to the page itself.
func (s *Pages) AddNextStep(r *page.Request) error {
	here := r.HTTP.URL.Path
	if r.Kind() != access.Admin || !strings.HasPrefix(here, paths.Admin+"/") || here == paths.Checklist {
		return nil
	}

	_, err := r.Read(r.Latest(), func(tx *access.Scope) error {
		school, err := checklist.Read(tx)
		if err != nil {
			return err
		}
		list, err := s.readDueList(school)
		if err != nil {
			return err
		}
		st := list.Next()
		isWorkedOn := func(x ui.Step) bool { return (x.Done || len(x.Figures) > 0) && endsOn(x, here) }
		// Link to the next step if it is due now, it is on another page, and this page belongs to a begun step.
		if st != nil && !st.CanWait && st.Href != here && slices.ContainsFunc(list.Steps, isWorkedOn) {
			r.Inputs.Form.NextStep = st
		}
		return nil
	})
	return err
}
