package jobs

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/redis"
)

// Errors of this package.
var (
	// ErrUnknown means that the job does not exist, or was deleted.
	ErrUnknown = errors.New("no such job")
	// ErrNotDone means that the job has no result yet.
	ErrNotDone = errors.New("job is not done")
	// ErrFull means that too many jobs are waiting.
	ErrFull = errors.New("too many jobs are waiting")
	// ErrTooLarge means that the file or the result is too large.
	ErrTooLarge = errors.New("too large for a job")
	// ErrAway means that the job's place, the node or the Redis that stores it, is unreachable.
	ErrAway = errors.New("place of the job is unreachable")
	// ErrPermanent is wrapped by a Runner's error when a retry cannot help.
	ErrPermanent = errors.New("job cannot be done")
)

// State is the state of a job.
type State string

// The states.
const (
	Waiting  State = "waiting"
	Running  State = "running"
	Retrying State = "retrying" // it failed and will run again
	Done     State = "done"
	Failed   State = "failed" // a person must retry or dismiss it
)

// States lists the states in the order in which a job passes through them.
var States = []State{Waiting, Running, Retrying, Done, Failed}

const (
	// Keep is how long a result and a failed job are kept.
	Keep = 24 * time.Hour
	// MaxTries is how often a job runs before it counts as failed.
	MaxTries = 5
	// MaxBytes is the size limit of a compressed task or result. It allows for an imported workbook of 8 MiB, which
	// does not compress, and for the result of a dry run, which contains both that workbook and a report.
	MaxBytes = 12 << 20

	tryTimeout = 15 * time.Minute // time limit of one attempt
	firstPause = time.Second      // delay after the first failure; it doubles with each further failure
	maxReason  = 500              // bytes of an error that are kept
)

// Task is work to be done.
type Task struct {
	Kind  string
	Owner uint64 // user who started it
	Spec  []byte // parameters; small
	File  []byte // input; may be nil

	APIToken uint64            // id of the token that acted for Owner; 0 for none
	Sender   attendance.Sender // session from which Owner started it; zero for none

	// FailOnce makes the job fail with ErrStaged until a person retries it. Only the demo sets it.
	FailOnce bool `json:",omitempty"`
}

// Result is the result of a job.
type Result struct {
	Body []byte
	Seq  uint64 // newest event that it reflects; 0 for none
}

// Job is a task and its state. Unknown times are zero.
type Job struct {
	ID        string
	Kind      string
	Owner     uint64
	Spec      []byte
	State     State
	Tries     int    // number of failed attempts
	Reason    string // error of the last failed attempt
	CreatedAt time.Time
	EndedAt   time.Time
	Seq       uint64 // Result.Seq
	Size      int    // size of Result.Body, in bytes
}

// KeptUntil returns when the result or the failure is deleted; zero while the job has
// not ended.
func (j Job) KeptUntil() time.Time {
	if j.EndedAt.IsZero() {
		return time.Time{}
	}
	return j.EndedAt.Add(Keep)
}

// Runner does the work. The same job may run twice, even at the same time on different nodes.
type Runner interface {
	RunJob(ctx context.Context, id string, t Task) (Result, error)
}

// Peers asks the other nodes; *cluster.Node implements it.
type Peers interface {
	Name() string
	Status() cluster.Status
	Ask(ctx context.Context, member, question string, body []byte) ([]byte, error)
	Answer(question string, f cluster.Answerer)
}

// Config configures Jobs. Fields without "optional" are required.
type Config struct {
	Peers Peers
	Clock clock.Clock
	Rand  io.Reader // cryptographic
	Log   *slog.Logger
	// Keys decrypt the data in Redis. The first key also encrypts it.
	Keys [][]byte
	// Redis keeps the jobs. Optional: without it they stay in memory.
	Redis *redis.Client
	// Pace speeds up tests: the delays between attempts and polls are divided by it. Optional; the default is 1.
	Pace int
}

// Jobs is one node's access to all jobs of the cluster. All methods may be called concurrently.
type Jobs struct {
	cfg    Config
	memory *memory // the jobs in this node's memory
	shared *shared // the jobs in Redis; nil without Redis
}

// New returns a Jobs. It accepts jobs at once, but runs them only while Run is running.
func New(c Config) *Jobs {
	c.Pace = max(1, c.Pace)
	failures := &failureLog{log: c.Log}
	j := &Jobs{cfg: c, memory: newMemory(c, failures)}
	if c.Redis != nil {
		j.shared = &shared{cfg: c, redis: c.Redis, failures: failures}
	}
	j.answerPeers()
	return j
}

// Run runs jobs until ctx ends.
func (j *Jobs) Run(ctx context.Context, r Runner) {
	r = guardedRunner{cfg: j.cfg, next: stagingRunner{jobs: j, next: r}}
	var wg sync.WaitGroup
	wg.Go(func() { j.memory.run(ctx, r) })
	if j.shared != nil {
		wg.Go(func() { j.shared.run(ctx, r) })
	}
	wg.Wait()
}

