package notices

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/store"
)

// withView runs f with the view of a reader.
func (s *school) withView(f func(*view) error) {
	s.T.Helper()
	s.Must(s.State.View(func(tx *store.ReadTx) error {
		settings, err := StoredSettings(tx, keys)
		if err != nil {
			return err
		}
		return f(newView(tx, settings, s.Now()))
	}))
}

// wantStatuses checks the statuses of all pupils about Monday.
func (s *school) wantStatuses(want ...string) {
	s.T.Helper()
	var all ContactStatuses
	s.withView(func(v *view) error {
		for _, pupil := range allBut() {
			p, err := v.plan(pupil, s.monday)
			s.Must(err)
			found, err := v.contactStatuses(p)
			s.Must(err)
			all = append(all, found...)
		}
		return nil
	})
	all.ApplyHolds(s.nodes[s.leader].sender.Report())

	var got []string
	for _, t := range all {
		got = append(got, strings.TrimSpace(fmt.Sprint(t.UserID, " ", t.Status, " ", t.Message().Fault)))
	}
	if !slices.Equal(got, want) {
		s.T.Errorf("statuses are %q, want %q", got, want)
	}
}

// wantOpen checks the pupils who have an open item without reading any class list. The index must equal a new one.
func (s *school) wantOpen(want ...uint64) {
	s.T.Helper()
	for _, x := range []*openIndex{&s.nodes[0].sender.openIndex, new(openIndex)} {
		var got []uint64
		s.withView(func(v *view) error {
			days, err := x.stale(v)
			s.Must(err)
			for _, d := range days {
				found, err := x.statusesOf(v, d, false, func(store.Notice) bool { return true })
				s.Must(err)
				if d.day == s.monday && len(found.Open()) > 0 {
					got = append(got, d.pupil)
				}
			}
			return nil
		})

		slices.Sort(got)
		if !slices.Equal(got, want) {
			s.T.Errorf("the pupils with an open item are %v, want %v", got, want)
		}
	}
}

// settle applies a person's answer about Monday.
func (s *school) settle(pupil uint64, act Act) {
	s.T.Helper()
	var changed []store.Notice
	s.withView(func(v *view) error {
		p, err := v.plan(pupil, s.monday)
		s.Must(err)
		changed = Answer{PupilSession{pupil, s.monday, 1}, act}.settle(p, p.contactStatus(1, true))
		return nil
	})
	for _, n := range changed {
		s.Do(n.Put())
	}
}

// changeNumber changes the number of a pupil's first guardian.
func (s *school) changeNumber(pupil uint64, phone attendance.PhoneNumber) {
	s.T.Helper()
	var all []attendance.Fact
	s.withView(func(v *view) (err error) {
		all, err = v.Guardians(pupil)
		return err
	})

	guardian := attendance.Guardian{UserID: pupil, Name: "Ibu", Phone: phone}
	s.Do(attendance.PutFact{ID: all[0].ID, Seq: all[0].Seq, Content: guardian})
}

func refuseNumber(gateway.Message) error {
	return &gateway.Error{Class: gateway.ErrRefused, Fault: gateway.WrongNumber}
}

func TestUnsentMessageStaysOpenUntilAPersonDealsWithIt(t *testing.T) {
	for name, deal := range map[string]func(*school){
		"told":       func(s *school) { s.settle(1, Told) },
		"discarded":  func(s *school) { s.settle(1, Discard) },
		"sick note":  func(s *school) { s.note(1, attendance.Sick, attendance.Approved) },
		"corrected":  func(s *school) { s.correct(1, attendance.Present) },
		"new number": func(s *school) { s.changeNumber(1, phoneOf(99)) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(t)
			s.answer = refuseNumber
			s.morning(1, 11)
			s.runUntil("08:02")
			s.wantStatuses("1 failed number", "11 failed number")
			s.wantOpen(1, 11)

			s.arrive(11)
			s.wantOpen(1)

			s.jump("30:00") // on Tuesday
			s.wantStatuses("1 expired number")
			s.runUntil("30:01")
			s.wantOpen(1)

			deal(s)
			s.wantOpen()
		})
	}
}

