package machines

import (
	"testing"
	"time"

	"hadir/internal/clock/clocktest"
)

func TestPausesAreLongOnlyAfterOtherCommands(t *testing.T) {
	const ms = time.Millisecond
	c := clocktest.New()
	upload, job := pace{clock: c, yields: true}, pace{clock: c}
	for _, step := range []struct {
		name        string
		index       uint64
		after, took time.Duration
		upload, job time.Duration
	}{
		{"first", 70, 0, 2 * ms, 8 * ms, 8 * ms},
		{"next entry", 71, 0, 3 * ms, 12 * ms, 12 * ms},
		{"one entry in between", 73, 0, 2 * ms, 200 * ms, 8 * ms},
		{"9 s later", 74, 9 * time.Second, 2 * ms, 200 * ms, 8 * ms},
		{"10 s later", 75, time.Second, 2 * ms, 8 * ms, 8 * ms},
		{"election", 77, 0, 2 * time.Second, time.Second, time.Second},
	} {
		c.Advance(step.after)
		began := c.Now()
		c.Advance(step.took)
		if u, j := upload.pause(step.index, began), job.pause(step.index, began); u != step.upload || j != step.job {
			t.Errorf("%s: an upload pauses for %v and a job for %v, want %v and %v", step.name, u, j, step.upload, step.job)
		}
	}
}
