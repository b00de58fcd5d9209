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

// A webhook sends the school's events to another system over HTTP. If that system refuses an event, the delivery
// becomes a background job, which is retried. This file reads the webhooks' configuration, and runs those jobs.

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
	Hook  string `json:"hook"`  // the webhook's name
	Epoch string `json:"epoch"` // identifies the event's history, because a restore reuses event numbers
	Seq   uint64 `json:"seq"`   // the event's number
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

// deliver runs a job that startDelivery has started.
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
