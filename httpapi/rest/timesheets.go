package rest

import (
	"net/http"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/reports/timesheet"
)

// This file serves GET /timesheets: the working time of each member of staff, by day and in total. A day consists of
// sessions, such as a morning and an evening shift. The field incomplete lists the reasons why check-ins may be
// missing.

type timesheetsJSON struct {
	Month  string          `json:"month"`
	From   string          `json:"from"`
	To     string          `json:"to"`
	Items  []timesheetJSON `json:"items"`
	Totals workTotalsJSON  `json:"totals"`
	web.Freshness
	Incomplete incomplete.Reasons `json:"incomplete"`
}

// timesheetJSON is one person's timesheet. NIP is the Indonesian civil servant number.
//
// Closing a month stores its results as a numbered revision, which Fingerprint identifies. Changed means that the
// results differ from the last revision. Signed contains the minutes in that revision. IsComputed means that the
// revision has no minutes, so it covers only the attendance codes.
type timesheetJSON struct {
	UserID      uint64         `json:"user_id"`
	Name        string         `json:"name"`
	NIP         string         `json:"nip"`
	Revision    uint32         `json:"revision"`
	Fingerprint string         `json:"fingerprint,omitempty"`
	Changed     bool           `json:"changed,omitempty"`
	Partial     bool           `json:"partial,omitempty"`
	Days        []workDayJSON  `json:"days,omitempty"`
	Totals      workTotalsJSON `json:"totals"`

	IsComputed bool         `json:"minutes_computed,omitempty"`
	Signed     *minutesJSON `json:"signed_minutes,omitempty"`
}

type minutesJSON struct {
	Worked attendance.Minute `json:"worked_minutes"`
	Late   attendance.Minute `json:"late_minutes"`
	Early  attendance.Minute `json:"left_early_minutes"`
}

type workDayJSON struct {
	Date     string            `json:"date"`
	Worked   attendance.Minute `json:"worked_minutes"`
	Sessions []workJSON        `json:"sessions"`
}

// workJSON is one session of a day. Stays are the spans between a check-in and a check-out.
type workJSON struct {
	Code       string            `json:"code"`
	Kind       string            `json:"kind"`
	ArrivedAt  web.Time          `json:"arrived_at"`
	LeftAt     web.Time          `json:"left_at"`
	Late       attendance.Minute `json:"late_minutes"`
	LeftEarly  attendance.Minute `json:"left_early_minutes"`
	Worked     attendance.Minute `json:"worked_minutes"`
	Break      attendance.Minute `json:"break_minutes"`
	NoCheckOut bool              `json:"no_check_out"`
	Running    bool              `json:"running"`
	Corrected  bool              `json:"corrected"`
	Stays      []stayJSON        `json:"stays"`
	Doubtful   []doubtfulJSON    `json:"doubtful"`
	Remote     []remoteJSON      `json:"remote,omitempty"`
}

// remoteJSON is a check-in that may have been made away from school.
type remoteJSON struct {
	At  web.Time `json:"at"`
	Why string   `json:"why"`
}

type stayJSON struct {
	From  web.Time `json:"from"`
	Until web.Time `json:"until"`
}

// doubtfulJSON is a check-in that does not fit the others. TakenAs is the direction, in or out, that was inferred for
// it, or "" if it was not counted.
type doubtfulJSON struct {
	At      web.Time `json:"at"`
	TakenAs string   `json:"taken_as"`
}

type workTotalsJSON struct {
	WorkDays        float64           `json:"work_days"`
	Present         float64           `json:"present"`
	Late            float64           `json:"late"`
	Sick            float64           `json:"sick"`
	Excused         float64           `json:"excused"`
	AnnualLeave     float64           `json:"annual_leave"`
	OfficialTravel  float64           `json:"official_travel"`
	OnDuty          float64           `json:"on_duty"`
	Absent          float64           `json:"absent"`
	Unknown         float64           `json:"unknown"`
	LateMinutes     attendance.Minute `json:"late_minutes"`
	EarlyMinutes    attendance.Minute `json:"left_early_minutes"`
	Worked          attendance.Minute `json:"worked_minutes"`
	WorkedOnDaysOff attendance.Minute `json:"days_off_minutes"`
	Break           attendance.Minute `json:"break_minutes"`
	NoCheckOuts     int               `json:"no_check_outs"`
	Doubtful        int               `json:"doubtful"`
	Remote          int               `json:"remote,omitempty"`
}

