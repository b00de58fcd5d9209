package pages

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"slices"

	"hadir/attendance"
	"hadir/attendance/grade"
	"hadir/attendance/invalid"
	"hadir/attendance/names"
	"hadir/cluster"
	"hadir/httpapi/auth"
	"hadir/httpapi/web"
	"hadir/jobs"
	"hadir/school/access"
	"hadir/school/imports/roster"
	"hadir/school/problem"
	"hadir/ui"
)

// maxUpload leaves room for the other fields of the form. The reader of the file has the exact limit.
const maxUpload = roster.MaxBytes + 64<<10

func (s *Site) importForm(r *auth.Request) error { return s.showImport(r, http.StatusOK, ui.Import{}) }

// showImport shows the form, and links to the imports whose reports are still kept.
func (s *Site) showImport(r *auth.Request, status int, d ui.Import) error {
	if err := query(r).Done(); err != nil {
		return err
	}
	var live ui.Live
	err := readToday(r, cluster.Read{}, &live, func(_ *access.Scope, today attendance.Day) error {
		d.On = cmp.Or(d.On, today.String())
		return nil
	})
	if err != nil {
		return err
	}
	d.Counting = live.Counting
	for _, job := range s.Importer.Recent(r.Context()) {
		d.Recent = append(d.Recent, ui.RecentImport{Href: importsPath + job.ID, At: job.CreatedAt.In(live.Now.Location())})
	}
	return s.screen(r, status, "admin", d)
}

// postImport starts the dry run of a file. The job keeps the file, so that exactly what was checked is applied.
func (s *Site) postImport(r *auth.Request) error {
	fields, err := readUpload(r, "file", "on", "passwords", "deactivate_missing")
	d := ui.Import{On: string(fields["on"]), Passwords: string(fields["passwords"]), Deactivate: len(fields["deactivate_missing"]) > 0}
	on, notDay := attendance.ParseDay(d.On)
	if err == nil && notDay != nil {
		err = invalid.New("on", invalid.NotDay)
	}
	var job jobs.Job
	if err == nil {
		job, err = s.Importer.Start(r.Context(), r.Caller, fields["file"], roster.Options{
			DryRun: true, KeepFile: true, On: on, DeactivateMissing: d.Deactivate,
			GeneratePasswords: d.Passwords != "", ReplacePasswords: d.Passwords == "all",
		})
	}
	if err == nil {
		return r.Redirect(importsPath + job.ID)
	}
	return retry(r, "", err, func(form ui.Form, status int) error {
		d.Form = form
		for _, f := range problem.Of(err).Fields {
			if f.Name == "header" || f.Name == "file" {
				d.FileError = ui.Reason{Code: string(f.Code), Args: f.Args, Text: f.Error()}
			}
		}
		return s.showImport(r, status, d)
	})
}

// readUpload reads a form with files. It may have the known fields, each once.
func readUpload(r *auth.Request, known ...string) (map[string][]byte, error) {
	media, params, err := mime.ParseMediaType(r.HTTP.Header.Get("Content-Type"))
	if err != nil || media != "multipart/form-data" || params["boundary"] == "" {
		return nil, problem.New(problem.CodeUnsupportedType, "Send multipart/form-data.")
	}
	fields := make(map[string][]byte)
	parts := multipart.NewReader(r.HTTP.Body, params["boundary"])
	for range len(known) + 1 {
		var content []byte
		part, err := parts.NextPart()
		if errors.Is(err, io.EOF) {
			r.ReadWithin(0)
			return fields, nil
		}
		if err == nil {
			content, err = io.ReadAll(part)
		}
		if err != nil {
			return nil, web.BodyProblem(err)
		}
		name := part.FormName()
		if !slices.Contains(known, name) {
			break
		}
		if _, repeated := fields[name]; repeated {
			return nil, problem.InvalidField("", invalid.Repeated)
		}
		fields[name] = content
	}
	return nil, problem.InvalidField("", invalid.Unknown)
}

// withImport calls show with the import that the path names. Without one it shows the form, and why.
func (s *Site) withImport(r *auth.Request, show func(jobs.Job) error) error {
	if err := query(r).Done(); err != nil {
		return err
	}
	switch job, err := s.Importer.Jobs.Find(r.Context(), r.Var("job")); {
	case errors.Is(err, jobs.ErrAway):
		return s.showImport(r, http.StatusServiceUnavailable, ui.Import{Form: ui.Form{Problem: "import_away"}})
	case errors.Is(err, jobs.ErrUnknown), err == nil && job.Kind != roster.JobKind:
		return s.showImport(r, http.StatusNotFound, ui.Import{Form: ui.Form{Problem: "import_gone"}})
	case err != nil:
		return err
	default:
		return show(job)
	}
}

