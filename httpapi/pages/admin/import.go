package admin

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/checklist"
	"github.com/hadir-school/hadir/school/undo"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the pages that import people from a spreadsheet. An upload starts a dry run as a background job.
// The job's page shows its progress, and then a preview of the changes. Confirming the preview starts a second job,
// which applies the same file. Afterwards the generated passwords can be printed on slips of paper.

func (s *Pages) importRoutes() []auth.Route {
	p, job := s.importPage(), page.New(s.Site, "admin", s.readImportJob, ui.ExpandField)
	return []auth.Route{
		page.Get(paths.Import, access.Admins, p.Show),
		page.Get(paths.Import+"/template", access.Admins, p.Download(importTemplate)),
		page.Upload(paths.Import, maxUpload, p.Upload(s.startImport)),
		page.Get(paths.Imports+"{job}", access.Admins, job.Show),
		page.Post(paths.Imports+"{job}", access.Admins, job.Form(s.confirmImport)),
		page.Get(paths.Imports+"{job}/slips", access.Admins,
			page.New(s.Site, "admin", s.readSlips, page.WithParts()...).Show),
	}
}

// maxUpload leaves room for the other fields of the form. Package roster enforces the exact limit for the file.
const maxUpload = roster.MaxBytes + 64<<10

func (s *Pages) importPage() page.Page[Import] {
	return page.New(s.Site, "admin", s.readImport, "list", "on")
}

// readImport reads the upload form, and the links to the imports whose reports are still kept. The date defaults to
// today, or to the first day of the new school year if that day is known and still ahead. With list=teachers, new
// people are teachers, and the form proposes to generate passwords, because teachers sign in.
func (s *Pages) readImport(r *page.Request, d *Import) error {
	if r.Params.Text("list") == "teachers" {
		d.Passwords, d.IsTeachers = "missing", true
	}
	if on, ok := r.Params.Day("on"); ok { // The report of a wrong import links here with its date.
		d.On = on.String()
	}

	var live ui.Live
	if err := r.ReadLive(&live, func(tx *access.Scope, today attendance.Day) error {
		year, err := checklist.ReadYear(tx)
		if err != nil {
			return err
		}
		d.On, d.HasGate = cmp.Or(d.On, max(today, year.FirstDay).String()), settings.Gate.IsOn(tx)
		return nil
	}); err != nil {
		return err
	}
	d.Counting = live.Counting
	for _, job := range s.Importer.Recent(r.Context()) {
		at := job.CreatedAt.In(live.Now.Location())
		d.Recent = append(d.Recent, RecentImport{Href: paths.Imports + job.ID, At: at})
	}
	return nil
}

// startImport starts the dry run of a file. The job keeps the file, so that exactly what was checked is applied.
func (s *Pages) startImport(r *page.Request, _ *page.Form, d *Import) (page.Next, error) {
	fields, err := page.ReadUpload(r, "file", "on", "passwords", "deactivate_missing", "list")
	if err != nil {
		return nil, err
	}
	d.On, d.Passwords = string(fields["on"]), string(fields["passwords"])
	d.Deactivate, d.IsTeachers = len(fields["deactivate_missing"]) > 0, string(fields["list"]) == "teachers"
	on, err := attendance.ParseDay(d.On)
	if err != nil {
		return nil, invalid.New("on", invalid.NotDay)
	}

	options := roster.Options{
		DryRun: true, KeepFile: true, On: on, DeactivateMissing: d.Deactivate,
		GeneratePasswords: d.Passwords != "", ReplacePasswords: d.Passwords == "all",
		FirstDays: roster.KeepFirstDays, FileName: string(fields[page.FileNameField]),
	}
	if d.IsTeachers {
		options.Mapping.Role = attendance.Teacher
	}
	job, err := s.Importer.Start(r.Context(), r.Caller, fields["file"], options)
	if err == nil {
		return page.GoTo(paths.Imports + job.ID), nil
	}
	for _, f := range problem.Of(err).Fields {
		if f.Name == "header" || f.Name == "file" {
			d.FileError = ui.Reason{Code: string(f.Code), Args: f.Args, Text: f.Error()}
		}
	}
	return nil, err
}

