package rest

import (
	"cmp"
	"net/http"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// A recap is the attendance report for a month or a semester, with one sheet for each group and one row for each
// person. Closing a month stores its results as a numbered revision. A session is "not taken" if its attendance is
// unknown. The field incomplete lists the reasons why check-ins may be missing.

type recapJSON struct {
	Items []sheetJSON `json:"items"`
	web.Freshness
	Incomplete incomplete.Reasons `json:"incomplete"`
}

type sheetJSON struct {
	GroupID     uint64         `json:"group_id"`
	Name        string         `json:"name"`
	From        string         `json:"from"`
	To          string         `json:"to"`
	Revision    uint32         `json:"revision"`
	Fingerprint string         `json:"fingerprint,omitempty"`
	Partial     bool           `json:"partial,omitempty"`
	Revisions   []closingJSON  `json:"revisions"`
	Rows        []rowJSON      `json:"rows"`
	Totals      totalsJSON     `json:"totals"`
	NotTaken    []notTakenJSON `json:"not_taken"`
}

type notTakenJSON struct {
	Date    string `json:"date"`
	Session uint8  `json:"session"`
}

func jsonNotTaken(all recap.NotTaken) []notTakenJSON {
	out := make([]notTakenJSON, len(all))
	for i, s := range all {
		out[i] = notTakenJSON{s.Day.String(), s.Number}
	}
	return out
}

// closingJSON is one revision of a closed month. Its fingerprint identifies the stored results.
type closingJSON struct {
	GroupID     uint64   `json:"group_id"`
	Month       string   `json:"month"`
	Revision    uint32   `json:"revision"`
	Fingerprint string   `json:"fingerprint"`
	At          web.Time `json:"at"`
	Reason      string   `json:"reason"`
}

// rowJSON is one person's row. NIS is the school's own student number, and NISN the national student number.
type rowJSON struct {
	UserID   uint64         `json:"user_id"`
	NIS      string         `json:"nis"`
	NISN     string         `json:"nisn"`
	Name     string         `json:"name"`
	Sex      string         `json:"sex"`
	Days     [][]string     `json:"days,omitempty"`
	Totals   totalsJSON     `json:"totals"`
	NotTaken []notTakenJSON `json:"not_taken,omitempty"`
	Minutes  *minutesJSON   `json:"minutes,omitempty"`

	ReportCard *reportCardJSON `json:"report_card,omitempty"`
}

// reportCardJSON contains the numbers of the printed report card. Unlike totalsJSON, they include the totals that a
// teacher has copied from a paper register, or from a former school's letter.
type reportCardJSON struct {
	Sick     float64       `json:"sick"`
	Excused  float64       `json:"excused"`
	Absent   float64       `json:"absent"`
	NotTaken float64       `json:"not_taken"`
	Earlier  []earlierJSON `json:"earlier_totals"`
	Since    string        `json:"covered_from"`
}

type earlierJSON struct {
	First   string `json:"first"`
	Last    string `json:"last"`
	Sick    int32  `json:"sick"`
	Excused int32  `json:"excused"`
	Absent  int32  `json:"absent"`
}

func jsonReportCard(row recap.Row) *reportCardJSON {
	t := row.Totals
	return &reportCardJSON{
		Sick: t[attendance.Sick].Days(), Excused: t[attendance.Excused].Days(), Absent: t[attendance.Absent].Days(),
		NotTaken: t[attendance.Unknown].Days(), Earlier: jsonEarlier(row.Earlier),
		Since: row.UnbrokenSince().String(),
	}
}

func jsonEarlier(all []attendance.EarlierTotals) []earlierJSON {
	out := make([]earlierJSON, len(all))
	for i, x := range all {
		out[i] = earlierJSON{x.First.String(), x.Last.String(), x.Sick, x.Excused, x.Absent}
	}
	return out
}

type totalsJSON struct {
	Present      float64 `json:"present"`
	Late         float64 `json:"late"`
	Sick         float64 `json:"sick"`
	Excused      float64 `json:"excused"`
	OnDuty       float64 `json:"on_duty"`
	Absent       float64 `json:"absent"`
	Unknown      float64 `json:"unknown"`
	SchoolDays   float64 `json:"school_days"`
	Percent      int     `json:"percent"`
	ExactPercent float64 `json:"exact_percent"`
}

// jsonTotals converts totals for the API. An unknown day counts in no other number.
func jsonTotals(t attendance.Totals) totalsJSON {
	return totalsJSON{
		Present: t[attendance.Present].Days(), Late: t[attendance.Late].Days(), Sick: t[attendance.Sick].Days(),
		Excused: t[attendance.Excused].Days(), OnDuty: t[attendance.OnDuty].Days(),
		Absent: t[attendance.Absent].Days(), Unknown: t[attendance.Unknown].Days(),
		SchoolDays: t.SchoolDays().Days(), Percent: t.Rate(100), ExactPercent: recap.ExactPercent(t),
	}
}

func jsonClosings(all []attendance.Closing) []closingJSON {
	out := make([]closingJSON, len(all))
	for i, x := range all {
		month := x.Month.Time().Format(attendance.MonthLayout)
		out[i] = closingJSON{x.GroupID, month, x.Revision, x.Fingerprint(), web.Time(x.At), x.OwnReason()}
	}
	return out
}

func jsonSheet(printed recap.Sheet) sheetJSON {
	s := printed.Recorded() // The API's totals omit the earlier totals from paper. Only the report card includes them.
	out := sheetJSON{
		GroupID: s.GroupID, Name: s.Name, From: s.Days.Since.String(), To: (s.Days.Until - 1).String(), Revision: s.Revision,
		Revisions: jsonClosings(s.Revisions), Rows: make([]rowJSON, len(s.Rows)), Totals: jsonTotals(s.Totals),
		Partial: s.IsPartial, NotTaken: jsonNotTaken(s.NotTaken),
	}
	if x, ok := s.Closing(); ok {
		out.Fingerprint = x.Fingerprint()
	}
	for i, row := range s.Rows {
		out.Rows[i] = rowJSON{
			row.ID, row.NIS, row.NISN, row.Name, row.Sex.String(), nil, jsonTotals(row.Totals),
			jsonNotTaken(row.NotTaken), nil, nil,
		}
		if s.View == recap.ReportCard {
			out.Rows[i].ReportCard = jsonReportCard(printed.Rows[i])
		}
		if s.HasMinutes {
			out.Rows[i].Minutes = new(minutesJSON(row.Minutes))
		}
		if s.View == recap.Days {
			out.Rows[i].Days = jsonCodes(row.Days)
		}
	}
	return out
}

// jsonCodes returns the attendance codes of each day's sessions.
func jsonCodes(days []attendance.DayCodes) [][]string {
	out := make([][]string, len(days))
	for i, day := range days {
		out[i] = []string{}
		for _, code := range day.Unpadded() {
			out[i] = append(out[i], code.String())
		}
	}
	return out
}

// readRecap reads which sheets a request asks for, and in which form. It uses s only for today's date.
func readRecap(r *auth.Request, q *input.Query, s *access.Scope) (recap.Report, error) {
	report := recap.Report{Selection: recap.ReadSelection(q, s.Today()), Lang: fileLanguage(q)}
	if form, isFile := fileForm(r, q); isFile {
		report.Format, report.Spreadsheet = form.Extension(), form == sheet.SpreadsheetCSV
	}
	return report, q.Done()
}

func (a *API) getRecap(r *auth.Request) error {
	q := r.FreshQuery(recap.Params("format", "lang", "spreadsheet")...)
	var spec recap.Report
	var sheets []recap.Sheet
	missing := r.Incomplete()
	fresh, err := r.Read(q.Fresh(), func(s *access.Scope) (err error) {
		if spec, err = readRecap(r, q, s); err == nil {
			sheets, err = recap.Read(r.Context(), s, spec.Selection)
		}
		return err
	})
	if err != nil {
		return err
	}
	if spec.Format != "" {
		tables := spec.Tables(sheets, missing.On(spec.Days), a.Language(spec.Lang))
		return a.sendTables(r, spec.Filename(spec.Form()), spec.Form(), fresh, tables...)
	}
	out := recapJSON{make([]sheetJSON, len(sheets)), web.FreshnessOf(fresh), missing.On(spec.Days)}
	for i, s := range sheets {
		out.Items[i] = jsonSheet(s)
	}
	return r.SendJSON(http.StatusOK, out)
}

// postClosing closes a month.
func postClosing(r *auth.Request) error {
	in := r.ReadJSON()
	group, month := in.ID("group_id"), in.RequiredText("month", attendance.MaxName)
	days, ok := attendance.ParseMonth(month)
	if !ok && !in.IsWrong("month") {
		in.Wrong("month", invalid.NotMonth)
	}
	reason, _ := in.Text("reason", attendance.MaxName)
	if err := in.Done(); err != nil {
		return err
	}
	missing := r.Incomplete().On(days)
	last, err := recap.Close(r.Context(), r.Caller, recap.Selection{GroupID: group, Days: days, View: recap.Days}, reason)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, map[string]any{"items": jsonClosings(last), "incomplete": missing})
}

// postRecapReport starts a background job that writes a recap to a file.
func (a *API) postRecapReport(r *auth.Request) error {
	q := r.FreshQuery(recap.Params("format", "lang", "spreadsheet")...)
	var spec recap.Report
	fresh, err := r.Read(q.Fresh(), func(s *access.Scope) (err error) {
		if q.Text("format") == "json" {
			q.Wrong("format", invalid.Choice, "csv, xlsx")
		}
		spec, err = readRecap(r, q, s)
		return err
	})
	if err != nil {
		return err
	}
	spec.Format = cmp.Or(spec.Format, sheet.XLSX.Extension())
	// The job may run on another node, which must first apply everything that this node has read or acknowledged.
	spec.MinIndex = max(fresh.Index, a.Node.Acknowledged())
	job, err := spec.Start(r.Context(), a.Jobs, r.Caller)
	if err != nil {
		return err
	}
	return a.sendStarted(r, job)
}
