package stream

import (
	"context"
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/internal/clock/clocktest"
)

func TestDoubtfulPermissionsCloseTheConnectionBeforeTheNextEvent(t *testing.T) {
	for name, tt := range map[string]struct {
		fresh Audience
		want  string
	}{
		"older than the change":    {Audience{People: set(3), Epoch: epochNow}, "close 1011"},
		"of another history":       {Audience{People: set(3), Epoch: "other", AsOf: 2}, fmt.Sprintf("close %d", Lost)},
		"of a role that sees all":  {Audience{All: true, Epoch: epochNow, AsOf: 2}, "close 4003"},
		"of a role without groups": {Audience{Epoch: epochNow, AsOf: 2}, "close 4003"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSource()
			h := newTestHub(t, s, clocktest.New(), nil)
			_, w := connect(t, h, 2, Subscriber{
				Topics: Topics(0).With(Attendance), Audience: Audience{Self: 2, People: set(3), Epoch: epochNow},
				Recheck: func(context.Context) (Audience, error) { return tt.fresh, nil },
			})
			expectFrames(t, w, "hello 0 ok")

			s.add(0, Permissions{Users: []uint64{2}})
			commit(h, s, 3, Permissions{})
			expectFrames(t, w, tt.want)
		})
	}
}