// findImport returns the import job that the path names. If it cannot, the result named instead shows an error page.
func (s *Pages) findImport(r *page.Request) (job jobs.Job, instead page.Next) {
	if err := r.Params.Done(); err != nil {
		return job, page.ErrorPage(err)
	}
	var d Import
	job, err := s.Importer.Jobs.Find(r.Context(), r.Var("job"))
	switch {
	case errors.Is(err, jobs.ErrAway):
		d.Form.Problem = "import_away"
		return job, s.importPage().ShowWith(http.StatusServiceUnavailable, d)
	case errors.Is(err, jobs.ErrUnknown), err == nil && job.Kind != roster.JobKind:
		d.Form.Problem = "import_gone"
		return job, s.importPage().ShowWith(http.StatusNotFound, d)
	case err != nil:
		return job, page.ErrorPage(err)
	}
	return job, nil
}

// readImportJob reads the progress of an import, and then its report.
func (s *Pages) readImportJob(r *page.Request, d *ImportJob) error {
	lists := r.ReadLongLists(paths.Imports + r.Var("job"))
	job, instead := s.findImport(r)
	if instead != nil {
		return instead(r)
	}
	d.Href = paths.Imports + job.ID
	switch job.State {
	case jobs.Done:
		result, err := s.Importer.Result(r.Context(), r.Caller, job.ID)
		if err != nil {
			return err
		}
		hasGate, err := hasGate(r)
		if err != nil {
			return err
		}
		if d.Report, err = uiReport(result, hasGate, lists); err != nil {
			return err
		}
		if !result.DryRun || result.IsPartial {
			return s.readImported(r, job, result, d)
		}
	case jobs.Failed:
		d.Failure = job.Reason
	default:
		d.Progress = r.ProgressOf(job.ID)
	}
	return nil
}

// readImported reads from which file, when and by whom people were imported, and whether that can be undone.
func (s *Pages) readImported(r *page.Request, job jobs.Job, result roster.Result, d *ImportJob) error {
	var live ui.Live
	if err := r.ReadLive(&live, func(tx *access.Scope, _ attendance.Day) error {
		owner, err := tx.Profile(job.Owner)
		if err != nil {
			return err
		}
		d.Origin.By = owner.Name
		if result.Seq == 0 {
			return nil
		}

		d.IsUndone = tx.IsUndone(result.Seq)
		if d.IsUndone {
			return readKeptPasswords(tx, result, d)
		}
		isOffered, err := undo.Offered(tx, undo.Press(result.Seq))
		if err != nil || !isOffered {
			return err
		}
		plan, err := undo.Read(tx, undo.Press(result.Seq))
		if err != nil {
			return err
		}
		if plan.Reverted() > 0 {
			d.Undo = ui.Undo{Seq: result.Seq, Label: "import.undo"}
		}
		d.IsInUse = plan.HasLaterChanges()
		return nil
	}); err != nil {
		return err
	}
	d.Origin.File, d.Origin.At = result.FileName, job.CreatedAt.In(live.Now.Location())
	return s.AddNextStep(r)
}

// readKeptPasswords reads which of the passwords of an undone import still apply.
func readKeptPasswords(tx *access.Scope, result roster.Result, d *ImportJob) error {
	plan, err := undo.Read(tx, undo.Press(result.Seq))
	if err != nil {
		return err
	}
	slips, err := rowsWithSlips(tx, result)
	if err != nil {
		return err
	}
	d.KeepsPasswords, d.KeepsSlips = plan.KeptPasswords() > 0, len(slips) > 0
	return nil
}

// confirmImport applies a dry run. If the form has changed an answer or how to read the file, it checks the file again
// instead, so that nothing is applied unseen.
func (s *Pages) confirmImport(r *page.Request, in *page.Form, _ *ImportJob) (page.Next, error) {
	dryRun, instead := s.findImport(r)
	if instead != nil {
		return instead, nil
	}
	checked, err := s.Importer.Result(r.Context(), r.Caller, dryRun.ID)
	if err != nil {
		return page.ErrorPage(err), nil
	}

	var job jobs.Job
	if choices, changed := readChoices(in.Values, checked); changed || in.Values.Has("check") {
		job, err = s.Importer.Recheck(r.Context(), r.Caller, dryRun, choices)
	} else {
		job, err = s.Importer.Confirm(r.Context(), r.Caller, dryRun, readConsent(in, checked))
	}
	if err != nil {
		return nil, err
	}
	return page.GoTo(paths.Imports + job.ID), nil
}

