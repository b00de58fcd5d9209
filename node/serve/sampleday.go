package serve

import (
	"context"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/node/sample"
	"github.com/hadir-school/hadir/school/site/admin"
)

// sampleDay adds one action to a demo: generating today's sample data. The node performs it itself, because the sample
// check-ins are dated in the past, which the API does not allow.
type sampleDay struct {
	admin.Demo
	school *sample.School
	node   *cluster.Node
}

// Act implements admin.Demo. "Starting" the pseudo-node sample.DayTarget generates the data. Other actions are passed
// on.
func (d sampleDay) Act(ctx context.Context, node, act string) error {
	if node == sample.DayTarget && act == "start" {
		return d.school.BeginDay(ctx, d.node, d.node.Clock().Now())
	}
	return d.Demo.Act(ctx, node, act)
}
