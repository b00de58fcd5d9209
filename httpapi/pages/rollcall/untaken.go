package rollcall

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/register/untaken"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/timesheet"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// It is untaken if neither the check-ins at a gate nor a teacher's roll call have recorded who was present. This file
// asks staff to enter such sessions. If no class at all was taken on a day, it asks the administrator a question
// instead: was there school, or was it a day off? Such tasks on the administrator's start page are called asks.

func (s *Pages) untakenRoutes() []auth.Route {
	p := page.New(s.Site, "admin", s.readUntakenDays, "before")
	return []auth.Route{
		page.Get(paths.Untaken, access.Admins, p.Show),
		page.Part(paths.Untaken+"/asks", access.Admins, page.New(s.Site, "", s.readAsksPart).Part("lateasks")),
		page.Post(paths.Untaken, access.Admins, p.Form(schoolday.AskingAboutPast(paths.Untaken, s.answerQuestion))),
	}
}

// Finding untaken sessions requires an attendance code for each pupil and day. These constants limit the codes that one
// request computes. The administrator's start page covers about seven weeks of 1,500 pupils. Each request that
// continues the work covers three times as much.
const (
	codesPerHome = 80_000
	codesPerStep = 240_000
)

// maxUntakenDays limits the days on one page, because each day may list every class.
const maxUntakenDays = 20

// readUntakenDays reads the questions, and the latest days with untaken sessions. The parameter before selects older
// days; such a page has no questions.
func (s *Pages) readUntakenDays(r *page.Request, d *UntakenDays) error {
	before, isOlderPage := r.Params.Day("before")
	return r.ReadState(func(tx *access.Scope) error {
		// Compute the next batch of attendance codes. Until all classes are done, the page reloads every second.
		progress, err := s.Untaken.Prepare(tx, codesPerStep)
		if err != nil {
			return err
		}
		if !progress.IsDone() && r.HTTP.Method == http.MethodGet { // A refresh would lose the response to a form.
			r.Header().Set("Refresh", "1")
			d.Progress = &ui.Progress{Done: progress.Ready, Of: progress.Classes}
			return nil
		}
		school, err := s.Untaken.School(tx)
		if err != nil {
			return err
		}

		days := school.Days // Each element contains the untaken sessions of one day.
		if isOlderPage {
			days = slices.DeleteFunc(days, func(day []untaken.Session) bool { return day[0].Day >= before })
			d.Newest, school.Questions = paths.Untaken, nil
		}
		if len(days) > maxUntakenDays {
			days = days[:maxUntakenDays]
			d.Older = page.URL(paths.Untaken, "before", days[len(days)-1][0].Day.String())
		}
		for _, day := range days {
			d.Days = append(d.Days, uiUntaken(tx, day))
		}
		d.Questions, err = QuestionsView(r, school.Questions)
		return err
	})
}

// answerQuestion stores the administrator's answer to whether there was school on a range of days.
func (s *Pages) answerQuestion(r *page.Request, in *page.Form, _ *UntakenDays) (page.Next, error) {
	first, errFirst := page.ReadDay(in.Values, "first")
	last, errLast := page.ReadDay(in.Values, "last")
	if err := cmp.Or(errFirst, errLast); err != nil {
		return nil, err
	}
	if last < first {
		return nil, invalid.New("last", invalid.OutOfRange)
	}

	dates := attendance.Dates{First: first, Last: last}
	saved := page.Details{Days: dates.Days()}
	switch in.Get("school") {
	case "yes":
		err := untaken.ConfirmSchool(r.Context(), r.Caller, dates)
		return in.OrReturn("school_confirmed", page.Done(paths.Untaken, "school_confirmed")).Naming(saved), err
	case "no":
		// A change of past days normally needs a confirmation. This form has spelled out the dates, so it counts as
		// confirmed, unless the days are in a month whose report is closed.
		r.Confirmation.Since = first.String()
		err := s.Untaken.EnterDayOff(r.Context(), r.Caller, in.Key, in.Get("name"), dates)
		return in.OrReturn("day_off_entered", page.Done(paths.Untaken, "day_off_entered")).Naming(saved), err
	}
	return nil, invalid.New("school", invalid.Choice, "yes, no")
}

