package serve

import (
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

// undelivered returns the failure of a job that 0.8.0 has left in Redis for a refused event. Later events have been
// sent, so a delivery would be out of order. The Queue page and the health status report the failure.
func undelivered(spec []byte) error {
	var job struct {
		Hook string `json:"hook"`
		Seq  uint64 `json:"seq"`
	}
	if err := json.Unmarshal(spec, &job); err != nil {
		return errors.Join(jobs.ErrPermanent, err)
	}
	return fmt.Errorf("%w: webhook %s refused event %d before the upgrade: fetch the event from GET /logs",
		jobs.ErrPermanent, job.Hook, job.Seq)
}