func TestWrongRetractionIsOpenUntilAPersonHasTold(t *testing.T) {
	s := newSchool(t)
	s.morning(1)
	s.runUntil("08:01")
	s.wantStatuses("1 sent")

	slip := s.correct(1, attendance.Sick)
	s.runUntil("08:02")
	s.wantOpen()

	s.remove(attendance.CorrectionFact, slip)
	s.runUntil("08:03")
	s.wantStatuses("1 retracted")
	s.wantOpen(1)

	s.settle(1, Told)
	s.runUntil("08:05")
	s.wantStatuses("1 told")
	s.wantOpen()
	s.wantTaken("p1 absent", "p1 is recorded as sick")
}

func TestFailedRetractionIsOpen(t *testing.T) {
	s := newSchool(t)
	s.morning(1)
	s.runUntil("08:01")
	s.answer = refuseNumber
	s.arrive(1)
	s.runUntil("08:02")
	s.wantOpen(1)

	s.settle(1, Told)
	s.runUntil("08:03")
	s.wantOpen()
}

func TestOneWrongNumberOfTwoIsOpen(t *testing.T) {
	s := newSchool(t)
	s.Put(attendance.Guardian{UserID: 1, Phone: phoneOf(99)})
	s.answer = func(m gateway.Message) error {
		if m.Phone == string(phoneOf(99)) {
			return refuseNumber(m)
		}
		return nil
	}
	s.morning(1)
	s.runUntil("08:02")
	s.wantStatuses("1 failed number")

	s.settle(1, Discard)
	s.wantStatuses("1 sent")
}

func TestParentsWhoWereToldInPersonGetNoMessage(t *testing.T) {
	s := newSchool(t)
	s.changeNumber(1, "")
	s.nodes[1].isDown = true
	s.morning(1, 11)
	s.runUntil("08:02")
	s.wantStatuses("1 no_number", "11 held")

	s.settle(1, Told)
	s.settle(11, Told)
	s.changeNumber(1, phoneOf(1))
	s.nodes[1].isDown = false
	s.runUntil("08:05")
	s.wantStatuses("1 told", "11 told")
	s.wantTaken()
}

func TestPresenceAfterARetractionIsOpenUntilAPersonHasTold(t *testing.T) {
	s := newSchool(t)
	s.configure(func(c *Settings) { c.Lateness = true })
	s.jump("06:50")
	s.arrive(allBut(1)...)
	s.jump("07:20")
	entry := s.DoAs(office, attendance.CheckIn{UserID: 1, Kind: attendance.In})
	s.runUntil("07:23")
	s.undo(entry.Seq)
	s.runUntil("07:25")
	s.wantOpen()

	present := s.correct(1, attendance.Present)
	s.runUntil("07:28")
	s.wantStatuses("1 retracted")
	s.wantOpen(1)
	s.settle(1, Told)
	s.wantOpen()
	s.wantTaken("p1 late", "p1 is not recorded as present yet, and may still come")

	// The call was about her presence, so an absence still gets its message.
	s.remove(attendance.CorrectionFact, present)
	s.jump("07:58")
	s.runUntil("08:02")
	s.wantTaken("p1 absent")
	s.wantStatuses("1 sent")
}

func TestPresenceAfterARetractedAbsenceIsOpenUnlessAMessageReportsIt(t *testing.T) {
	for _, reportsLateness := range []bool{false, true} {
		s := newSchool(t)
		s.configure(func(c *Settings) { c.Lateness = reportsLateness })
		s.jump("08:05")
		s.miss(1)
		call := s.Meta().Seq
		s.runUntil("08:07")
		s.undo(call)
		s.runUntil("08:09")
		s.wantOpen()

		s.arrive(1)
		s.runUntil("08:12")
		if reportsLateness {
			s.wantOpen()
		} else {
			s.wantOpen(1)
		}
	}
}
