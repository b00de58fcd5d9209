package pages

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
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

// standInPathOf returns the URL of the page that chooses a stand-in for a class on a day. Offer it only if
// [access.Scope.MayNameStandIns] is true.
func standInPathOf(group uint64, day attendance.Day, params ...string) string {
	return address(classPath(group)+"/stand-in", append([]string{"date", day.String()}, params...)...)
}

func (s *Site) standInRoutes() []auth.Route {
	p := newPage(s, "dashboard", readStandIn, "date", "note")
	return []auth.Route{
		get(standInRoute, access.Principal, p.show).FromHome(),
		post(standInRoute, access.Principal, p.form(nameStandIn)).FromHome(),
		post(standInRoute+"/rights", access.Principal, p.form(setRunsClass)).FromHome(),
		post(standInRoute+"/delete", access.Principal, p.form(removeStandIn)).FromHome(),
	}
}

// standInPathFor returns the URL of the page that approves a teacher's leave note f and chooses a stand-in, or "" if
// that page does not apply. back is the path to which the page returns.
func standInPathFor(tx *access.Scope, f attendance.Fact, back string) (string, error) {
	n, _ := f.Content.(attendance.Note)
	classes, err := facts.ClassesToCover(tx, n)
	// The page needs a class to cover, and the setting that lets the principal name stand-ins.
	if err != nil || len(classes) == 0 || !settings.WiderPermissions.IsOn(tx.ReadTx) {
		return "", err
	}
	coming := n.Runs().Within(tx.Today().Onwards())
	if len(coming) == 0 {
		return "", nil
	}
	return standInPathOf(classes[0], coming[0].Since, "note", fmt.Sprint(f.ID), "return", back), nil
}

// readGap reads the gap that the URL selects: the days on which a class lacks its teacher.
func readGap(r *request, tx *access.Scope) (facts.Gap, error) {
	class, err := r.PathID()
	if err != nil {
		return facts.Gap{}, err
	}
	day, _ := r.query.Day("date")
	note := r.query.ID("note")
	if err := r.query.Done(); err != nil {
		return facts.Gap{}, err
	}
	return facts.ReadGap(tx, class, day, note)
}

