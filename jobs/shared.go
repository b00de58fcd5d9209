package jobs

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hibiken/asynq"
	goredis "github.com/redis/go-redis/v9"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/redis"
	"github.com/hadir-school/hadir/redis/sealed"
)

const (
	taskType      = "job"
	redisTimeout  = 2 * time.Second // for one write or read
	sweepEvery    = time.Minute
	maxConcurrent = 2
	inputLife     = 2 * Keep  // how long a job's input is kept
	doneInputLife = time.Hour // how long it is kept after the job has succeeded
)

// shared stores jobs in Redis, where any node can run them. A job consists of a small asynq task that describes it, a
// key with its input, and later a key with its result. All three are encrypted.
type shared struct {
	cfg      Config
	redis    *redis.Client
	failures *failureLog
	space    atomic.Pointer[keyspace] // nil until run has learned the cluster's id
}

// keyspace names and encrypts (seals) the data of this cluster's jobs. Each value is sealed with a label that contains
// the job's id: "task ID" for the input, "note ID" for the payload, and "result ID" for the result. A value therefore
// cannot be passed off as another value.
type keyspace struct {
	queue  string
	sealer *sealed.Sealer
}

func (k *keyspace) inputKey(id string) string  { return k.queue + ":task:" + id }
func (k *keyspace) resultKey(id string) string { return k.queue + ":result:" + id }

// payload is the content of a job's asynq task, before encryption.
type payload struct {
	Kind      string
	Owner     uint64
	Spec      []byte
	CreatedAt time.Time
}

// outcome describes a job's result. asynq stores it with the completed task.
type outcome struct {
	Seq  uint64
	Size int
}

// usable returns the keyspace, or ErrAway while Redis is unreachable.
func (s *shared) usable() (*keyspace, error) {
	k := s.space.Load()
	if k == nil {
		return nil, fmt.Errorf("%w: %s", ErrAway, redisPlace)
	}
	return k, away(s.redis.Err())
}

// away returns ErrAway for a failure of Redis, and ErrUnknown for a job that does not exist.
func away(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, asynq.ErrTaskNotFound), errors.Is(err, asynq.ErrQueueNotFound), errors.Is(err, goredis.Nil):
		return ErrUnknown
	}
	return fmt.Errorf("%w: %s: %w", ErrAway, redisPlace, err)
}

// start passes a job to Redis. It stores the input before the task, because a worker may start at once.
func (s *shared) start(ctx context.Context, job Job, packed []byte) error {
	k, err := s.usable()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, redisTimeout)
	defer cancel()
	input, err := k.sealer.Seal("task "+job.ID, packed)
	if err != nil {
		return err
	}
	raw, err := json.Marshal(payload{job.Kind, job.Owner, job.Spec, job.CreatedAt})
	if err != nil {
		return err
	}
	task, err := k.sealer.Seal("note "+job.ID, raw)
	if err != nil {
		return err
	}
	if err := s.redis.Set(ctx, k.inputKey(job.ID), input, inputLife).Err(); err != nil {
		return away(err)
	}
	if err := s.redis.AnnounceQueue(ctx, k.queue); err != nil {
		return away(err)
	}
	_, err = s.redis.Tasks.EnqueueContext(ctx, asynq.NewTask(taskType, task), asynq.TaskID(job.ID), asynq.Queue(k.queue),
		asynq.MaxRetry(MaxTries-1), asynq.Timeout(tryTimeout), asynq.Retention(Keep))
	return away(err)
}

func (s *shared) find(_ context.Context, id string) (Job, error) {
	k, err := s.usable()
	if err != nil {
		return Job{}, err
	}
	info, err := s.redis.Inspector.GetTaskInfo(k.queue, id)
	if err != nil {
		return Job{}, away(err)
	}
	return k.job(info), nil
}