// maxClasslessNames keeps the warning about pupils without a class to about two lines.
const maxClasslessNames = 6

// ReadAsks returns the tasks on the administrator's start page: pupils without a class, and untaken days.
func (s *Pages) ReadAsks(r *page.Request, tx *access.Scope) (asks Asks, err error) {
	classless, err := people.WithoutClass(tx)
	if err != nil {
		return asks, err
	}
	asks.Classless = len(classless)
	for _, u := range classless[:min(len(classless), maxClasslessNames)] {
		asks.ClasslessNames = append(asks.ClasslessNames, tx.NameInSchool(u.ID, u.Name))
	}

	err = s.readUntakenAsks(r, tx, codesPerHome, &asks)
	return asks, err
}

// readAsksPart reads the fragment of the start page that JavaScript polls until all classes have been checked for
// untaken sessions.
func (s *Pages) readAsksPart(r *page.Request, d *Asks) error {
	return r.ReadState(func(tx *access.Scope) error { return s.readUntakenAsks(r, tx, codesPerStep, d) })
}

// readUntakenAsks reads the latest question about days that are not taken. If that needs more than maxCodes attendance
// codes, it computes that many, and sets only the number of unchecked classes.
func (s *Pages) readUntakenAsks(r *page.Request, tx *access.Scope, maxCodes int, asks *Asks) error {
	progress, err := s.Untaken.Prepare(tx, maxCodes)
	if err != nil {
		return err
	}
	if !progress.IsDone() {
		asks.Unchecked = progress.Classes - progress.Ready
		return nil
	}

	school, err := s.Untaken.School(tx)
	if err != nil {
		return err
	}
	latest, err := QuestionsView(r, school.Questions[:min(1, len(school.Questions))])
	if err != nil {
		return err
	}
	if len(latest) > 0 {
		asks.Question = &latest[0]
	}
	asks.HasMore = len(school.Questions) > 1 || len(school.Days) > 0
	return nil
}

// ReadOwnUntaken returns the sessions that the caller can still enter as a homeroom teacher, the latest first.
func (s *Pages) ReadOwnUntaken(tx *access.Scope) ([]ui.Untaken, error) {
	var all []untaken.Session
	for _, id := range tx.GroupsOf(tx.Viewer.ID, store.Responsible) {
		group, err := tx.Group(id)
		if err != nil {
			return nil, err
		}
		sessions, err := s.Untaken.Recent(tx, group)
		if err != nil {
			return nil, err
		}
		all = append(all, sessions...)
	}

	slices.SortStableFunc(all, func(a, b untaken.Session) int { return cmp.Compare(b.Day, a.Day) })
	return uiUntaken(tx, all), nil
}

// ReadClassUntaken returns the recent untaken sessions of a class that the caller may enter. Today's sessions are
// always included, but have no link if the caller may not enter them.
func (s *Pages) ReadClassUntaken(tx *access.Scope, class attendance.Group) (shown []ui.Untaken, err error) {
	sessions, err := s.Untaken.Recent(tx, class)
	if err != nil {
		return nil, err
	}
	for i, row := range uiUntaken(tx, sessions) {
		may, err := tx.MayTakeRoll(class.ID, sessions[i].Day)
		if err != nil {
			return nil, err
		}
		if !may {
			row.Href = ""
		}
		if row.Href != "" || row.IsToday {
			shown = append(shown, row)
		}
	}
	return shown, nil
}

// WithoutRunning removes the current session of a class from a list of untaken sessions.
func WithoutRunning(all []ui.Untaken, roll register.Roll) []ui.Untaken {
	session := roll.Session()
	return slices.DeleteFunc(all, func(u ui.Untaken) bool {
		return u.Class == roll.Group.Name && u.Day.Equal(session.Day.Time()) && u.Session == session.Number
	})
}

