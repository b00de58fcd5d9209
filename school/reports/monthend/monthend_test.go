package monthend

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync/atomic"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/schooltest"
)

const classes = 36

var november = schooltest.Monday.Month()

// school calls before ahead of each command of a caller. A closing sends several commands concurrently.
type school struct {
	*schooltest.School
	admin  uint64
	before func() error
}

func (s *school) Propose(ctx context.Context, req cluster.Request) (cluster.Result, error) {
	if s.before != nil {
		if err := s.before(); err != nil {
			return cluster.Result{}, err
		}
	}
	return s.School.Propose(ctx, req)
}

// newSchool returns a school on 1 December. No class of it was taken on the six school days of November.
func newSchool(t *testing.T) *school {
	s := &school{School: schooltest.New(t)}
	s.Cluster.Node = s
	s.admin = s.AddUser("Admin", attendance.Admin)
	s.AddSchedule(0, facts.UsualWeek())
	for i := range classes {
		s.AddGroup(fmt.Sprint("X-", i+1), attendance.Class, []uint64{s.AddUser("Siswa", attendance.Student)})
	}
	s.AddGroup("Empty", attendance.Class, nil)

	s.At(schooltest.Monday+5, "09:00") // A class that begins on a Saturday and ends on Sunday has no school.
	pupil := s.AddUser("Tamu", attendance.Student)
	weekend := s.AddGroup("Weekend", attendance.Class, []uint64{pupil})
	s.At(schooltest.Monday+6, "09:00")
	s.Do(attendance.PutGroup{GroupID: weekend, RemoveMembers: []uint64{pupil}})

	s.At(november.Until, "06:00")
	s.Do(attendance.BeginDay{})
	return s
}

// want compares the progress, and the revisions that the sheets of November have.
func (s *school) want(want Progress) {
	s.T.Helper()
	_, err := s.Caller(s.admin).Read(s.T.Context(), cluster.Read{}, func(tx *access.Scope) error {
		got, err := ReadProgress(tx, november)
		if err != nil {
			return err
		}
		m, err := Read(s.T.Context(), tx, november)
		if err != nil {
			return err
		}

		var evaluated Progress
		for _, sheet := range m.Sheets {
			evaluated.Closed += len(sheet.Revisions)
			if sheet.NeedsClosing() {
				evaluated.Waiting++
			}
		}
		if got != want || evaluated != want {
			s.T.Errorf("the progress is %+v, and the sheets have %+v; want %+v", got, evaluated, want)
		}
		return nil
	})
	s.Must(err)
}

func (s *school) close(accepted int) error {
	return Close(s.T.Context(), s.Caller(s.admin), november, Shown{Open: accepted, Seq: math.MaxUint64}, "")
}

func TestMoreOpenThingsThanAcceptedCloseNothing(t *testing.T) {
	s := newSchool(t)
	if err := s.close(6*classes - 1); !errors.Is(err, ErrMoreOpen) {
		t.Errorf("got %v, want ErrMoreOpen", err)
	}
	s.want(Progress{Waiting: classes})
}

func TestClosingContinuesAfterItWasCutOff(t *testing.T) {
	s := newSchool(t)
	var commands atomic.Int32
	s.before = func() error {
		if commands.Add(1) > 10 {
			return cluster.ErrNoLeader
		}
		return nil
	}
	if err := s.close(6 * classes); !problem.IsCode(err, problem.CodePartlyDone) {
		t.Errorf("got %v, want partly done", err)
	}
	s.want(Progress{Closed: 10, Waiting: classes - 10})

	s.before = nil
	for range 2 {
		s.Must(s.close(6 * classes))
		s.want(Progress{Closed: classes})
	}
}

func TestSecondPressMayOvertakeTheFirst(t *testing.T) {
	s := newSchool(t)
	var isPressedAgain atomic.Bool
	s.before = func() error {
		if isPressedAgain.Swap(true) {
			return nil
		}
		return s.close(6 * classes)
	}
	s.Must(s.close(6 * classes))
	s.want(Progress{Closed: classes})
}

func TestMonthWithoutDaysThatCountDoesNotWait(t *testing.T) {
	params := attendance.DefaultParams()
	params.CountsFrom = november.Until
	dates := attendance.Dates{First: november.Since, Last: november.Until}
	holidays := attendance.PutFact{Content: attendance.SpecialDay{Name: "Libur", Dates: dates}}
	for _, change := range []attendance.Body{attendance.SetParams{Params: params}, holidays} {
		s := newSchool(t)
		s.Do(change)
		s.want(Progress{})
	}
}
