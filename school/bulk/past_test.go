package bulk_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/bulk"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/site/admin"
)

// startedJobs records the jobs that were started. Submit calls no other method.
type startedJobs struct {
	admin.Jobs
	tasks []jobs.Task
}

func (j *startedJobs) Start(_ context.Context, t jobs.Task) (jobs.Job, error) {
	j.tasks = append(j.tasks, t)
	return jobs.Job{ID: fmt.Sprint(len(j.tasks))}, nil
}

const promotionDay = schooltest.Monday + 1

// prepareBackdated adds classes with some pupils each, and returns a task that changes them from yesterday on.
// The classes swap their pupils, so that an undo concerns as many people as the promotion.
func prepareBackdated(s *schooltest.School, kind bulk.Kind, pupils int) bulk.Task {
	t := bulk.Task{Kind: kind, Key: "key"}
	t.Promotions = people.Promotions{Targets: make(map[uint64]uint64), On: promotionDay}

	s.AddSchedule(0, facts.UsualWeek())
	for i := range classes {
		var members []uint64
		for range pupils {
			members = append(members, s.AddUser("Siswa", attendance.Student))
		}
		t.Classes = append(t.Classes, s.AddGroup(fmt.Sprint("X-", i), attendance.Class, members))
	}
	for i, from := range t.Classes {
		to := t.Classes[(i+1)%classes]
		t.Promotions.Targets[from] = to
		if kind == bulk.UndoPromotions {
			s.Do(attendance.Promote{From: from, To: to, On: promotionDay})
		}
	}
	s.At(promotionDay+1, "10:00")
	return t
}

func TestBackdatedTaskAsksBeforeItStarts(t *testing.T) {
	for _, tt := range []struct {
		kind         bulk.Kind
		pupils, jobs int
	}{
		{bulk.Promote, 1, 0},
		{bulk.UndoPromotions, 1, 0},
		{bulk.Promote, bulk.MaxInRequest/classes + 1, 1},
		{bulk.UndoPromotions, bulk.MaxInRequest/classes + 1, 1},
	} {
		t.Run(fmt.Sprint(tt.kind, " of classes of ", tt.pupils), func(t *testing.T) {
			s, started := schooltest.New(t), new(startedJobs)
			user := s.AddUser("Admin", attendance.Admin)
			task := prepareBackdated(s, tt.kind, tt.pupils)
			before := s.Meta().Seq
			submit := func(accepted classlist.Confirmation) error {
				callers := access.Callers{Cluster: s.Cluster}
				c, err := callers.ByToken(t.Context(), s.Token(user), access.Purpose{Access: access.Admins}, s.Now())
				s.Must(err)
				c.Confirmation = &accepted
				_, outcome := bulk.Submit(t.Context(), started, c, s.Cluster.Rand, task, bulk.Origin{})
				return outcome.Err
			}

			err := submit(classlist.Confirmation{})
			refusal, _ := errors.AsType[classlist.UnconfirmedError](err)
			if refusal.Impact.Since() != promotionDay.String() || len(refusal.Impact.People) != classes*tt.pupils {
				t.Fatalf("got %v about %d people", err, len(refusal.Impact.People))
			}
			if n := countChanges(s, before); n > 0 || len(started.tasks) > 0 {
				t.Fatalf("the unconfirmed task made %d changes, and started %d jobs", n, len(started.tasks))
			}

			s.Must(submit(classlist.Confirmation{Since: refusal.Impact.Since()}))
			if len(started.tasks) != tt.jobs {
				t.Fatalf("started %d jobs, want %d", len(started.tasks), tt.jobs)
			}
			if tt.jobs > 0 {
				s.Must(run(s, user, task))
			}
			if n := countChanges(s, before); n != classes {
				t.Errorf("the confirmed task made %d changes, want %d", n, classes)
			}
		})
	}
}

// A stored task contains no confirmation, whichever release has queued it.
func TestResumedJobOfPastDaysNeedsNoConfirmation(t *testing.T) {
	for _, kind := range []bulk.Kind{bulk.Promote, bulk.UndoPromotions} {
		t.Run(string(kind), func(t *testing.T) {
			schooltest.EachFault(t, func(s *schooltest.School, inject func(func())) {
				user := s.AddUser("Admin", attendance.Admin)
				task := prepareBackdated(s, kind, 1)
				before := s.Meta().Seq

				var err error
				inject(func() { err = run(s, user, task) })
				if err != nil {
					s.At(promotionDay+2, "10:00")
					s.Must(run(s, user, task))
				}
				if n := countChanges(s, before); n != classes {
					s.T.Errorf("the job made %d changes, want %d", n, classes)
				}
			})
		})
	}
}
