package admin

import (
	"context"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/export/webhook"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// Webhooks reports and steers the deliveries to other programs; *webhook.Hooks implements it and documents the methods.
type Webhooks interface {
	Status(ctx context.Context) ([]webhook.Status, error)
	Skip(ctx context.Context, hook string, seq uint64) error
}

// SkipEvent makes a webhook give up the event that it is retrying, and continue with the next. The caller names that
// event, so a repeated request cannot skip a second one.
func (o *Operator) SkipEvent(ctx context.Context, c *access.Caller, hook string, seq uint64) error {
	all, err := o.Webhooks.Status(ctx)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(all, func(s webhook.Status) bool { return s.Name == hook })
	if i < 0 {
		return problem.NotFound("No webhook has this name.")
	}
	if seq == 0 || all[i].FailedSeq != seq {
		return problem.New(problem.CodeNotNow, "The webhook is not retrying this event. Check its failed_seq.")
	}

	if err := audit(ctx, c, "", "webhook.skipped", fmt.Sprintf("%s #%d", hook, seq), ""); err != nil {
		return err
	}
	defer o.QueueChanged()
	return o.Webhooks.Skip(ctx, hook, seq)
}
