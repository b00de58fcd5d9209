package admin

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the page for the "own hours" of a group or a person: weekly hours that replace the school's hours.
// For example, one class has its lessons in the afternoon. The group or person is called the owner of the hours. An
// entry gives an owner such hours for a range of days, and contains one version for each change within that range.

func (s *Pages) hoursRoutes() []auth.Route {
	own := page.New(s.Site, "admin", readOwnHours, "group_id", "user_id")
	return []auth.Route{
		page.Get(paths.OwnHours, access.Admins, own.Show),
		page.Post(paths.OwnHours, access.Admins,
			own.Form(schoolday.AskingAboutPast(paths.Time, schoolday.MovingCutOff(changeOwnHours)))),
	}
}

func ownHoursOf(o facts.Owner) string {
	return page.URL(paths.OwnHours, "group_id", web.Cursor(o.GroupID), "user_id", web.Cursor(o.UserID))
}

// readOwner reads whose hours a request is about.
func readOwner(q *input.Query) facts.Owner {
	o := facts.Owner{GroupID: q.ID("group_id"), UserID: q.ID("user_id")}
	switch {
	case o == facts.Owner{}:
		q.Wrong("group_id", invalid.Missing)
	case o.GroupID != 0 && o.UserID != 0:
		q.Wrong("group_id", invalid.Conflict, "user_id")
	}
	return o
}

// maxFoundOwners bounds the people that a search shows.
const maxFoundOwners = 20

// readOtherHours reads the groups and people that have their own hours today or later, and all groups to choose from.
// If the user has searched for a person, it also reads the matches.
func readOtherHours(tx *access.Scope, filter people.UserFilter, d *OtherHours) error {
	entries, errEntries := facts.ReadEntries(tx)
	groups, errGroups := tx.AllGroups()
	if err := cmp.Or(errEntries, errGroups); err != nil {
		return err
	}
	users, err := usersWithHours(tx, entries)
	if err != nil {
		return err
	}

	grade.Sort(groups, func(g attendance.Group) string { return g.Name })
	for _, g := range groups {
		owner := facts.Owner{GroupID: g.ID}
		link := ui.Link{Name: g.Name, Href: ownHoursOf(owner)}
		d.Groups = append(d.Groups, link)
		if err := addOwner(tx, entries, owner, HoursOwner{Link: link, Kind: g.Kind.String()}, d); err != nil {
			return err
		}
	}
	for _, u := range users {
		owner := facts.Owner{UserID: u.ID}
		row := HoursOwner{Link: ui.Link{Name: u.Name, Href: ownHoursOf(owner)}, Kind: attendance.ToPerson.String()}
		if err := addOwner(tx, entries, owner, row, d); err != nil {
			return err
		}
	}

	if d.Query == "" {
		return nil
	}
	return findOwners(tx, filter, d)
}

// addOwner lists a group or a person, if it has its own hours today or later.
func addOwner(tx *access.Scope, all facts.Entries, owner facts.Owner, row HoursOwner, d *OtherHours) error {
	today, entries := tx.Today(), all.Of(owner)
	terms := entries.WeeklyHoursFrom(today)
	if !terms[0].IsSet && len(terms) == 1 {
		return nil
	}
	inClass, _, err := owner.CountMembers(tx, today.Onwards())
	if err != nil {
		return err
	}

	shown := uiWeeklyHours(terms, today)
	for i, term := range terms {
		entry, _ := entries.On(max(term.Since, today))
		shown[i].KeepsClass = inClass > 0 && entry.ClassWeek == attendance.KeepClass
	}
	d.Add(row, shown)
	return nil
}

// usersWithHours returns the active users who have their own hours today or later, sorted by name.
func usersWithHours(tx *access.Scope, entries facts.Entries) (users []attendance.User, _ error) {
	var ids []uint64
	for _, e := range entries {
		if e.UserID != 0 && e.Until > tx.Today() {
			ids = attendance.Union(ids, []uint64{e.UserID})
		}
	}
	for _, id := range ids {
		u, err := tx.User(id)
		if err != nil {
			return nil, err
		}
		if u.Active {
			users = append(users, u)
		}
	}
	names.Sort(users, func(u attendance.User) string { return u.Name })
	return users, nil
}

func findOwners(tx *access.Scope, filter people.UserFilter, d *OtherHours) error {
	found, next, err := people.UsersByName(tx, filter, 0, maxFoundOwners)
	if err != nil {
		return err
	}
	d.MoreFound = next != 0
	for _, u := range found {
		class, err := schoolday.ClassOf(tx, u.ID)
		if err != nil {
			return err
		}
		link := ui.Link{Name: tx.NameInClass(u.ID, u.Name), Href: ownHoursOf(facts.Owner{UserID: u.ID})}
		d.Found = append(d.Found, FoundOwner{Link: link, Role: u.Role.String(), Class: class})
	}
	return nil
}

// uiEntries returns the entries of one owner, the latest first.
func uiEntries(entries facts.Entries, today attendance.Day) (rows []HoursEntry) {
	current, _ := entries.On(today)
	entries = slices.Clone(entries)
	slices.SortStableFunc(entries, func(a, b facts.Entry) int { return cmp.Compare(a.Since, b.Since) })
	for _, e := range slices.Backward(entries) {
		row := HoursEntry{ID: e.ID, ReplacesClass: e.ClassWeek == attendance.ReplaceClass}
		if e.Until != attendance.Forever {
			row.Last = (e.Until - 1).Time()
		}
		// In the entry that applies today, mark the newest version that has begun as the current one.
		unmarked := e.ID == current.ID
		for _, v := range slices.Backward(e.Versions()) {
			isCurrent := unmarked && v.Since <= today
			unmarked = unmarked && !isCurrent
			version := Version{Since: v.Since.Time(), Current: isCurrent, Spans: spansOf(v)}
			row.Versions = append(row.Versions, version)
		}
		rows = append(rows, row)
	}
	return rows
}

