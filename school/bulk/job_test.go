package bulk_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/bulk"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/reports/monthend"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

const classes = 9 // enough for concurrent steps

// prepare adds classes of one pupil, and returns a task that needs one command for each class.
func prepare(s *schooltest.School, kind bulk.Kind) bulk.Task {
	const later = schooltest.Monday + 35
	t := bulk.Task{Kind: kind, Key: "key"}
	t.Promotions = people.Promotions{Targets: make(map[uint64]uint64), On: later}
	t.Closing = bulk.Closing{Month: schooltest.Monday.Month(), Shown: monthend.Shown{Open: 1000}}

	s.AddSchedule(0, facts.UsualWeek())
	for i := range classes {
		pupil := s.AddUser(fmt.Sprint("Siswa ", i), attendance.Student)
		class := s.AddGroup(fmt.Sprint("XII-", i), attendance.Class, []uint64{pupil})
		t.Users, t.Classes = append(t.Users, pupil), append(t.Classes, class)
		t.Promotions.Targets[class] = 0
		if kind == bulk.UndoPromotions {
			s.Do(attendance.Promote{From: class, On: later})
		}
		if kind == bulk.SettleLeavers {
			never := attendance.DayRange{Since: later - 1, Until: later - 1}
			s.Do(attendance.Join{GroupID: class, Users: []uint64{pupil}, DayRange: never})
		}
	}
	if kind == bulk.SettleLeavers { // An upgrade has listed the pupils, and none of them stays.
		leavers, err := json.Marshal(t.Users)
		s.Must(err)
		s.Do(attendance.PutItem{Name: attendance.EarlierLeaversItem, Value: leavers})
		t.Users = nil
	}
	s.At(later, "06:00")
	return t
}

func run(s *schooltest.School, user uint64, t bulk.Task) error {
	owner, err := s.Cluster.OwnerAmong(s.T.Context(), access.Principal, user, 0, attendance.Sender{})
	if err != nil {
		return err
	}
	file, err := json.Marshal(t)
	s.Must(err)
	_, err = bulk.Run(s.T.Context(), owner, s.Cluster.Rand, jobs.Task{File: file})
	return err
}

// countChanges returns the number of commands of users that have caused events after an event.
func countChanges(s *schooltest.School, after uint64) int {
	keys := make(map[string]bool)
	s.Must(s.State.View(func(tx *store.ReadTx) error {
		for seq := after + 1; seq <= tx.Meta().Seq; seq++ {
			e, err := tx.Event(seq)
			if err != nil {
				return err
			}
			audit, _ := e.Detail.(attendance.AuditNote)
			// These items contain the request of a running promotion, and the leavers who are yet to be settled.
			isNote := audit.Subject == "promotion" || audit.Subject == attendance.EarlierLeaversItem
			if e.Principal.Kind == attendance.UserPrincipal && e.Key != "" && !isNote {
				keys[e.Key] = true
			}
		}
		return nil
	}))
	return len(keys)
}

func TestInterruptedJobMakesEachChangeOnce(t *testing.T) {
	for _, kind := range []bulk.Kind{
		bulk.IssueCards, bulk.IssueLinks, bulk.Promote, bulk.UndoPromotions, bulk.SettleLeavers, bulk.CloseMonth,
	} {
		t.Run(string(kind), func(t *testing.T) {
			schooltest.EachFault(t, func(s *schooltest.School, inject func(func())) {
				admin := s.AddUser("Admin", attendance.Admin)
				task := prepare(s, kind)
				before := s.Meta().Seq

				var err error
				inject(func() { err = run(s, admin, task) })
				if n := countChanges(s, before); err == nil && n != classes {
					s.T.Errorf("the job is done after %d of %d changes", n, classes)
				}
				s.Must(run(s, admin, task))
				if n := countChanges(s, before); n != classes {
					s.T.Errorf("two runs made %d changes, want %d", n, classes)
				}
			})
		})
	}
}

func TestJobNeedsThePresentPermissionsOfItsOwner(t *testing.T) {
	for _, kind := range []bulk.Kind{bulk.IssueCards, bulk.CloseMonth} {
		s := schooltest.New(t)
		teacher := s.AddUser("Guru", attendance.Teacher)
		if err := run(s, teacher, prepare(s, kind)); !errors.Is(err, access.ErrNoPermission) {
			t.Errorf("%s: the job of a teacher ended with %v", kind, err)
		}
	}
}
