package jobs

import (
	"context"
	"fmt"
	"log/slog"
	"regexp"

	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/internal/panics"
)

// numbers matches the parts in which the same reason differs between jobs, as in "event 9 does not exist".
var numbers = regexp.MustCompile(`[0-9]+`)

// failureLog logs failed jobs. One cause, such as a lost quorum, fails many jobs, so a repeated reason is
// logged at debug level until a job succeeds.
type failureLog struct {
	log    *slog.Logger
	outage logs.Outage
}

func (l *failureLog) succeeded() { l.outage.End() }

func (l *failureLog) failed(id string, err error, attrs ...any) {
	level := slog.LevelDebug
	if l.outage.IsNew(numbers.ReplaceAllString(reasonOf(err), "")) {
		level = slog.LevelWarn
	}
	l.log.With(attrs...).Log(context.Background(), level, "job failed", "job", id, "error", err)
}

// guardedRunner turns a panic of another Runner into a permanent failure of the job.
type guardedRunner struct {
	cfg  Config
	next Runner
}

// RunJob implements Runner. The job's owner sees its error, so only the log has the details of a panic.
func (r guardedRunner) RunJob(ctx context.Context, id string, t Task) (Result, error) {
	var result Result
	var failure error
	err := panics.Catch(r.cfg.Log.With("kind", t.Kind), "job", func() error {
		result, failure = r.next.RunJob(ctx, id, t)
		return nil
	})
	if err != nil {
		return Result{}, fmt.Errorf("%w: internal error: see the log of node %s", ErrPermanent, r.cfg.Peers.Name())
	}
	return result, failure
}
