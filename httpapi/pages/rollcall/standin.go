package rollcall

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
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/timesheet"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// A stand-in is a teacher who takes the roll calls of a class while its own teacher is away. On this page, the
// principal chooses a stand-in, and can approve the absent teacher's leave in the same step. A stand-in who "runs the
// class" acts as its homeroom teacher, and also reads its reports and its list of guardians. The assignment of a
// stand-in is stored as a duty, and a teacher's leave as a note.

const standInRoute = "/groups/{id}/stand-in"

// maxCandidates is the number of teachers who are shown at first, so that the buttons fit on a phone.
const maxCandidates = 4

// StandInPathOf returns the URL of the page that chooses a stand-in for a class on a day. Offer it only if
// [access.Scope.MayNameStandIns] is true.
func StandInPathOf(group uint64, day attendance.Day, params ...string) string {
	return page.URL(paths.Class(group)+"/stand-in", append([]string{"date", day.String()}, params...)...)
}

func (s *Pages) standInRoutes() []auth.Route {
	p := page.New(s.Site, "dashboard", readStandIn, "date", "note")
	return []auth.Route{
		page.Get(standInRoute, access.Principal, p.Show).FromHome(),
		page.Post(standInRoute, access.Principal, p.Form(nameStandIn)).FromHome(),
		page.Post(standInRoute+"/rights", access.Principal, p.Form(setRunsClass)).FromHome(),
		page.Post(standInRoute+"/delete", access.Principal, p.Form(removeStandIn)).FromHome(),
	}
}

// StandInPathFor returns the URL of the page that approves a teacher's leave note f and chooses a stand-in, or "" if
// that page does not apply. back is the path to which the page returns.
func StandInPathFor(tx *access.Scope, f attendance.Fact, back string) (string, error) {
	n, _ := f.Content.(attendance.Note)
	classes, err := facts.ClassesToCover(tx, n)
	// The page needs a class to cover, and the setting that lets the principal name stand-ins.
	if err != nil || len(classes) == 0 || !settings.WiderPermissions.IsOn(tx) {
		return "", err
	}
	coming := n.Runs().Within(tx.Today().Onwards())
	if len(coming) == 0 {
		return "", nil
	}
	return StandInPathOf(classes[0], coming[0].Since, "note", fmt.Sprint(f.ID), "return", back), nil
}

// readGap reads the gap that the URL selects: the days on which a class lacks its teacher.
func readGap(r *page.Request, tx *access.Scope) (facts.Gap, error) {
	class, err := r.PathID()
	if err != nil {
		return facts.Gap{}, err
	}
	day, _ := r.Params.Day("date")
	note := r.Params.ID("note")
	if err := r.Params.Done(); err != nil {
		return facts.Gap{}, err
	}
	return facts.ReadGap(tx, class, day, note)
}

// readStandIn reads the page: the stand-ins who are already named, the absent teacher's leave, and the candidates for
// the days that remain open.
func readStandIn(r *page.Request, d *StandIn) error {
	return r.ReadState(func(tx *access.Scope) error {
		gap, err := readGap(r, tx)
		if err != nil {
			return err
		}
		d.Class, d.Dates = gap.Class.Name, schoolday.DatesView(gap.Dates)
		d.Path = paths.Class(gap.Class.ID) + "/stand-in"
		d.Query = page.URL("", "date", gap.First.String(), "note", r.Params.Text("note"))
		for _, x := range gap.Named {
			d.Named = append(d.Named, Duty{
				Dates: schoolday.DatesView(x.Dates), ID: x.ID, Name: x.Teacher.Name,
				MayEnd: MayEnd(x.Duty, tx.Today()), RunsClass: x.RunsClass,
			})
		}

		if n, hasLeave := gap.Leave.Content.(attendance.Note); hasLeave {
			away, err := tx.Profile(n.UserID)
			if err != nil {
				return err
			}
			// The form also approves the leave, if it is not approved yet and the caller may approve it.
			approved := n
			approved.State = attendance.Approved
			d.Away, d.Kind = away.Name, timesheet.KindOf(n.Code, n.Reason).String()
			d.Approves = n != approved && facts.MayChange(tx, n, approved)
			if n == approved || d.Approves { // Otherwise the stand-in would wait for another person's approval.
				d.Note, d.Seq = gap.Leave.ID, gap.Leave.Seq
			}
		}
		d.Back = pageBeforeStandIn(r, gap, d)
		if gap.Open.First == 0 { // Every day has a stand-in.
			return nil
		}

		d.Open = schoolday.DatesView(gap.Open)
		all, err := readCandidates(tx, gap.Class.ID, gap.Open.First)
		if err != nil || len(all) == 0 {
			return err
		}
		// Preselect the best candidate, unless she is on leave herself. Letter is her attendance code, if it is known.
		all[0].Picked = all[0].Code == "" || all[0].IsThere
		keepCandidate(all, d.Values.Get("user_id"))
		d.Candidates, d.Others = all[:min(len(all), maxCandidates)], all[min(len(all), maxCandidates):]
		return nil
	})
}