// hasGate reports whether the school's pupils check in at a gate. Only such a school uses cards.
func hasGate(r *page.Request) (has bool, err error) {
	err = r.ReadState(func(tx *access.Scope) error {
		has = settings.Gate.IsOn(tx)
		return nil
	})
	return has, err
}

// importTemplate returns an empty list in the language of the page.
func importTemplate(r *page.Request) (page.Attachment, error) {
	hasGate, err := hasGate(r)
	if err != nil {
		return page.Attachment{}, err
	}
	lang := page.LangOf(r.Request)
	name, titles := ImportTemplate(lang)
	titles = slices.DeleteFunc(titles, func(title string) bool {
		return !hasGate && strings.EqualFold(title, lang.Text("field.card"))
	})
	file, err := roster.Template(titles)
	if err != nil {
		return page.Attachment{}, err
	}
	return page.Attachment{
		Name: name, MediaType: web.MediaXLSX, Size: int64(len(file)), Content: bytes.NewReader(file),
	}, nil
}

// uiReport returns the report of an import or of its dry run: the totals, the changed and refused rows, the warnings,
// and the questions that the administrator must answer before applying the file.
func uiReport(r roster.Result, hasGate bool, lists *page.LongLists) (*Report, error) {
	on, err := attendance.ParseDay(r.On)
	if err != nil {
		return nil, err
	}
	open := r.OpenQuestions()
	out := &Report{
		IsOutdated: r.IsOutdated, IsPartial: r.IsPartial, Homerooms: uiHomerooms(r), Phones: uiPhones(r),
		DryRun: r.DryRun, On: on.Time(), KeptActive: r.KeptActive, Slips: r.Slips, NewGroups: r.NewGroups,
		IgnoredSheets: r.IgnoredSheets, FirstDays: uiFirstDays(r),
		Totals: []ui.Tally{
			{Name: "created.student", Count: r.CreatedAs(attendance.Student)},
			{Name: "created.teacher", Count: r.CreatedAs(attendance.Teacher)},
			{Name: "created.admin", Count: r.CreatedAs(attendance.Admin)},
			{Name: "updated", Count: r.Updated}, {Name: "moved", Count: r.Moved},
			{Name: "unchanged", Count: r.Unchanged}, {Name: "deactivated", Count: r.Deactivated},
			{Name: "error", Count: r.Errors - open}, {Name: "open", Count: open},
		},
	}
	out.Questions = uiImportQuestions(r, lists)
	if out.Questions.Open > 0 { // The answers decide who is missing.
		out.KeptActive = 0
	}
	for i, section := range r.Sections() {
		if section[0].Code == invalid.LikelyMatch && r.File != nil { // The questions show these rows.
			continue
		}
		var rows []ImportRow
		for _, row := range section {
			rows = append(rows, uiImportRow(row))
		}
		list := uiImportList(lists, fmt.Sprint("rows-", i), rows)
		if section[0].Status == roster.Refused {
			out.Refused = append(out.Refused, list)
		} else {
			out.Changes = append(out.Changes, list)
		}
	}
	// Only a dry run keeps its file, so r.File is nil after the import was applied.
	out.CanApply = r.File != nil && len(out.Changes) > 0 && open == 0
	out.Role = listRole(r)
	out.NewRole, out.Count = countChanges(r)
	out.KeepsPlaces = len(r.Homerooms) == 0 && !slices.ContainsFunc(r.Items, changesPlace)
	if ids := r.CreatedIDs(); len(ids) > 0 {
		out.Created, out.CreatedHref = len(ids), page.URL(paths.People, idsParam, page.RangesOf(ids).String())
	}

	warnings := slices.DeleteFunc(slices.Clone(r.Warnings), isKeptFirstDay) // See out.FirstDays.

	if out.CanApply { // The form lists these people above their checkboxes.
		out.Ticks = uiImportTicks(r)
		warnings = slices.DeleteFunc(warnings, func(d roster.Diagnostic) bool {
			return roster.NeedOf(d.Code) != ""
		})
	}
	out.Warnings = uiImportDiagnostics(lists, "warnings-", warnings)
	out.Skipped = uiImportDiagnostics(lists, "skipped-", r.SkippedRows)
	if r.File != nil {
		out.Reading = uiReading(r, hasGate)
	}
	if r.File != nil && len(r.PhoneColumns) > 0 {
		out.Whose = &WhosePhone{Columns: r.PhoneColumns, Owner: r.Mapping.PhoneOwner, Owners: roster.PhoneOwners()}
	}
	out.Guardians = r.Guardians
	out.Past, err = schoolday.PastChangesView(r.Impact)
	return out, err
}