// readStandIn reads the page: the stand-ins who are already named, the absent teacher's leave, and the candidates for
// the days that remain open.
func readStandIn(r *request, d *ui.StandIn) error {
	return r.readState(func(tx *access.Scope) error {
		gap, err := readGap(r, tx)
		if err != nil {
			return err
		}
		d.Class, d.Dates = gap.Class.Name, uiDates(gap.Dates)
		d.Path = classPath(gap.Class.ID) + "/stand-in"
		d.Query = address("", "date", gap.First.String(), "note", r.query.Text("note"))
		for _, x := range gap.Named {
			d.Named = append(d.Named, ui.Duty{
				Dates: uiDates(x.Dates), ID: x.ID, Name: x.Teacher.Name,
				MayEnd: mayEnd(x.Duty, tx.Today()), RunsClass: x.RunsClass,
			})
		}

		if n, hasLeave := gap.Leave.Content.(attendance.Note); hasLeave {
			away, err := tx.User(n.UserID)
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

		d.Open = uiDates(gap.Open)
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
func pageBeforeStandIn(r *request, gap facts.Gap, d *ui.StandIn) ui.Link {
	path, _, _ := strings.Cut(d.Return, "?")
	if isBelow(path, "/people") && d.Away != "" {
		return ui.Link{Name: d.Away, Href: d.Return}
	}
	if path == firstPath {
		return ui.Link{Name: langOf(r.Request).Text("nav.today"), Href: d.Return}
	}
	if _, p := locate(path); p.item.Href == path && path != "" {
		return ui.Link{Name: langOf(r.Request).Text("hub." + p.item.Key), Href: d.Return}
	}
	return ui.Link{Name: d.Class, Href: classPath(gap.Class.ID)}
}

// keepCandidate keeps the teacher with this id selected when a refused form is shown again. id is "" for a new form.
func keepCandidate(all []ui.Candidate, id string) {
	if id == "" {
		return
	}
	for i, c := range all {
		all[i].Picked = fmt.Sprint(c.ID) == id
	}
}

// readCandidates returns the teachers who could stand in for a class on a day. Teachers who are at school come first,
// and teachers on leave last. Within each of these ranks, teachers without a class come first.
func readCandidates(tx *access.Scope, class uint64, day attendance.Day) (all []ui.Candidate, _ error) {
	teachers, err := people.ActiveTeachers(tx.ToOverseeStaff())
	if err != nil {
		return nil, err
	}
	busy, err := access.StandInsOn(tx.ReadTx, day)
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

	rank := func(c ui.Candidate) int {
		isOnLeave := c.Code != "" && !c.IsThere
		hasClass := len(c.Classes)+len(c.Covered) > 0
		return 4*oneIf(isOnLeave) + 2*oneIf(!c.IsThere) + oneIf(hasClass) // Each weight exceeds the sum of the rest.
	}
	slices.SortStableFunc(all, func(a, b ui.Candidate) int { return rank(a) - rank(b) })
	return all, nil
}

// readCandidate returns a teacher with her own classes, and with her attendance in the first session of the day.
func readCandidate(tx *access.Scope, u attendance.User, day attendance.Day) (ui.Candidate, error) {
	c := ui.Candidate{Choice: ui.Choice{ID: u.ID, Name: u.Name}}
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
		c.ArrivedAt = siteZone(tx.Params().Zone).local(m.ArrivedAt)
	case attendance.Sick, attendance.Excused, attendance.OnDuty:
		c.Code = m.Code.String()
	case attendance.NotYet, attendance.Absent, attendance.Unknown:
		c.IsAwaited = day == tx.Today()
	}
	return c, nil
}

// nameStandIn approves the leave, if the form offers that, and stores the chosen stand-in. If the form has the field
// alone, it only approves the leave.
func nameStandIn(r *request, in *form, _ *ui.StandIn) (next, error) {
	class, errClass := r.PathID()
	note, errNote := in.number("note_id", 63)
	seq, errSeq := in.number("seq", 63)
	if err := cmp.Or(errClass, errNote, errSeq); err != nil {
		return nil, err
	}
	// seq is the version of the leave note that the form has shown, or 0 if the form approves no leave.
	isAlone := in.values.Has("alone") && seq != 0
	if !isAlone && in.text("user_id") == "" {
		return nil, invalid.New("user_id", invalid.Missing)
	}

	if seq != 0 {
		if err := facts.ApproveLeave(r.Context(), r.Caller, in.keyFor("leave"), note, seq); err != nil {
			return nil, err
		}
	}
	if isAlone {
		return afterApprovalAlone(r, in, note)
	}

	duty := in.fact("user_id", "first", "last", "note_id")
	duty["kind"], duty["group_id"] = attendance.StandInDuty.String(), class
	duty["runs_class"] = in.values.Has("runs_class")
	saved, err := putDuty(r, in.keyFor("duty"), 0, duty)
	if err != nil {
		return nil, err
	}
	then, err := afterStandIn(r, in)
	if err != nil {
		return nil, err
	}
	return then.naming(saved), nil
}

// afterApprovalAlone redirects to the previous page, with a message about the leave that was approved without a
// stand-in.
func afterApprovalAlone(r *request, in *form, note uint64) (next, error) {
	var approved details
	_, err := r.Read(r.latest(), func(tx *access.Scope) error {
		leave, err := facts.Find(tx, facts.Ref{Kind: attendance.NoteFact, ID: note})
		if err != nil {
			return err
		}
		n, _ := leave.Content.(attendance.Note)
		approved.addNote(n)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return in.orReturn("approved_alone", done("/", "approved_alone")).naming(approved), nil
}

// afterStandIn redirects to the first class of the absent teacher that still lacks a stand-in on a day of her leave, or
// else to the previous page.
func afterStandIn(r *request, in *form) (next, error) {
	then := in.orReturn("stand_in", done("/", "stand_in"))
	_, err := r.Read(r.latest(), func(tx *access.Scope) error {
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
				then = done(classPath(class)+"/stand-in", "stand_in_next",
					"date", named.First.String(), "note", fmt.Sprint(named.Leave.ID), "return", r.inputs.Return)
				return nil
			}
		}
		return nil
	})
	return then, err
}

// gapParams returns the parameters with which the page is shown again after a form.
func gapParams(r *request) []string {
	return []string{"date", r.query.Text("date"), "note", r.query.Text("note"), "return", r.inputs.Return}
}

// setRunsClass saves whether a named stand-in runs her class.
func setRunsClass(r *request, in *form, _ *ui.StandIn) (next, error) {
	id, err := in.number("duty", 63)
	if err != nil || id == 0 {
		return nil, invalid.New("duty", invalid.NotID)
	}

	runs := in.values.Has("runs_class")
	saved, err := putDuty(r, in.keyFor(fmt.Sprint("runs.", id, ".", runs)), id, facts.Form{"runs_class": runs})
	if err != nil {
		return nil, err
	}
	if runs {
		return done(standInRoute, "stand_in_runs", gapParams(r)...).naming(saved), nil
	}
	return done(standInRoute, "stand_in_plain", gapParams(r)...).naming(saved), nil
}

// removeStandIn ends the duty in the field end, or deletes the one in the field delete. The page then offers another
// teacher.
func removeStandIn(r *request, in *form, _ *ui.StandIn) (next, error) {
	if in.values.Has("end") {
		ended, err := endYesterday(r, in)
		if err != nil {
			return nil, err
		}
		return done(standInRoute, "duty_ended", gapParams(r)...).naming(ended), nil
	}
	deleted, err := deleteWholeDuty(r, in)
	if err != nil {
		return nil, err
	}
	return done(standInRoute, "duty_deleted", gapParams(r)...).naming(deleted), nil
}

// readComingStandIns returns the caller's duties as a stand-in that have yet to begin, the earliest first.
func readComingStandIns(tx *access.Scope) (rows []ui.ComingStandIn, _ error) {
	all, err := tx.ComingStandIns()
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(all, func(a, b access.StandIn) int { return cmp.Compare(a.First, b.First) })
	for _, x := range all {
		rows = append(rows, ui.ComingStandIn{Dates: uiDates(x.Dates), Class: x.Class.Name, By: x.Namer.Name})
	}
	return rows, nil
}