// pageBeforeStandIn returns the link back to the page that has led here: the absent teacher's page, the start page or a
// page of the menu. For any other page, the link leads to the class.
func pageBeforeStandIn(r *page.Request, gap facts.Gap, d *StandIn) ui.Link {
	path, _, _ := strings.Cut(d.Return, "?")
	if page.IsBelow(path, "/people") && d.Away != "" {
		return ui.Link{Name: d.Away, Href: d.Return}
	}
	if path == paths.First {
		return ui.Link{Name: page.LangOf(r.Request).Text("nav.today"), Href: d.Return}
	}
	if _, p := page.Locate(path); p.Item.Href == path && path != "" {
		return ui.Link{Name: page.LangOf(r.Request).Text("hub." + p.Item.Key), Href: d.Return}
	}
	return ui.Link{Name: d.Class, Href: paths.Class(gap.Class.ID)}
}

// keepCandidate keeps the teacher with this id selected when a refused form is shown again. id is "" for a new form.
func keepCandidate(all []Candidate, id string) {
	if id == "" {
		return
	}
	for i, c := range all {
		all[i].Picked = fmt.Sprint(c.ID) == id
	}
}

// readCandidates returns the teachers who could stand in for a class on a day. Teachers who are at school come first,
// and teachers on leave last. Within each of these ranks, teachers without a class come first.
func readCandidates(tx *access.Scope, class uint64, day attendance.Day) (all []Candidate, _ error) {
	teachers, err := people.ActiveTeachers(tx.ToOverseeStaff())
	if err != nil {
		return nil, err
	}
	busy, err := access.StandInsOn(tx, day)
	if err != nil {
		return nil, err
	}

	for _, u := range teachers {
		// Omit non-teaching staff, the caller, and the class's own teachers.
		if u.NonTeaching || u.ID == tx.Viewer.ID || tx.Belongs(class, store.Responsible, u.ID) {
			continue
		}
		c, err := readCandidate(tx, u, day)
		if err != nil {
			return nil, err
		}
		for _, x := range busy {
			if x.UserID == u.ID {
				c.Covered = append(c.Covered, x.Class.Name)
			}
		}
		all = append(all, c)
	}

	rank := func(c Candidate) int {
		isOnLeave := c.Code != "" && !c.IsThere
		hasClass := len(c.Classes)+len(c.Covered) > 0
		// Each weight exceeds the sum of the rest.
		return 4*schoolday.OneIf(isOnLeave) + 2*schoolday.OneIf(!c.IsThere) + schoolday.OneIf(hasClass)
	}
	slices.SortStableFunc(all, func(a, b Candidate) int { return rank(a) - rank(b) })
	return all, nil
}

// readCandidate returns a teacher with her own classes, and with her attendance in the first session of the day.
func readCandidate(tx *access.Scope, u attendance.User, day attendance.Day) (Candidate, error) {
	c := Candidate{Choice: ui.Choice{ID: u.ID, Name: u.Name}}
	for _, id := range tx.GroupsOf(u.ID, store.Responsible) {
		g, err := tx.Group(id)
		if err != nil {
			return c, err
		}
		if g.Kind == attendance.Class {
			c.Classes = append(c.Classes, g.Name)
		}
	}

	person, err := register.ReadPerson(tx, u.ID, day.Only())
	if err != nil {
		return c, err
	}
	marks := person.Result(day).Marks // Her attendance, with one element for each session.
	if len(marks) == 0 {
		return c, nil
	}
	switch m := marks[0]; m.Code {
	case attendance.Present, attendance.Late:
		c.Code, c.IsThere = attendance.Present.String(), true
		c.ArrivedAt = page.Zone(tx.Params().Zone).Local(m.ArrivedAt)
	case attendance.Sick, attendance.Excused, attendance.OnDuty:
		c.Code = m.Code.String()
	case attendance.NotYet, attendance.Absent, attendance.Unknown:
		c.IsAwaited = day == tx.Today()
	}
	return c, nil
}

