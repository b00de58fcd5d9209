package checkin_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

// leaderless is a node that has to queue every check-in.
type leaderless struct{ *schooltest.School }

func (leaderless) Propose(context.Context, cluster.Request) (cluster.Result, error) {
	return cluster.Result{}, cluster.ErrNoLeader
}

func TestWaitingReadsEveryPageOfTheOutbox(t *testing.T) {
	t.Parallel()
	const pupils = store.MaxPage + 1
	base := schooltest.New(t)
	base.Cluster.Node = leaderless{base}
	s := newSchool(base)
	a := s.byUser(s.AddUser("Admin", attendance.Admin))
	for i := range pupils {
		a.Body.UserID = s.AddUser("Siswa", attendance.Student)
		a.Key, a.Received = fmt.Sprint(i), s.Clock.Now()
		_, err := s.service.CheckIn(t.Context(), a.caller, a.Request)
		s.Must(err)
	}

	s.Must(s.State.View(func(tx *store.ReadTx) error {
		queued, err := s.service.Waiting(tx, 0, attendance.MaxMillis)
		if err != nil {
			return err
		}
		if len(queued) != pupils {
			t.Errorf("got %d pupils, want %d", len(queued), pupils)
		}
		return nil
	}))
}
