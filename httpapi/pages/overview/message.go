package overview

import (
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// This file builds the text that a teacher pastes into a chat group, such as the parents' WhatsApp group: how many
// pupils have come today, and how many are sick or absent. A roll (register.Roll) is a class with its members'
// attendance. A school without a gate has no check-ins at its entrance, and relies on roll calls.

const schoolMessagePath = "/dashboard/share"

// messageReloadSeconds is the interval at which the page of a message reloads itself, also without JavaScript.
const messageReloadSeconds = "60"

// dayMessageRoutes returns the pages that show today's attendance as a text to paste into a chat group. The text covers
// one class, or all classes that the caller may see.
func (s *Pages) dayMessageRoutes() []auth.Route {
	class := page.New(s.Site, page.TodayTab.Key, s.readClassMessage, "names")
	school := page.New(s.Site, page.TodayTab.Key, s.readSchoolMessage, "names")
	one, all := access.Staff.About(access.OneGroup), access.Staff.About(access.People)
	return []auth.Route{
		page.Get("/groups/{id}/share", one, unlessClub(class.Show, toClub)).FromHome(),
		page.Part("/groups/{id}/share/sheet", one, class.Part("daymessage")).FromHome(),
		page.Get(schoolMessagePath, all, school.Show).FromHome(),
		page.Part(schoolMessagePath+"/sheet", all, school.Part("daymessage")).FromHome(),
	}
}

// toClub leads to the page of the club in the path. A club has no school day to share.
func toClub(r *auth.Request) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	err = r.Find(r.Context(), func(tx *access.Scope) error { return tx.ToView(tx.Today().Only()).NeedGroup(id) })
	if err != nil {
		return err
	}
	return r.Redirect(paths.Class(id))
}

// readMessage reads what both kinds of message share, and calls read for the counts. It calls read again if the first
// read turns out to be stale.
func (s *Pages) readMessage(r *page.Request, d *DayMessage, read func(*access.Scope) error) error {
	d.Lang, d.HasNames = page.LangOf(r.Request), r.Params.Flag("names")
	fill := func(tx *access.Scope, today attendance.Day) error {
		d.School, d.Day = tx.Params().School, today.Time()
		return read(tx)
	}

	// The node may lack some of today's check-ins. The message must then call no pupil absent.
	d.IsIncomplete = s.Doubts().Today() != 0
	err := r.ReadLive(&d.Live, fill)
	if err == nil && d.Live.Stale && !d.IsIncomplete { // Only the read itself reports that it is stale.
		d.IsIncomplete = true
		err = r.ReadLive(&d.Live, fill)
	}
	if err == nil && !r.Route.Part {
		r.Header().Set("Refresh", messageReloadSeconds)
	}
	return err
}

func (s *Pages) readClassMessage(r *page.Request, d *DayMessage) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	d.Path = paths.Class(id) + "/share"
	return s.readMessage(r, d, func(tx *access.Scope) error {
		roll, _, err := s.schoolDayOf(tx, id)
		if err != nil {
			return err
		}

		d.Of, d.IsAboutStaff = roll.Group.Name, roll.Group.Kind != attendance.Class
		d.Total = classFigures(r, tx, roll, d)
		if session := roll.Session(); session.Number != 0 {
			d.Day = session.Day.Time()
		}
		if !d.Counting.NotYet && IsOff(roll) {
			d.Off, err = readClassDayOff(tx, roll)
		}
		return err
	})
}

// readClassDayOff returns the day off of a class without school. A class can have its own calendar entries and hours,
// so the result contains only what applies to all of its members.
func readClassDayOff(tx *access.Scope, roll register.Roll) (*schoolday.NamedDayOff, error) {
	var shared *schoolday.NamedDayOff
	for _, m := range roll.Members {
		user, err := tx.User(m.ID)
		if err != nil {
			return nil, err
		}
		calendar, err := schoolday.ReadCalendarToday(tx, user)
		if err != nil {
			return nil, err
		}

		// Drop the name of the day off if the members disagree on it, and likewise the next school day.
		switch off := calendar.Off; {
		case off == nil || (shared != nil && off.Name != shared.Name):
			return &schoolday.NamedDayOff{}, nil
		case shared == nil:
			shared = off
		case !off.NextDay.Equal(shared.NextDay) || !off.NextStart.Equal(shared.NextStart):
			shared = &schoolday.NamedDayOff{Name: off.Name}
		}
	}
	return shared, nil
}