// job returns the job of a task.
func (k *keyspace) job(info *asynq.TaskInfo) Job {
	job := Job{ID: info.ID, Tries: info.Retried, Reason: strings.TrimSuffix(info.LastErr, ": "+asynq.SkipRetry.Error())}
	if raw, err := k.sealer.Open("note "+info.ID, info.Payload); err == nil {
		var p payload
		if json.Unmarshal(raw, &p) == nil {
			job.Kind, job.Owner, job.Spec, job.CreatedAt = p.Kind, p.Owner, p.Spec, p.CreatedAt
		}
	}
	switch info.State {
	case asynq.TaskStateActive:
		job.State = Running
	case asynq.TaskStateRetry:
		job.State = Retrying
	case asynq.TaskStateArchived: // asynq has given up. It counts the retries, which omits the last attempt.
		job.State, job.EndedAt, job.Tries = Failed, info.LastFailedAt, job.Tries+1
	case asynq.TaskStateCompleted:
		job.State, job.EndedAt = Done, info.CompletedAt
		var o outcome
		if json.Unmarshal(info.Result, &o) == nil {
			job.Seq, job.Size = o.Seq, o.Size
		}
	default:
		job.State = Waiting
	}
	return job
}

func (s *shared) result(ctx context.Context, id string) ([]byte, error) {
	job, err := s.find(ctx, id)
	switch {
	case err != nil:
		return nil, err
	case job.State != Done:
		return nil, ErrNotDone
	}
	k := s.space.Load()
	ctx, cancel := context.WithTimeout(ctx, redisTimeout)
	defer cancel()
	raw, err := s.redis.Get(ctx, k.resultKey(id)).Bytes()
	if err != nil {
		return nil, away(err)
	}
	body, err := k.sealer.Open("result "+id, raw)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnknown, err)
	}
	return body, nil
}

// list returns all jobs in Redis.
func (s *shared) list() (all []Job, err error) {
	k, err := s.usable()
	if err != nil {
		return nil, err
	}

	in := s.redis.Inspector
	positions := make(map[string]int) // in all, by id
	for _, list := range []redis.Lister{
		in.ListPendingTasks, in.ListActiveTasks, in.ListRetryTasks, in.ListArchivedTasks, in.ListCompletedTasks,
	} {
		tasks, err := s.redis.AllTasks(list, k.queue)
		if errors.Is(err, asynq.ErrQueueNotFound) {
			return nil, nil
		} else if err != nil {
			return nil, away(err)
		}
		for _, info := range tasks {
			// A job that changes its state meanwhile is listed twice. The later entry is right.
			if i, isListed := positions[info.ID]; isListed {
				all[i] = k.job(info)
				continue
			}
			positions[info.ID] = len(all)
			all = append(all, k.job(info))
		}
	}
	return all, nil
}

// count adds the jobs in Redis, if it can be reached.
func (s *shared) count(to map[State]int) {
	k, err := s.usable()
	if err != nil {
		return
	}
	var info *asynq.QueueInfo
	err = s.redis.Guard(func() (err error) {
		info, err = s.redis.Inspector.GetQueueInfo(k.queue)
		return err
	})
	if err != nil {
		return
	}
	to[Waiting] += info.Pending + info.Scheduled
	to[Running] += info.Active
	to[Retrying] += info.Retry
	to[Done] += info.Completed
	to[Failed] += info.Archived
}

// act retries a failed job, or deletes it if dismiss is set. found is false unless the job exists and has failed.
func (s *shared) act(ctx context.Context, id string, dismiss bool) (found bool, err error) {
	job, err := s.find(ctx, id)
	if errors.Is(err, ErrUnknown) || err == nil && job.State != Failed {
		return false, nil
	} else if err != nil {
		return false, err
	}
	k := s.space.Load()
	if !dismiss {
		return true, s.redis.Inspector.RunTask(k.queue, id)
	}
	return true, s.forget(ctx, k, id)
}

// forget deletes a job with its input and its result.
func (s *shared) forget(ctx context.Context, k *keyspace, id string) error {
	if err := s.redis.Inspector.DeleteTask(k.queue, id); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, redisTimeout)
	defer cancel()
	return s.redis.Del(ctx, k.inputKey(id), k.resultKey(id)).Err()
}

