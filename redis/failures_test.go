package redis_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hibiken/asynq"
	goredis "github.com/redis/go-redis/v9"

	"github.com/hadir-school/hadir/internal/panics"
	"github.com/hadir-school/hadir/redis"
	"github.com/hadir-school/hadir/redis/redistest"
)

// observed is a running client that records its log, and counts its probes by their pauses.
type observed struct {
	*redis.Client
	clock fastClock

	mu  sync.Mutex
	log strings.Builder
}

func observe(t *testing.T, options *goredis.Options) *observed {
	o := &observed{}
	log := slog.New(slog.NewTextHandler(o, nil))
	o.Client = redis.New(redis.Config{Options: options, Node: member{}, Clock: &o.clock, Log: log, Pace: 20})
	var running sync.WaitGroup
	running.Go(func() { o.Run(t.Context()) })
	t.Cleanup(func() {
		running.Wait()
		must(t, o.Close())
	})
	return o
}

func (o *observed) Write(line []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.log.Write(line)
}

func (o *observed) logged() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.log.String()
}

// awaitState waits until the client's error contains cause, or until the client works if cause is "".
func (o *observed) awaitState(t *testing.T, cause string) {
	t.Helper()
	redistest.Await(t, "the cause is "+cause, func() bool {
		err := o.Err()
		return (err == nil) == (cause == "") && strings.Contains(fmt.Sprint(err), cause)
	})
}