// readSchoolMessage reads the figures of the overview, and a line for each class.
func (s *Pages) readSchoolMessage(r *page.Request, d *DayMessage) error {
	d.Path = schoolMessagePath
	return s.readMessage(r, d, func(tx *access.Scope) error {
		classes, _, err := schoolday.ReadClasses(tx, s.Rolls)
		if err != nil {
			return err
		}
		classes = slices.DeleteFunc(slices.Clone(classes), func(c register.Roll) bool { return len(c.Members) == 0 })
		calendar, err := schoolday.ReadSchoolsCalendar(tx)
		if err != nil {
			return err
		}

		var names []string
		d.Classes = nil
		for _, class := range classes {
			names = append(names, class.Group.Name)
			d.Classes = append(d.Classes, classFigures(r, tx, class, d))
		}
		// If the caller sees only some classes, the heading names them.
		if !tx.ToView(tx.Today().Only()).AllPupils() {
			d.Of = strings.Join(names, ", ")
		}
		if len(classes) == 0 && calendar.Off == nil {
			d.Total.IsUntaken = true
			return nil
		}
		if len(classes) == 0 || IsOff(classes...) {
			d.Off = calendar.Off
		}

		d.IsAboutStaff = !slices.ContainsFunc(classes, func(c register.Roll) bool {
			return c.Group.Kind == attendance.Class
		})
		d.Nights = schoolday.NightsOf(tx, classes...)
		fillSchoolTotal(classes, d)
		return nil
	})
}

// fillSchoolTotal sets the totals as the overview shows them. Without a gate, they leave out the classes whose roll
// call is not taken.
func fillSchoolTotal(classes []register.Roll, d *DayMessage) {
	counted := classes
	if schoolday.HasNoGate(classes) {
		counted = slices.DeleteFunc(slices.Clone(classes), register.Roll.IsUntaken)
	}
	if len(counted) == 0 {
		d.Total, d.Untaken = DayFigures{IsUntaken: true}, 0
		return
	}

	d.Untaken = len(classes) - len(counted)
	share := schoolday.SummaryOf(classes).Share
	d.Total = DayFigures{Came: share.Came, Due: share.Due, Counts: make(map[MessagePart]int)}
	if share.Due == 0 { // Most are unknown, or no session has opened.
		d.Total.Came = schoolday.CountOf(counted...).Arrived()
	}
	for m := range schoolday.Everyone(counted) {
		d.Total.Counts[messagePartOf(*m, d.IsIncomplete)]++
	}
}

// classFigures returns the figures of a class as its card shows them.
func classFigures(r *page.Request, tx *access.Scope, roll register.Roll, d *DayMessage) DayFigures {
	card := schoolday.CardsOf(r, []register.Roll{roll})[0]
	f := DayFigures{Name: card.Name, IsUntaken: card.IsUntaken || card.People == 0}
	if f.IsUntaken {
		return f
	}

	// Due is the number of pupils who are expected at school.
	f.Came, f.Due = card.Arrived(), card.People-card.Free()
	if card.NoSchool == card.People { // A day off has no attendance rate, even if some have come.
		f.Came, f.Due = 0, 0
	}

	f.Counts, f.Names = make(map[MessagePart]int), make(map[MessagePart][]string)
	for _, m := range roll.Members {
		part := messagePartOf(m, d.IsIncomplete)
		f.Counts[part]++
		if d.HasNames {
			f.Names[part] = append(f.Names[part], tx.NameInClass(m.ID, m.Name))
		}
	}
	if card.StartsLater() { // The start replaces the count of those who come later.
		f.Start = card.Start
		delete(f.Counts, PartOf(ui.Later))
	}
	return f
}

// messagePartOf returns the heading under which a message counts a member. While check-ins may be missing from this
// node's state (isIncomplete), a member without a check-in counts as unsure, not as absent.
func messagePartOf(m register.Member, isIncomplete bool) MessagePart {
	code := schoolday.PartOf(m)
	switch {
	case isIncomplete && (code == ui.Absent || code == ui.NotYet):
		return Unsure
	case code == ui.Absent && schoolday.HasRequest(m):
		return Undecided
	case code == ui.Absent:
		return NoWord
	}
	return PartOf(code)
}