// run processes jobs until ctx ends.
func (s *shared) run(ctx context.Context, r Runner) {
	id, err := s.redis.AwaitCluster(ctx)
	if err != nil {
		return // the node stops
	}
	sealer, err := sealed.New(s.cfg.Keys, id, "jobs", s.cfg.Rand)
	if err != nil {
		s.cfg.Log.Error("cannot encrypt jobs for redis, they stay in memory", "error", err)
		return
	}
	k := &keyspace{queue: redis.QueueOf(id) + "-jobs", sealer: sealer}
	paced := func(d time.Duration) time.Duration { return d / time.Duration(s.cfg.Pace) }
	stop := s.redis.Work(asynq.Config{
		Concurrency: maxConcurrent, Queues: map[string]int{k.queue: 1}, BaseContext: func() context.Context { return ctx },
		TaskCheckInterval: paced(time.Second), DelayedTaskCheckInterval: paced(time.Second),
		// A job that ends because its node stops has not failed.
		IsFailure:      func(err error) bool { return !errors.Is(err, context.Canceled) },
		RetryDelayFunc: func(failed int, _ error, _ *asynq.Task) time.Duration { return paced(pause(failed + 1)) },
	}, asynq.HandlerFunc(func(ctx context.Context, t *asynq.Task) error { return s.handle(ctx, k, r, t) }))
	defer stop()
	s.space.Store(k)
	for clock.Sleep(ctx, s.cfg.Clock, paced(sweepEvery), nil) == nil {
		if err := s.redis.Guard(func() error { return s.sweep(ctx, k) }); err != nil {
			s.cfg.Log.Debug("cannot delete old jobs", "error", err)
		}
	}
}

// sweep deletes old failed jobs, which asynq would keep for 90 days.
func (s *shared) sweep(ctx context.Context, k *keyspace) error {
	archived, err := s.redis.AllTasks(s.redis.Inspector.ListArchivedTasks, k.queue)
	if errors.Is(err, asynq.ErrQueueNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	for _, info := range archived {
		if s.cfg.Clock.Now().Sub(info.LastFailedAt) < Keep {
			continue
		}
		if err := s.forget(ctx, k, info.ID); err != nil {
			s.cfg.Log.Debug("cannot delete an old job", "job", info.ID, "error", err)
		}
	}
	return nil
}

// handle runs one job. After an error asynq retries it, unless the error wraps SkipRetry.
func (s *shared) handle(ctx context.Context, k *keyspace, r Runner, t *asynq.Task) error {
	id, _ := asynq.GetTaskID(ctx)
	err := s.runJob(ctx, k, r, id, t)
	if err == nil {
		s.failures.succeeded()
		return nil
	}
	if errors.Is(err, ErrPermanent) || errors.Is(err, ErrTooLarge) || errors.Is(err, sealed.ErrForeign) {
		s.failures.failed(id, err)
		return fmt.Errorf("%s: %w", reasonOf(err), asynq.SkipRetry)
	}
	if retried, _ := asynq.GetRetryCount(ctx); retried+1 >= MaxTries {
		s.failures.failed(id, err)
		return err
	}
	s.cfg.Log.Debug("job failed, retrying", "job", id, "error", err)
	return err
}

// runJob reads a job's input from Redis, runs the job, and stores its result. It then shortens the life of the input.
func (s *shared) runJob(ctx context.Context, k *keyspace, r Runner, id string, t *asynq.Task) error {
	short, cancel := context.WithTimeout(ctx, redisTimeout)
	input, err := s.redis.Get(short, k.inputKey(id)).Bytes()
	cancel()
	if errors.Is(err, goredis.Nil) {
		return fmt.Errorf("%w: its input is not kept any more", ErrPermanent)
	} else if err != nil {
		return err
	}
	packed, err := k.sealer.Open("task "+id, input)
	if err != nil {
		return err
	}
	result, body, err := runTask(ctx, r, id, packed)
	if err != nil {
		return err
	}
	output, err := k.sealer.Seal("result "+id, body)
	if err != nil {
		return err
	}
	summary, err := json.Marshal(outcome{result.Seq, len(result.Body)})
	if err != nil {
		return err
	}
	short, cancel = context.WithTimeout(ctx, redisTimeout)
	defer cancel()
	if err := s.redis.Set(short, k.resultKey(id), output, Keep).Err(); err != nil {
		return err
	}
	if _, err := t.ResultWriter().Write(summary); err != nil {
		return err
	}
	return s.redis.Expire(short, k.inputKey(id), doneInputLife).Err()
}