func (s *Site) importJob(r *auth.Request) error {
	return s.withImport(r, func(job jobs.Job) error { return s.showImportJob(r, http.StatusOK, job, ui.Form{}) })
}

// showImportJob shows the progress of an import, and then its report.
func (s *Site) showImportJob(r *auth.Request, status int, job jobs.Job, form ui.Form) error {
	d := ui.ImportJob{Form: form, Href: importsPath + job.ID}
	switch job.State {
	case jobs.Done:
		result, err := s.Importer.Result(r.Context(), r.Caller, job.ID)
		if err != nil {
			return err
		}
		if d.Report, err = uiReport(result); err != nil {
			return err
		}
	case jobs.Failed:
		d.Failure = job.Reason
	default:
		d.Done, d.Of = s.Live.JobProgress(job.ID)
		r.Header().Set("Refresh", "1")
	}
	return s.screen(r, status, "admin", d)
}

// confirmImport applies a dry run. If the form has changed how to read the file, it checks the file again instead, so
// that nothing is applied unseen.
func (s *Site) confirmImport(r *auth.Request) error {
	return s.withImport(r, func(dryRun jobs.Job) error {
		values, err := readForm(r)
		if err != nil {
			return err
		}
		checked, err := s.Importer.Result(r.Context(), r.Caller, dryRun.ID)
		if err != nil {
			return err
		}

		var job jobs.Job
		if mapping, changed := readMapping(values, checked); changed || values.Has("check") {
			job, err = s.Importer.Recheck(r.Context(), r.Caller, dryRun, mapping)
		} else {
			job, err = s.Importer.Confirm(r.Context(), r.Caller, dryRun, values.Get("confirm") != "")
		}
		if err != nil {
			return retry(r, "", err, func(form ui.Form, status int) error { return s.showImportJob(r, status, dryRun, form) })
		}
		return r.Redirect(importsPath + job.ID)
	})
}

// readMapping returns the mapping of a dry run with the changes that its form has made, and whether there are any.
func readMapping(values url.Values, checked roster.Result) (m roster.Mapping, changed bool) {
	m = checked.Mapping
	m.Columns = make(map[string]string)
	maps.Copy(m.Columns, checked.Mapping.Columns)
	for i, column := range checked.Columns {
		if field := values.Get(columnInput(i)); field != "" && field != column.Field {
			m.Columns[column.Title] = field
			changed = true
		}
	}
	if values.Has("role") {
		m.Role, _ = attendance.ParseRole(values.Get("role")) // The empty choice is no role.
		m.IgnoreHeadings = values.Has("ignore_headings")
	}
	if owner := values.Get("phone_owner"); owner != "" && owner != m.PhoneOwner {
		m.PhoneOwner = owner
		changed = true
	}
	return m, changed || m.Role != checked.Mapping.Role || m.IgnoreHeadings != checked.Mapping.IgnoreHeadings
}

func columnInput(i int) string { return fmt.Sprint("column-", i) }

// importTemplate sends an empty list in the language of the page.
func (s *Site) importTemplate(r *auth.Request) error {
	if err := query(r).Done(); err != nil {
		return err
	}
	name, titles := ui.ImportTemplate(langOf(r))
	file, err := roster.Template(titles)
	if err != nil {
		return err
	}
	r.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	return r.Send(http.StatusOK, web.MediaXLSX, file)
}

