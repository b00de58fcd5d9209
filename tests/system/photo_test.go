package system_test

import (
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/internal/picture/picturetest"
	"github.com/hadir-school/hadir/tests/released"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// A node of 0.7.0 would stop at the command of a photo, so photos must wait until the last node is upgraded.
func TestPhotosWaitForTheEndOfARollingUpgrade(t *testing.T) {
	t.Parallel()
	c := newCluster(t, harness.Options{Bin: released.Program(t, "0.7.0"), Prefix: "p"})
	must(t, c.Up(within(t, longTimeout)))
	file := picturetest.JPEG(t, picturetest.Letter(400, 300, 1), 6)
	today := time.Now().Format(time.DateOnly)
	request := map[string]any{"user_id": harness.FirstStudent, "code": "sick", "first": today}

	var note struct{ ID uint64 }
	for i, n := range c.Nodes {
		_, _, err := n.Stop(within(t, longTimeout))
		must(t, err)
		n.SetProgram(bin)
		must(t, c.Up(within(t, longTimeout)))

		must(t, c.At(n).Call(within(t, longTimeout), http.MethodPost, "/api/v1/notes", api.NewKey(), request, &note))
		if i == len(c.Nodes)-1 {
			break
		}
		err = c.At(n).AddPhoto(within(t, longTimeout), api.NewKey(), note.ID, file)
		if p, _ := errors.AsType[*api.Problem](err); p == nil || p.Code != "upgrading" {
			t.Fatalf("a photo after the upgrade of %s: %v", n.ID, err)
		}
	}

	ctx := within(t, longTimeout)
	must(t, api.Await(ctx, func() error { return c.Admin.AddPhoto(ctx, api.NewKey(), note.ID, file) }))
	for _, n := range c.Nodes {
		must(t, api.Await(ctx, func() error {
			_, err := c.At(n).Photo(ctx, note.ID)
			return err
		}))
	}
}