// nameStandIn approves the leave, if the form offers that, and stores the chosen stand-in. If the form has the field
// alone, it only approves the leave.
func nameStandIn(r *page.Request, in *page.Form, _ *StandIn) (page.Next, error) {
	class, errClass := r.PathID()
	note, errNote := in.Number("note_id", 63)
	seq, errSeq := in.Number("seq", 63)
	if err := cmp.Or(errClass, errNote, errSeq); err != nil {
		return nil, err
	}
	// seq is the version of the leave note that the form has shown, or 0 if the form approves no leave.
	isAlone := in.Values.Has("alone") && seq != 0
	if !isAlone && in.Get("user_id") == "" {
		return nil, invalid.New("user_id", invalid.Missing)
	}

	if seq != 0 {
		if err := facts.ApproveLeave(r.Context(), r.Caller, in.KeyFor("leave"), note, seq); err != nil {
			return nil, err
		}
	}
	if isAlone {
		return afterApprovalAlone(r, in, note)
	}

	duty := in.Fact("user_id", "first", "last", "note_id")
	duty["kind"], duty["group_id"] = attendance.StandInDuty.String(), class
	duty["runs_class"] = in.Values.Has("runs_class")
	saved, err := PutDuty(r, in.KeyFor("duty"), 0, duty)
	if err != nil {
		return nil, err
	}
	then, err := afterStandIn(r, in)
	if err != nil {
		return nil, err
	}
	return then.Naming(saved), nil
}

// afterApprovalAlone redirects to the previous page, with a message about the leave that was approved without a
// stand-in.
func afterApprovalAlone(r *page.Request, in *page.Form, note uint64) (page.Next, error) {
	var approved page.Details
	_, err := r.Read(r.Latest(), func(tx *access.Scope) error {
		leave, err := facts.Find(tx, facts.Ref{Kind: attendance.NoteFact, ID: note})
		if err != nil {
			return err
		}
		n, _ := leave.Content.(attendance.Note)
		approved.AddNote(n)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return in.OrReturn("approved_alone", page.Done("/", "approved_alone")).Naming(approved), nil
}

// afterStandIn redirects to the first class of the absent teacher that still lacks a stand-in on a day of her leave, or
// else to the previous page.
func afterStandIn(r *page.Request, in *page.Form) (page.Next, error) {
	then := in.OrReturn("stand_in", page.Done("/", "stand_in"))
	_, err := r.Read(r.Latest(), func(tx *access.Scope) error {
		named, err := readGap(r, tx)
		if err != nil {
			return err
		}
		leave, _ := named.Leave.Content.(attendance.Note)
		classes, err := facts.ClassesToCover(tx, leave)
		if err != nil {
			return err
		}

		for _, class := range classes {
			gap, err := facts.ReadGap(tx, class, named.First, named.Leave.ID)
			if err != nil {
				return err
			}
			if gap.Open.First != 0 {
				then = page.Done(paths.Class(class)+"/stand-in", "stand_in_next",
					"date", named.First.String(), "note", fmt.Sprint(named.Leave.ID), "return", r.Inputs.Return)
				return nil
			}
		}
		return nil
	})
	return then, err
}

// gapParams returns the parameters with which the page is shown again after a form.
func gapParams(r *page.Request) []string {
	return []string{"date", r.Params.Text("date"), "note", r.Params.Text("note"), "return", r.Inputs.Return}
}

// setRunsClass saves whether a named stand-in runs her class.
func setRunsClass(r *page.Request, in *page.Form, _ *StandIn) (page.Next, error) {
	id, err := in.Number("duty", 63)
	if err != nil || id == 0 {
		return nil, invalid.New("duty", invalid.NotID)
	}

	runs := in.Values.Has("runs_class")
	saved, err := PutDuty(r, in.KeyFor(fmt.Sprint("runs.", id, ".", runs)), id, facts.Form{"runs_class": runs})
	if err != nil {
		return nil, err
	}
	if runs {
		return page.Done(standInRoute, "stand_in_runs", gapParams(r)...).Naming(saved), nil
	}
	return page.Done(standInRoute, "stand_in_plain", gapParams(r)...).Naming(saved), nil
}

// removeStandIn ends the duty in the field end, or deletes the one in the field delete. The page then offers another
// teacher.
func removeStandIn(r *page.Request, in *page.Form, _ *StandIn) (page.Next, error) {
	if in.Values.Has("end") {
		ended, err := EndYesterday(r, in)
		if err != nil {
			return nil, err
		}
		return page.Done(standInRoute, "duty_ended", gapParams(r)...).Naming(ended), nil
	}
	deleted, err := DeleteWholeDuty(r, in)
	if err != nil {
		return nil, err
	}
	return page.Done(standInRoute, "duty_deleted", gapParams(r)...).Naming(deleted), nil
}

// ReadComingStandIns returns the caller's duties as a stand-in that have yet to begin, the earliest first.
func ReadComingStandIns(tx *access.Scope) (rows []ComingStandIn, _ error) {
	all, err := tx.ComingStandIns()
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(all, func(a, b access.StandIn) int { return cmp.Compare(a.First, b.First) })
	for _, x := range all {
		rows = append(rows, ComingStandIn{Dates: schoolday.DatesView(x.Dates), Class: x.Class.Name, By: x.Namer.Name})
	}
	return rows, nil
}