// jsonWorkTotals converts totals for the API. An unknown day counts neither as absent nor as a work day.
func jsonWorkTotals(t timesheet.Totals) workTotalsJSON {
	days := func(k timesheet.Kind) float64 { return t.Days[k].Days() }
	return workTotalsJSON{
		WorkDays: t.WorkDays().Days(), Present: days(timesheet.Present), Late: days(timesheet.Late),
		Sick: days(timesheet.Sick), Excused: days(timesheet.Excused), AnnualLeave: days(timesheet.AnnualLeave),
		OfficialTravel: days(timesheet.OfficialTravel), OnDuty: days(timesheet.OnDuty),
		Absent: days(timesheet.Absent), Unknown: days(timesheet.Unknown),
		LateMinutes: t.Late, EarlyMinutes: t.Early, Worked: t.Worked, WorkedOnDaysOff: t.WorkedOnDaysOff,
		NoCheckOuts: t.NoCheckOuts, Doubtful: t.Doubtful, Remote: t.Remote, Break: t.Break,
	}
}

func jsonWorkDay(d timesheet.Day) workDayJSON {
	out := workDayJSON{d.Date.String(), d.Totals().Worked, make([]workJSON, len(d.Sessions))}
	for i, s := range d.Sessions {
		out.Sessions[i] = jsonWork(s)
	}
	return out
}

func jsonWork(s timesheet.Session) workJSON {
	out := workJSON{
		Code: s.Code.String(), Kind: s.Kind.String(), ArrivedAt: web.Time(s.ArrivedAt), LeftAt: web.Time(s.LeftAt),
		Late: s.Late, LeftEarly: s.LeftEarly, Worked: s.Worked, NoCheckOut: s.NoCheckOut, Running: s.Running,
		Corrected: s.Flags&attendance.Corrected != 0, Break: s.Break, Stays: []stayJSON{}, Doubtful: []doubtfulJSON{},
	}
	for _, stay := range s.Stays {
		out.Stays = append(out.Stays, stayJSON{web.Time(stay.From), web.Time(stay.Until)})
	}
	for _, x := range s.Inferred {
		out.Doubtful = append(out.Doubtful, doubtfulJSON{web.Time(x.At), x.Kind.String()})
	}
	for _, x := range s.Uncounted {
		out.Doubtful = append(out.Doubtful, doubtfulJSON{At: web.Time(x.At)})
	}
	for _, x := range s.Remote {
		out.Remote = append(out.Remote, remoteJSON{web.Time(x.At), x.Remoteness.String()})
	}
	return out
}

func jsonTimesheet(s timesheet.Sheet, view timesheet.View) timesheetJSON {
	out := timesheetJSON{
		UserID: s.ID, Name: s.Name, NIP: s.NIP, Fingerprint: s.Fingerprint, Changed: s.HasChanged(),
		Partial: s.IsPartial, Totals: jsonWorkTotals(s.Totals), IsComputed: s.IsComputed,
		Signed: (*minutesJSON)(s.Signed),
	}
	if !s.HasChanged() {
		out.Revision = s.Revision
	}
	if view == timesheet.DaysView {
		for _, d := range s.Days {
			out.Days = append(out.Days, jsonWorkDay(d))
		}
	}
	return out
}

func (a *API) getTimesheets(r *auth.Request) error {
	q := r.FreshQuery(timesheet.Params("format", "lang", "spreadsheet")...)
	form, isFile := fileForm(r, q)
	lang, missing := fileLanguage(q), r.Incomplete()
	var report timesheet.Report
	fresh, err := r.Read(q.Fresh(), func(s *access.Scope) (err error) {
		sel := timesheet.ReadSelection(q, s.Today())
		if err = q.Done(); err == nil {
			report, err = timesheet.Read(r.Context(), s, sel)
		}
		return err
	})
	if err != nil {
		return err
	}
	if isFile {
		table := report.FileTable(form, missing.On(report.Days), a.Language(lang))
		return a.sendTables(r, report.Filename(form), form, fresh, table)
	}
	out := timesheetsJSON{
		Month: report.MonthName(), From: report.Days.Since.String(), To: (report.Days.Until - 1).String(),
		Items: make([]timesheetJSON, len(report.Sheets)), Totals: jsonWorkTotals(report.Totals),
		Freshness: web.FreshnessOf(fresh), Incomplete: missing.On(report.Days),
	}
	for i, s := range report.Sheets {
		out.Items[i] = jsonTimesheet(s, report.View)
	}
	return r.SendJSON(http.StatusOK, out)
}