func uiReport(r roster.Result) (*ui.Report, error) {
	on, err := attendance.ParseDay(r.On)
	out := &ui.Report{
		DryRun: r.DryRun, On: on.Time(), KeptActive: r.KeptActive, Slips: r.Slips, NewGroups: r.NewGroups,
		IgnoredColumns: r.IgnoredColumns, IgnoredSheets: r.IgnoredSheets,
		Totals: []ui.Tally{
			{Name: "created", Count: r.Created}, {Name: "updated", Count: r.Updated}, {Name: "moved", Count: r.Moved},
			{Name: "unchanged", Count: r.Unchanged}, {Name: "deactivated", Count: r.Deactivated}, {Name: "error", Count: r.Errors},
		},
	}
	for _, section := range r.Sections() {
		var rows []ui.ImportRow
		for _, row := range section {
			rows = append(rows, uiImportRow(row))
		}
		if section[0].Status == roster.Refused {
			out.Refused = append(out.Refused, rows)
		} else {
			out.Changes = append(out.Changes, rows)
		}
	}
	out.CanApply = r.File != nil && len(out.Changes) > 0
	out.Warnings, out.Skipped = uiImportNotes(r.Warnings), uiImportNotes(r.SkippedRows)
	if r.DeactivatesMany() {
		out.Many = &ui.ManyDeactivated{Count: r.Deactivated, Of: r.Active}
	}
	if r.File != nil {
		out.Reading = uiReading(r)
	}
	if r.File != nil && len(r.PhoneColumns) > 0 {
		out.Whose = &ui.WhosePhone{Columns: r.PhoneColumns, Owner: r.Mapping.PhoneOwner, Owners: roster.PhoneOwners()}
	}
	out.Guardians = r.Guardians
	return out, err
}

func uiReading(r roster.Result) *ui.ImportReading {
	out := &ui.ImportReading{IgnoreHeadings: r.Mapping.IgnoreHeadings}
	if r.Mapping.Role != 0 {
		out.Role = r.Mapping.Role.String()
	}
	if r.Fault != nil {
		out.Fault = uiReason(r.Fault.Code, r.Fault.Args, r.Fault.Field+" "+r.Fault.Reason)
	}
	for _, t := range r.Tables {
		out.Tables = append(out.Tables, ui.ImportTable{
			Sheet: t.Sheet, Line: t.Line, Rows: t.Rows, Role: t.Role, Class: t.Class, Leavers: t.Leavers,
		})
	}
	fields := roster.Fields()
	for i, c := range r.Columns {
		column := ui.ImportColumn{
			Input: columnInput(i), Title: c.Title, Example: r.Examples[c.Title], Field: c.Field, Choices: fields,
		}
		if c.Field == roster.Ignore {
			out.Unused = append(out.Unused, column)
		} else {
			out.Used = append(out.Used, column)
		}
	}
	return out
}

func uiImportNotes(notes []roster.Note) (kinds [][]ui.ImportRow) {
	for _, kind := range roster.ByKind(notes) {
		var rows []ui.ImportRow
		for _, n := range kind {
			row := ui.ImportRow{
				Person: ui.Person{Name: n.Text}, Field: n.Field, Reason: uiReason(n.Code, n.Args, n.Reason),
				LeftOut: n.LeftOut,
			}
			if n.Line != 0 {
				row.Place = n.Place()
			}
			rows = append(rows, row)
		}
		kinds = append(kinds, rows)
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

func uiImportRow(row roster.Row) ui.ImportRow {
	out := ui.ImportRow{
		Person: ui.Person{ID: row.ID, Name: row.Name, Login: row.Login, Role: row.Role}, Status: string(row.Status),
		OldName: row.OldName, Class: row.Class, OldClass: row.OldClass, Changed: row.Changed,
		Field: row.Field, Reason: uiReason(row.Code, row.Args, row.Reason),
	}
	if row.Line != 0 {
		out.Place = row.Place()
	}
	return out
}

// slips shows the generated passwords of an import, to be printed and cut apart.
func (s *Site) slips(r *auth.Request) error {
	return s.withImport(r, func(job jobs.Job) error {
		result, err := s.Importer.Result(r.Context(), r.Caller, job.ID)
		if err != nil {
			return err
		}
		names.Sort(result.Items, func(row roster.Row) string { return row.Name })
		byClass := make(map[string][]ui.Slip)
		for _, row := range result.Items {
			if row.Role != attendance.Student.String() {
				row.Class = "" // the password of a teacher must not reach the class
			}
			if row.Password != "" {
				slip := ui.Slip{Name: row.Name, Class: row.Class, Login: row.Login, Password: row.Password}
				byClass[row.Class] = append(byClass[row.Class], slip)
			}
		}
		d := ui.Slips{
			Back: importsPath + job.ID, Address: s.printedURL(r), Classes: slices.Collect(maps.Values(byClass)),
		}
		grade.Sort(d.Classes, func(class []ui.Slip) string { return class[0].Class })
		return s.screen(r, http.StatusOK, "admin", d)
	})
}
