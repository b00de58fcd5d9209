package access_test

import (
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
)

func TestEqualStepsAreAllDecidedAndNameTheirCaller(t *testing.T) {
	const callers, steps = 3, 20
	s := newSchool(t)
	var group errgroup.Group
	var keys [callers][steps]string
	for i := range keys {
		c := s.Caller(admin)
		c.IsSelf(admin)
		for j := range keys[i] {
			group.Go(func() error {
				result, err := c.Step(t.Context(), attendance.Audit{Action: "backup.started"})
				if err != nil {
					return err
				}
				e, err := c.Event(t.Context(), result)
				if err != nil {
					return err
				}
				keys[i][j] = e.Key
				return nil
			})
		}
	}
	s.Must(group.Wait())

	distinct, callerOf := make(map[string]bool), make(map[string]int)
	for i := range keys {
		for _, key := range keys[i] {
			distinct[key] = true
			shared := access.StepsOf(key)
			if other, isKnown := callerOf[shared]; shared == "" || isKnown && other != i {
				t.Errorf("the key %s does not name the caller %d alone", key, i)
			}
			callerOf[shared] = i
		}
	}
	if len(distinct) != callers*steps || len(callerOf) != callers {
		t.Errorf("%d callers have made %d steps, want %d and %d", len(callerOf), len(distinct), callers, callers*steps)
	}
}
