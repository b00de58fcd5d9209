package serve

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/export/webhook"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/node/textfile"
)

// readWebhooks reads the webhooks. Errors do not contain the line, because it contains a secret.
func (p *settings) readWebhooks() error {
	if p.WebhookFile == "" {
		return nil
	}
	text, err := textfile.Read(p.WebhookFile)
	if err != nil {
		return fmt.Errorf("--webhook-file: %w", err)
	}
	if p.hooks, err = webhook.Parse(text); err != nil {
		return &UsageError{"--webhook-file " + p.WebhookFile + ": " + err.Error()}
	}
	return nil
}

// delivery is the content of a job that delivers an event.
type delivery struct {
	Hook  string `json:"hook"`
	Epoch string `json:"epoch"` // of the history that has the event
	Seq   uint64 `json:"seq"`
}

// startDelivery starts a job for an event that an endpoint has refused.
func (n *running) startDelivery(ctx context.Context, hook, epoch string, seq uint64) error {
	spec, err := json.Marshal(delivery{hook, epoch, seq})
	if err != nil {
		return err
	}
	_, err = n.jobs.Start(ctx, jobs.Task{Kind: webhook.JobKind, Spec: spec})
	return err
}

// deliver runs such a job.
func (n *running) deliver(ctx context.Context, spec []byte) error {
	var d delivery
	if err := json.Unmarshal(spec, &d); err != nil {
		return errors.Join(jobs.ErrPermanent, err)
	}
	err := n.webhooks.Redeliver(ctx, d.Hook, d.Epoch, d.Seq)
	if errors.Is(err, webhook.ErrUnknown) {
		return errors.Join(jobs.ErrPermanent, err)
	}
	if err != nil {
		return fmt.Errorf("%s, event %d: %w", d.Hook, d.Seq, err)
	}
	return nil
}