// readOwnHours reads the hours of a group or a person. The forms that were not sent have their defaults.
func readOwnHours(r *page.Request, d *OwnHours) error {
	owner := readOwner(r.Params)
	return r.ReadState(func(tx *access.Scope) error {
		all, errEntries := facts.ReadEntries(tx)
		described, err := owner.Describe(tx)
		if err := cmp.Or(errEntries, err); err != nil {
			return err
		}
		entries := all.Of(owner)
		d.Name = described.Name
		d.Kind, d.Href = described.Kind, ownHoursOf(owner)
		d.Entries, d.MayEnd = uiEntries(entries, tx.Today()), len(entries.From(tx.Today())) > 0
		d.MayReplace = d.Kind == attendance.Department.String()
		d.NoGroup = owner.UserID != 0 && len(tx.GroupsOf(owner.UserID, store.Member)) == 0
		return fillOwnHours(tx, entries, d)
	})
}

// fillOwnHours sets the form's defaults to the owner's hours as of tomorrow. If the owner has none, it uses the
// school's first session on each school day. Submitted values take precedence.
func fillOwnHours(tx *access.Scope, entries facts.Entries, d *OwnHours) error {
	tomorrow := tx.Today() + 1
	week := facts.UsualWeek()
	var breaks attendance.Breaks
	_, site, err := facts.SiteSchedule(tx, tomorrow)
	if err != nil {
		return err
	}
	if v := site.On(tomorrow); v != nil && len(slices.Concat(v.Week[:]...)) > 0 {
		for i, sessions := range v.Week {
			week[i] = slices.Repeat([]attendance.Hours{firstHours(v.Week)}, min(len(sessions), 1))
		}
		breaks = v.Breaks.Within(week)
	}
	own, hasOwn := entries.On(tomorrow)
	if hasOwn {
		v := own.Schedule.On(tomorrow)
		week, breaks = v.Week, v.Breaks
	}

	values := ownWeekValues(week)
	// The form cannot express every week. If reading it back yields another week, saving would drop details.
	same, wrong := readOwnWeek(values)
	d.Simplifies = hasOwn && (wrong != nil || !reflect.DeepEqual(same, week))
	setBreaks(values, attendance.Version{Week: week, Breaks: breaks})
	values.Set("since", tomorrow.String())
	values.Set("usual_from", tomorrow.String())
	if own.ClassWeek == attendance.ReplaceClass {
		values.Set("replaces_class", "on")
	}
	// Keep the values of the form that was submitted. Only the form that returns to the usual hours has usual_from.
	switch sent := d.Values; {
	case sent.Has("usual_from"):
		values.Set("usual_from", sent.Get("usual_from"))
	case sent != nil:
		sent.Set("usual_from", tomorrow.String())
		values = sent
	}
	d.Values = values
	return nil
}

// changeOwnHours handles the page's three forms. They delete an entry, return to the usual hours from a day on, or set
// new hours.
func changeOwnHours(r *page.Request, in *page.Form, _ *OwnHours) (page.Next, error) {
	owner := readOwner(r.Params)
	if err := r.Params.Done(); err != nil {
		return page.ErrorPage(err), nil
	}
	entry, err := in.Number("delete", 63)
	if err != nil {
		return nil, err
	}

	change := facts.OwnerChange{Owner: owner, Key: in.Key}
	saved := page.Details{User: owner.UserID, Group: owner.GroupID}
	if entry != 0 {
		return page.Done(paths.Time, "hours_deleted").Naming(saved), change.Delete(r.Context(), r.Caller, entry)
	}
	if !in.Values.Has("usual_from") {
		return setOwnHours(r, in, change, saved)
	}
	since, err := page.ReadDay(in.Values, "usual_from")
	if err != nil {
		return nil, err
	}
	saved.Days = since.Onwards()
	return page.Done(paths.Time, "hours_ended").Naming(saved), change.End(r.Context(), r.Caller, since)
}

func setOwnHours(r *page.Request, in *page.Form, change facts.OwnerChange, saved page.Details) (page.Next, error) {
	week, errWeek := readOwnWeek(in.Values)
	days, errDays := readHoursDays(in)
	if err := cmp.Or(errWeek, errDays); err != nil {
		return nil, err
	}
	if err := checkOwnCutOffs(in.Values, week); err != nil {
		return nil, err
	}
	breaks, err := readBreaks(in.Values, week)
	if err != nil {
		return nil, err
	}

	version := attendance.Version{Week: week, Breaks: breaks}
	err = change.Set(r.Context(), r.Caller, days, version, change.GroupID != 0 && in.Get("replaces_class") != "")
	saved.Days = days
	saved.Hours, saved.Week = facts.WeeklyHours{Version: version}.UsualDay(), week
	return page.Done(paths.Time, "hours_saved").Naming(saved), err
}

// readHoursDays reads the fields since and through. Without a last day the period has no end.
func readHoursDays(in *page.Form) (attendance.DayRange, error) {
	since, err := page.ReadDay(in.Values, "since")
	if err != nil || in.Get("through") == "" {
		return since.Onwards(), err
	}
	last, err := page.ReadDay(in.Values, "through")
	if err == nil && last < since {
		err = invalid.New("through", invalid.OutOfRange)
	}
	return attendance.DayRange{Since: since, Until: last + 1}, err
}