// Start creates a job for a task, in two seconds at most. It stores the job in Redis if it can, and otherwise in this
// node's memory. Errors: ErrFull, ErrTooLarge.
func (j *Jobs) Start(ctx context.Context, t Task) (Job, error) {
	packed, err := pack(t)
	if err != nil {
		return Job{}, err
	}
	job := Job{Kind: t.Kind, Owner: t.Owner, Spec: t.Spec, State: Waiting, CreatedAt: j.cfg.Clock.Now()}
	if j.shared != nil {
		var raw [16]byte
		if _, err := io.ReadFull(j.cfg.Rand, raw[:]); err != nil {
			return Job{}, fmt.Errorf("generate a job id: %w", err)
		}
		job.ID = redisPlace + "-" + hex.EncodeToString(raw[:])
		err := j.shared.start(ctx, job, packed)
		if err == nil {
			return job, nil
		}
		if !errors.Is(err, redis.ErrDown) { // The client has logged that cause.
			j.cfg.Log.Warn("cannot pass a job to redis, it stays in memory", "error", err)
		}
	}
	return j.memory.start(job, packed)
}

// Find returns a job. Errors: ErrUnknown, ErrAway.
func (j *Jobs) Find(ctx context.Context, id string) (Job, error) {
	return j.placeOf(id).find(ctx, id)
}

// Result returns the result of a job. Errors: ErrUnknown, ErrNotDone, ErrAway.
func (j *Jobs) Result(ctx context.Context, id string) ([]byte, error) {
	body, err := j.placeOf(id).result(ctx, id)
	if err != nil {
		return nil, err
	}
	return inflate(body)
}

// Act retries a failed job, or deletes it if dismiss is set. It reports whether a failed job with this id exists.
func (j *Jobs) Act(ctx context.Context, id string, dismiss bool) (found bool, err error) {
	return j.placeOf(id).act(ctx, id, dismiss)
}

// List returns the jobs of the whole cluster, newest first. away names the nodes, or "redis", that did not respond.
func (j *Jobs) List(ctx context.Context) (all []Job, away []string) {
	all = j.memory.list()
	if j.shared != nil {
		found, err := j.shared.list()
		if err != nil {
			away = append(away, redisPlace)
		}
		all = append(all, found...)
	}
	others, missing := j.listAll(ctx)
	all, away = append(all, others...), append(away, missing...)
	slices.SortStableFunc(all, func(a, b Job) int { return b.CreatedAt.Compare(a.CreatedAt) })
	return all, away
}

// Counts returns the number of jobs in each state: those in the memory of this node and those in Redis,
// which are the same for all nodes.
func (j *Jobs) Counts() map[State]int {
	counts := map[State]int{Waiting: 0, Running: 0, Retrying: 0, Done: 0, Failed: 0}
	for _, job := range j.memory.list() {
		counts[job.State]++
	}
	if j.shared != nil {
		j.shared.count(counts)
	}
	return counts
}

const redisPlace = "redis"

// place is where a job is stored: Redis, this node's memory, or another node's memory.
type place interface {
	find(ctx context.Context, id string) (Job, error)
	result(ctx context.Context, id string) (compressed []byte, err error)
	act(ctx context.Context, id string, dismiss bool) (found bool, err error)
}

// placeOf returns the place of a job. For an invalid id it is the memory of this node, which has no such job.
func (j *Jobs) placeOf(id string) place {
	at, n := Split(id)
	switch {
	case at == redisPlace && n == 0 && j.shared != nil:
		return j.shared
	case n == 0 || at == j.cfg.Peers.Name():
		return j.memory
	}
	return peer{j.cfg.Peers, at}
}

// Split returns the parts of a job's id. For an id of the form NODE-NUMBER, they are the node that stores the job and
// the job's number there. For redis-HEX, they are "redis" and 0. For an invalid id, the place is "".
func Split(id string) (place string, n uint64) {
	cut := strings.LastIndexByte(id, '-')
	if cut < 1 || len(id) > 2*attendance.MaxNodeID {
		return "", 0
	}
	place, rest := id[:cut], id[cut+1:]
	if raw, err := hex.DecodeString(rest); place == redisPlace && err == nil && len(raw) == 16 {
		return redisPlace, 0
	}
	if n, err := strconv.ParseUint(rest, 10, 63); err == nil && n >= FirstNumber {
		return place, n
	}
	return "", 0
}

// Name returns the id of a job at a node.
func Name(node string, n uint64) string { return node + "-" + strconv.FormatUint(n, 10) }

// pause returns the delay before the next attempt, given the number of failed attempts.
func pause(failed int) time.Duration { return firstPause << (min(failed, MaxTries) - 1) }

// reasonOf returns the part of an error that is kept.
func reasonOf(err error) string {
	text := err.Error()
	return strings.ToValidUTF8(text[:min(len(text), maxReason)], "")
}