// wantLoggedOnce fails unless the log has a text exactly once after many more probes.
func (o *observed) wantLoggedOnce(t *testing.T, text string) {
	t.Helper()
	start := o.clock.timers.Load()
	redistest.Await(t, "more probes", func() bool { return o.clock.timers.Load() > start+25 })
	if log := o.logged(); strings.Count(log, text) != 1 {
		t.Errorf("want %q once in the log:\n%s", text, log)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// addDocumentedUser runs the manual's ACL SETUSER line, and returns the options of that user.
func addDocumentedUser(t *testing.T, r *redistest.Server) *goredis.Options {
	t.Helper()
	manual, err := os.ReadFile("../docs/operate/connect.md")
	must(t, err)
	var command []any
	for word := range strings.FieldsSeq(string(regexp.MustCompile(`(?m)^ACL SETUSER .*`).Find(manual))) {
		command = append(command, word)
	}
	r.Must(command...)
	return &goredis.Options{Addr: r.Options().Addr, Username: "hadir", Password: "password", DB: 1}
}

func TestWrongPasswordIsLoggedOnceInEachOutage(t *testing.T) {
	r := redistest.Start(t)
	options := addDocumentedUser(t, r)
	options.Password = "mistyped"
	c := observe(t, options)
	c.awaitState(t, "WRONGPASS")
	c.wantLoggedOnce(t, "WRONGPASS")

	r.Must("ACL", "SETUSER", "hadir", ">mistyped")
	c.awaitState(t, "")
	r.Must("ACL", "DELUSER", "hadir")
	redistest.Await(t, "a second log line", func() bool { return strings.Count(c.logged(), "WRONGPASS") == 2 })
	if strings.Contains(c.logged(), "mistyped") {
		t.Errorf("the log has the password:\n%s", c.logged())
	}
}

// MySQL greets each client with other random bytes, which go-redis quotes in its error.
func TestWrongPortIsLoggedOnce(t *testing.T) {
	c := observe(t, &goredis.Options{Dialer: func(context.Context, string, string) (net.Conn, error) {
		return &greeter{greeting: "J" + rand.Text() + "\r\n"}, nil
	}})
	c.awaitState(t, "can't parse")
	c.wantLoggedOnce(t, "can't parse")
}

// greeter is a connection that responds to each command with the same text.
type greeter struct {
	net.TCPConn
	greeting string
}

func (g *greeter) Read(p []byte) (int, error)     { return copy(p, g.greeting), nil }
func (*greeter) Write(p []byte) (int, error)      { return len(p), nil }
func (*greeter) SetReadDeadline(time.Time) error  { return nil }
func (*greeter) SetWriteDeadline(time.Time) error { return nil }

func TestMissingPermissionOpensBreakerUntilItIsGranted(t *testing.T) {
	r := redistest.Start(t)
	c := observe(t, addDocumentedUser(t, r))
	for _, step := range []struct{ revoke, grant, cause string }{
		{"-evalsha", "+evalsha", "command evalsha is refused: NOPERM"},
		{"-rpoplpush", "+rpoplpush", "command rpoplpush is refused: NOPERM"}, // Only a script of asynq uses it.
		{"resetkeys", "~asynq:*", "command exists is refused: NOPERM"},
	} {
		c.awaitState(t, "")
		r.Must("ACL", "SETUSER", "hadir", step.revoke, "~hadir-*")
		c.awaitState(t, step.cause)
		c.wantLoggedOnce(t, step.cause)
		r.Must("ACL", "SETUSER", "hadir", step.grant)
	}
	c.awaitState(t, "")
}

func TestRefusedOptionalCommandIsOnlyLogged(t *testing.T) {
	r := redistest.Start(t)
	r.Must("ACL", "SETUSER", "default", "-config", "-info", "-memory")
	c := observe(t, r.Options())
	c.awaitState(t, "")
	for _, command := range []string{"config", "info", "memory"} {
		c.wantLoggedOnce(t, "command="+command)
	}
}

// The documented user has no channels, so Redis would also log a subscription as a denial.
func TestDocumentedUserIsDeniedNothing(t *testing.T) {
	r := redistest.Start(t)
	c := observe(t, addDocumentedUser(t, r))
	c.awaitState(t, "")
	var isRepaired atomic.Bool
	stop := c.work(func(_ context.Context, task *asynq.Task) error {
		if !isRepaired.Load() {
			return errors.New("not yet")
		}
		_, err := task.ResultWriter().Write([]byte("result"))
		return err
	})
	defer stop()

	id := c.enqueue(t, asynq.MaxRetry(1), asynq.ProcessIn(time.Millisecond), asynq.Retention(time.Hour))
	c.awaitTask(t, id, asynq.TaskStateArchived)
	isRepaired.Store(true)
	must(t, c.Inspector.RunTask(testQueue, id))
	c.awaitTask(t, id, asynq.TaskStateCompleted)
	_, err := c.Inspector.GetQueueInfo(testQueue)
	must(t, err)
	must(t, c.Inspector.DeleteTask(testQueue, id))
	stop()

	denials, err := r.Do(t.Context(), "ACL", "LOG").Slice()
	if err != nil || len(denials) > 0 {
		t.Errorf("redis has denied %v, %v", denials, err)
	}
}

var testQueue = redis.QueueOf(member{}.Status().Cluster)

func (o *observed) work(h asynq.HandlerFunc) (stop func()) {
	const pause = 10 * time.Millisecond
	return sync.OnceFunc(o.Work(asynq.Config{
		Concurrency: 1, Queues: map[string]int{testQueue: 1}, TaskCheckInterval: pause, DelayedTaskCheckInterval: pause,
		RetryDelayFunc: func(int, error, *asynq.Task) time.Duration { return 0 },
	}, h))
}

func (o *observed) enqueue(t *testing.T, options ...asynq.Option) (id string) {
	t.Helper()
	info, err := o.Tasks.Enqueue(asynq.NewTask("test", nil), append(options, asynq.Queue(testQueue))...)
	must(t, err)
	return info.ID
}

func (o *observed) awaitTask(t *testing.T, id string, want asynq.TaskState) (info *asynq.TaskInfo) {
	t.Helper()
	redistest.Await(t, "the task is "+want.String(), func() bool {
		var err error
		info, err = o.Inspector.GetTaskInfo(testQueue, id)
		return err == nil && info.State == want
	})
	return info
}

func TestPanicOfTheClientLibraryOpensBreaker(t *testing.T) {
	// go-redis allocates the announced length of a reply.
	c := observe(t, &goredis.Options{Dialer: func(context.Context, string, string) (net.Conn, error) {
		return &greeter{greeting: "%1\r\n+a\r\n*9000000000000000000\r\n"}, nil
	}})
	stop := c.work(func(context.Context, *asynq.Task) error { return nil })
	defer stop()

	c.awaitState(t, "redis client panicked")
	if err := c.Err(); !errors.Is(err, panics.ErrPanicked) || !strings.Contains(c.logged(), "go-redis") {
		t.Errorf("got %v, and a log without the stack:\n%s", err, c.logged())
	}
	redistest.Await(t, "a worker has failed too", func() bool { return strings.Contains(c.logged(), ").Dequeue") })
}

func TestPanicOfAHandlerFailsItsTask(t *testing.T) {
	c := observe(t, redistest.Start(t).Options())
	c.awaitState(t, "")
	stop := c.work(func(context.Context, *asynq.Task) error { panic("a bug") })
	defer stop()

	info := c.awaitTask(t, c.enqueue(t, asynq.MaxRetry(0)), asynq.TaskStateArchived)
	if info.LastErr != "redis task panicked: a bug" || !strings.Contains(c.logged(), t.Name()) {
		t.Errorf("got %q, and a log without the stack:\n%s", info.LastErr, c.logged())
	}
}
