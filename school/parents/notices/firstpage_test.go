package notices

import (
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
)

// addAdministrator adds a person who sees the items of all classes, and returns the id.
func (s *school) addAdministrator() uint64 {
	admin := attendance.PutUser{Name: "admin", Email: "admin@sekolah.test", Role: attendance.Admin, Active: new(true)}
	return s.Do(admin).ID
}

// openItems returns the matters of Monday about which a first page asks a person, as the pages read them. An unknown
// absence counts, too: the pages ask for the roll call. isWaiting reports whether a message only awaits its turn.
func (w *world) openItems() (open map[PupilSession]bool, isWaiting bool) {
	ctx, sender := w.T.Context(), w.nodes[w.leader].sender
	admin, err := sender.cfg.Owner(ctx, w.admin, 0, attendance.Sender{})
	w.Must(err)

	var statuses ContactStatuses
	_, err = admin.Read(ctx, cluster.Read{}, func(s *access.Scope) error {
		rolls, err := new(register.Rolls).All(s)
		if err != nil {
			return err
		}
		statuses, err = sender.ContactStatuses(s, rolls)
		return err
	})
	w.Must(err)
	statuses.ApplyHolds(sender.LeadersReport(ctx))

	open = make(map[PupilSession]bool)
	for _, t := range statuses.Open() {
		open[t.PupilSession] = true
	}
	w.withView(func(v *view) error {
		for _, c := range w.children {
			l, err := v.dayCodes(c.id, w.monday)
			w.Must(err)
			for session := range w.sessions {
				m := w.matter(c, session)
				open[m] = open[m] || l.isUnknown(m.Session)
			}
		}
		return nil
	})
	return open, slices.ContainsFunc(statuses, func(t ContactStatus) bool { return t.Status == StatusWaiting })
}

func (w *world) matter(c *child, session int) PupilSession {
	return PupilSession{c.id, w.monday, uint8(session + 1)}
}

func TestCheckOutThatComesAfterTheSessionLeavesAnOpenItem(t *testing.T) {
	s := newSchool(t, attendance.NewHours(7*60, 12*60), attendance.NewHours(13*60, 16*60))
	s.morning()
	s.jump("12:50")
	s.arrive(allBut(1)...)
	s.jump("19:00")
	s.runUntil("19:01")
	s.wantStates()

	s.Do(attendance.CheckIn{UserID: 1, Kind: attendance.Out, Age: s.Now() - s.at("12:05"), Recorded: true})
	s.runUntil("19:02")
	s.wantTaken()
	s.jump("30:30")
	s.wantOpen(1)
}

func TestAbsenceThatArisesAfterItsSessionIsAnOpenItem(t *testing.T) {
	for name, state := range map[string]func(*school){
		"roll":  func(s *school) { s.miss(1) },
		"cards": func(s *school) { s.deliver(s.at("06:55"), 2, 3, 4, 5, 6) },
	} {
		for _, clock := range []string{"15:00", "30:30", "78:30"} {
			t.Run(name+" at "+clock, func(t *testing.T) {
				s := newSchool(t)
				s.morning(1, 2, 3, 4, 5, 6)
				s.jump(clock)
				s.elect(1) // The new leader has never seen Monday's attendance codes.
				s.runFor(time.Minute)
				s.wantOpen()

				state(s)
				s.runFor(time.Minute)
				s.wantStates("1 absent expired")
				s.wantOpen(1)
				s.wantTaken()
			})
		}
	}
}

func TestArrivalOpensNoItemForASessionBeforeMessagesWereSwitchedOn(t *testing.T) {
	s := newSchool(t, attendance.NewHours(7*60, 12*60), attendance.NewHours(13*60, 16*60))
	s.configure(func(m *Settings) { m.Enabled = false })
	s.morning(1)
	s.jump("12:50")
	s.configure(func(m *Settings) { m.Enabled = true })
	s.arrive(allBut()...)
	s.runUntil("12:52")
	s.wantStates()
}

func TestEventAboutAnotherDayOpensNoItemForAPastSession(t *testing.T) {
	s := newSchool(t)
	s.configure(func(m *Settings) { m.Enabled = false })
	s.morning(1, 2)
	s.jump("19:00")
	s.configure(func(m *Settings) { m.Enabled = true })

	s.deliver(s.at("06:55")-72*hour, 1)
	s.Put(s.sickTomorrow(2))
	s.runUntil("19:02")
	s.wantStates()
}

func TestCorrectionFromBeforeMessagesWereSwitchedOnOpensNoItem(t *testing.T) {
	s := newSchool(t)
	s.configure(func(m *Settings) { m.Enabled = false })
	s.morning()
	s.jump("19:00")
	s.correct(1, attendance.Absent)

	s.configure(func(m *Settings) { m.Enabled = true })
	s.runUntil("19:02")
	s.wantStates()
}

func TestNoteForTomorrowLeavesAnOldAbsenceToAPerson(t *testing.T) {
	s := newSchool(t)
	s.configure(func(m *Settings) { m.Enabled = false })
	s.morning(1)
	s.jump("11:00")
	s.configure(func(m *Settings) { m.Enabled = true })

	s.Put(s.sickTomorrow(1))
	s.runUntil("11:05")
	s.wantStates("1 absent overdue")
}

func (s *school) sickTomorrow(pupil uint64) attendance.Note {
	tomorrow := s.monday + 1
	return attendance.Note{
		UserID: pupil, Dates: attendance.Dates{First: tomorrow, Last: tomorrow}, Code: attendance.Sick,
		State: attendance.Approved,
	}
}