// UntakenNow returns the classes whose running session is not taken. Each links to its roll call, or to the class page
// if the caller may not take the roll call. It computes no attendance codes, because each register.Roll (a class with
// its current attendance) already knows whether a roll call is due, which it calls wanted.
func UntakenNow(tx *access.Scope, classes []register.Roll) ([]ui.Untaken, error) {
	var sessions []untaken.Session
	for _, roll := range classes {
		if roll.IsWanted() {
			running := roll.WantedSession()
			sessions = append(sessions, untaken.Session{Class: roll.Group, Day: running.Day, Number: running.Number})
		}
	}

	rows := uiUntaken(tx, sessions)
	for i, session := range sessions {
		may, err := tx.MayTakeRoll(session.Class.ID, session.Day)
		if err != nil {
			return nil, err
		}
		if !may {
			rows[i].Href = paths.Class(session.Class.ID)
		}
	}
	return rows, nil
}

func uiUntaken(tx *access.Scope, sessions []untaken.Session) (rows []ui.Untaken) {
	for _, s := range sessions {
		rows = append(rows, ui.Untaken{
			Class: s.Class.Name, Day: s.Day.Time(), IsToday: s.Day == tx.Today(), Session: s.Number,
			Href: schoolday.RollCallPath(s.Class.ID, s.Day, s.Number), HasRoll: s.HasRoll,
		})
	}
	return rows
}

// QuestionsView returns the question "was there school?" for each run of days. Each form gets its own idempotency key.
func QuestionsView(r *page.Request, runs []attendance.Dates) (questions []SchoolQuestion, err error) {
	for _, dates := range runs {
		key, err := r.NewKey()
		if err != nil {
			return nil, err
		}
		questions = append(questions, SchoolQuestion{Dates: schoolday.DatesView(dates), Key: key})
	}
	return questions, nil
}

// ReadRecentUntakenStaff returns the staff roll calls that were not taken on the recent days before today. Each roll
// call returns to page after it is saved.
func ReadRecentUntakenStaff(r *page.Request, path string) (open []ui.Untaken, err error) {
	err = r.ReadState(func(tx *access.Scope) error {
		if !settings.StaffAttendance.IsOn(tx) {
			return nil
		}
		days := attendance.DayRange{Since: tx.RecentDays().Since, Until: tx.Today()}
		departments, err := timesheet.Departments(tx, days)
		if err != nil || len(departments) == 0 {
			return err
		}
		hasUnknown, err := timesheet.HasUnknown(tx, departments, days)
		if err != nil || !hasUnknown {
			return err
		}
		report, err := timesheet.Read(r.Context(), tx, timesheet.Selection{Days: days})
		if err != nil {
			return err
		}
		open, err = ReadUntakenStaff(tx, report, departments)
		return err
	})
	for i := range open {
		open[i].Href = page.Returning(open[i].Href, path)
	}
	return open, err
}

// ReadUntakenStaff returns the roll calls of some departments that would resolve the unknown attendance codes in a
// report, latest first. It omits roll calls that the caller cannot take. A roll call has no row for the caller.
func ReadUntakenStaff(tx *access.Scope, report timesheet.Report, departments []attendance.Group) ([]ui.Untaken, error) {
	var open []untaken.Session
	for _, g := range departments {
		// Collect the sessions in which a member of the department has an unknown attendance code.
		var unknown recap.NotTaken
		for _, s := range report.Sheets {
			for _, d := range s.Days {
				if s.ID != tx.Viewer.ID && slices.Contains(d.Groups, g.ID) {
					unknown.Add(d.Date, d.Codes())
				}
			}
		}

		for _, s := range unknown {
			may, err := tx.MayTakeRoll(g.ID, s.Day)
			if err != nil {
				return nil, err
			}
			if may {
				open = append(open, untaken.Session{Class: g, Day: s.Day, Number: s.Number})
			}
		}
	}

	slices.SortStableFunc(open, func(a, b untaken.Session) int { return cmp.Compare(b.Day, a.Day) })
	return uiUntaken(tx, open), nil
}
