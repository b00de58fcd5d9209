package link

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/store"
)

// This file reads what a guardian sees on a pupil's page: whether the child is at school, and the attendance of other
// days. A mark is the attendance in one session: a code such as Present or Absent, with its times. A DayResult contains
// the marks of one day.

// Child contains the data that a guardian sees about a pupil. It is valid as long as the transaction of the
// access.Scope from which it was read.
type Child struct {
	Name     string
	Class    string   // "" for a pupil without a class
	Teachers []string // names of the homeroom teachers
	Acting   []string // names of the teachers who replace a homeroom teacher today

	Session attendance.DatedSession // the running session, which may be a night that began yesterday
	Marks   []attendance.Mark       // one for each session of that day; empty for a pupil without a group
	// Unsure means that the pupil appears absent, but a check-in may still be on its way to the server. Marks then
	// contains NotYet instead of Absent.
	Unsure bool

	Exit attendance.Exit // the note by which the child is out of school now; zero for none

	Days attendance.DayRange // the days for which Result may be called

	hasEnded bool // the last session of the day has ended
	person   register.Person
}

// ReadChild returns the child of the caller, who must be a guardian, with some days around today. incomplete means that
// check-ins may be missing from the state. The report is from [notices.Sender.LeadersReport], and lists the absences
// that are in doubt. For a guardian, s.Viewer is the pupil.
func ReadChild(
	s *access.Scope, days attendance.DayRange, incomplete bool, report *notices.Report,
) (c Child, err error) {
	running, err := register.ReadAttendee(s, s.Viewer.ID, s.Now())
	if err != nil {
		return c, err
	}
	c = Child{
		Name: s.Viewer.Name, Session: running.Session, Marks: running.Result(running.Session.Day).Marks,
		Days: days,
	}
	c.Exit = running.Where().Exit
	if len(c.Marks) == 1 {
		c.Marks[0] = running.Mark()
	}
	// Show an absence as NotYet while a check-in may be missing, so as not to alarm the guardian.
	for i, m := range c.Marks {
		if m.Code != attendance.Absent {
			continue
		}
		isInDoubt, err := notices.IsInDoubt(s, s.Viewer.ID, c.Session.Day, uint8(i+1), report)
		if err != nil {
			return c, err
		}
		if incomplete || isInDoubt {
			c.Marks[i].Code, c.Unsure = attendance.NotYet, true
		}
	}

	// Read the other days.
	if c.person, err = register.ReadPerson(s, s.Viewer.ID, c.Days); err != nil {
		return c, err
	}
	c.person = c.person.AsShown(s)
	if hours := running.Facts.Sessions(c.Session.Day); len(hours) > 0 {
		c.hasEnded = s.Now() >= s.Params().Zone.At(c.Session.Day, hours[len(hours)-1].End)
	}
	return c, c.readClass(s)
}

// Result returns the child's attendance codes for one of c.Days.
func (c Child) Result(day attendance.Day) attendance.DayResult {
	if c.Unsure && day == c.Session.Day {
		return attendance.DayResult{Marks: c.Marks}
	}
	return c.person.Result(day)
}

// CoverOn returns the leave that covers one of c.Days.
func (c Child) CoverOn(s *access.Scope, day attendance.Day) register.Cover {
	return c.person.CoverOn(s, day)
}

// Overruled returns those of c.Days on which a session that a note covers as a whole has another code than code. For
// example, a child who was reported sick has come all the same, or a teacher has corrected the day to absent.
func (c Child) Overruled(n attendance.Note, code attendance.Code) (days []attendance.Day) {
	during := n.Days().Within(c.Days)
	for day := during.Since; day < during.Until; day++ {
		for i, m := range c.Result(day).Marks {
			part, applies := c.person.Facts.NoteOn(n, day, uint8(i+1))
			isRecorded := m.Code >= attendance.Present && m.Code <= attendance.Absent
			if applies && !part.HasHours() && isRecorded && m.Code != code {
				days = append(days, day)
				break
			}
		}
	}
	return days
}

// Totals returns the totals of some of the child's Days.
func (c Child) Totals(days attendance.DayRange) (t attendance.Totals) {
	for day := days.Since; day < days.Until; day++ {
		t.Add(c.Result(day).Codes())
	}
	return t
}

// Coverage returns the part of some of the child's Days in which attendance counts.
func (c Child) Coverage(days attendance.DayRange) attendance.Coverage {
	return c.person.Facts.Coverage(days, 0)
}

// readClass reads the present class of the child, and its teachers.
func (c *Child) readClass(s *access.Scope) error {
	for _, id := range s.GroupsOf(s.Viewer.ID, store.Member) {
		g, err := s.Group(id)
		if err != nil {
			return err
		}
		if g.Kind != attendance.Class {
			continue
		}
		c.Class = cmp.Or(c.Class, g.Name)
		acting, err := access.ActingTeachers(unchecked.Tx(s), id, s.Today())
		if err != nil {
			return err
		}
		for _, u := range acting {
			c.Acting = append(c.Acting, u.Name)
		}
		for _, teacher := range s.PeopleOf(id, store.Responsible) {
			u, err := unchecked.Tx(s).User(teacher)
			if err != nil {
				return err
			}
			if u.Active && !slices.Contains(c.Teachers, u.Name) {
				c.Teachers = append(c.Teachers, u.Name)
			}
		}
	}
	return nil
}