// changesPlace reports whether a row gives an existing person another class or role, or deactivates the person.
func changesPlace(row roster.Row) bool {
	return row.Status == roster.Moved || row.Status == roster.Deactivated || row.OldRole != "" ||
		slices.Contains(row.Changed, "class") || row.MovesFirstDay()
}

// countChanges returns the number of people who change, and their role if all of them are new pupils or new teachers.
func countChanges(r roster.Result) (role string, count int) {
	count = r.Created + r.Updated + r.Moved + r.Deactivated
	for _, role := range []attendance.Role{attendance.Student, attendance.Teacher} {
		if count > 0 && r.CreatedAs(role) == count {
			return role.String(), count
		}
	}
	return "", count
}

// listRole returns "student" if a file lists only pupils, and "teacher" if it lists only staff. Otherwise it returns
// "".
func listRole(r roster.Result) string {
	hasPupils, hasStaff := false, r.Mapping.Role == attendance.Teacher
	for _, row := range r.Items {
		if row.Status == roster.Refused {
			continue
		}
		isPupil := row.Role == attendance.Student.String()
		hasPupils, hasStaff = hasPupils || isPupil, hasStaff || !isPupil
	}

	switch {
	case hasPupils == hasStaff:
		return ""
	case hasPupils:
		return attendance.Student.String()
	}
	return attendance.Teacher.String()
}

// uiImportList returns a list of rows, which must not be empty. When a long list is shortened to names, a row with an
// error or a warning still shows its position in the file.
func uiImportList(lists *page.LongLists, id string, rows []ImportRow) ImportList {
	list := ImportList{ID: id, First: rows[0]}
	list.Rows, list.Rest = page.Shorten(lists, id, rows, func(row ImportRow) page.ListEntry {
		e := page.ListEntry{Class: page.ChangeOf(row.OldClass, row.Class), Name: page.ChangeOf(row.OldName, row.Name)}
		if row.Reason.Code != "" {
			e.Name = page.WithNote(e.Name, row.Place)
		}
		return e
	})
	return list
}

// uiImportDiagnostics returns one list for each kind of diagnostic. The ids of the lists begin with prefix.
func uiImportDiagnostics(lists *page.LongLists, prefix string, notes []roster.Diagnostic) (kinds []ImportList) {
	for i, kind := range roster.ByKind(notes) {
		var rows []ImportRow
		for _, n := range kind {
			row := ImportRow{
				Person: ui.Person{Name: n.Text}, Field: n.Field, Reason: uiReason(n.Code, n.Args, n.Reason),
				LeftOut: n.LeftOut,
			}
			if n.Line != 0 {
				row.Place = n.Place()
			}
			rows = append(rows, row)
		}
		kinds = append(kinds, uiImportList(lists, fmt.Sprint(prefix, i), rows))
	}
	return kinds
}

func uiReason(code invalid.Code, args []string, text string) ui.Reason {
	reason := ui.Reason{Code: string(code), Text: text}
	for _, arg := range args {
		reason.Args = append(reason.Args, arg)
	}
	return reason
}

func uiImportRow(row roster.Row) ImportRow {
	out := ImportRow{
		Person: ui.Person{ID: row.ID, Name: row.Name, Login: row.Login, Role: row.Role, NonTeaching: row.NonTeaching},
		Status: string(row.Status), OldName: row.OldName, Class: row.Class, OldClass: row.OldClass,
		Changed: row.Changed, Field: row.Field, Reason: uiReason(row.Code, row.Args, row.Reason),
	}
	if row.Line != 0 {
		out.Place = row.Place()
	}
	return out
}
