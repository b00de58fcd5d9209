package harness

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/hadir-school/hadir/client/api"
)

// Output keeps the beginning and the end of what a process writes.
type Output struct {
	mu   sync.Mutex
	head bytes.Buffer
	tail bytes.Buffer
	cut  int
	grew chan struct{} // closed by the next Write, if someone waits
}

const (
	maxHead = 256 << 10
	maxTail = 1 << 20
)

// Write implements io.Writer.
func (o *Output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.grew != nil {
		close(o.grew)
		o.grew = nil
	}
	n := len(p)
	if room := maxHead - o.head.Len(); room > 0 {
		part := p[:min(room, len(p))]
		o.head.Write(part)
		p = p[len(part):]
	}
	o.tail.Write(p)
	if extra := o.tail.Len() - maxTail; extra > maxTail/4 {
		o.tail.Next(extra)
		o.cut += extra
	}
	return n, nil
}

// String returns the output so far.
func (o *Output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.cut > 0 {
		return fmt.Sprintf("%s\n… %d bytes omitted …\n%s", o.head.String(), o.cut, o.tail.String())
	}
	return o.head.String() + o.tail.String()
}

// Await returns the first match of a pattern, and its groups, as soon as it is written.
func (o *Output) Await(ctx context.Context, pattern *regexp.Regexp) ([]string, error) {
	for {
		grew := o.nextWrite()
		if found := pattern.FindStringSubmatch(o.String()); found != nil {
			return found, nil
		}
		select {
		case <-grew:
		case <-ctx.Done():
			return nil, fmt.Errorf("no %s in the output:\n%s", pattern, o)
		}
	}
}

func (o *Output) nextWrite() <-chan struct{} {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.grew == nil {
		o.grew = make(chan struct{})
	}
	return o.grew
}

// Proc is a process that this process has started.
type Proc struct {
	Name   string
	Stdout *Output
	Stderr *Output

	cmd  *exec.Cmd
	gone chan struct{}
	code int
}

// starter starts processes from a thread that never ends. The kernel sends the signal of
// dieWithParent when the thread that started the child ends, and Go ends threads at any time.
var starter = sync.OnceValue(func() func(*exec.Cmd) error {
	type start struct {
		cmd  *exec.Cmd
		done chan error
	}
	starts := make(chan start)
	go func() {
		runtime.LockOSThread()
		for s := range starts {
			s.done <- s.cmd.Start()
		}
	}()
	return func(cmd *exec.Cmd) error {
		s := start{cmd, make(chan error, 1)}
		starts <- s
		return <-s.done
	}
})

// Start starts a program. env is added to the environment of this process.
func Start(name, path string, args, env []string) (*Proc, error) {
	return startWithSignal(name, path, args, env, syscall.SIGKILL)
}

// startWithSignal starts a program that gets the signal atEnd when this process ends.
func startWithSignal(name, path string, args, env []string, atEnd syscall.Signal) (*Proc, error) {
	p := &Proc{Name: name, Stdout: &Output{}, Stderr: &Output{}, gone: make(chan struct{}), code: -1}
	p.cmd = exec.Command(path, args...)
	// By default the race detector sleeps for a second at the end of a process.
	p.cmd.Env = append(cleanEnv(os.Environ()), append([]string{"GORACE=atexit_sleep_ms=0"}, env...)...)
	p.cmd.Stdout, p.cmd.Stderr = p.Stdout, p.Stderr
	// Wait must return although a grandchild may still hold the pipe.
	p.cmd.WaitDelay = 2 * time.Second
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	dieWithParent(p.cmd.SysProcAttr, atEnd)
	if err := starter()(p.cmd); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	go func() {
		p.cmd.Wait() //nolint:errcheck // the exit code is kept
		p.code = p.cmd.ProcessState.ExitCode()
		close(p.gone)
	}()
	return p, nil
}

// cleanEnv removes HADIR_ variables, which would change the flags of the binary under test. HADIR_CI_RUN stays: .ci/run
// finds leftover processes by it.
func cleanEnv(env []string) []string {
	var out []string
	for _, e := range env {
		if !strings.HasPrefix(e, "HADIR_") || strings.HasPrefix(e, "HADIR_CI_RUN=") {
			out = append(out, e)
		}
	}
	return out
}

// PID returns the process id.
func (p *Proc) PID() int { return p.cmd.Process.Pid }

// Ended reports whether the process has ended and was waited for.
func (p *Proc) Ended() bool {
	select {
	case <-p.gone:
		return true
	default:
		return false
	}
}

// Signal sends a signal to the process unless it has ended.
func (p *Proc) Signal(sig syscall.Signal) error { return p.cmd.Process.Signal(sig) }

// Wait waits until the process ends and returns its exit code, which is -1 after a signal.
func (p *Proc) Wait(ctx context.Context) (int, error) {
	select {
	case <-p.gone:
		return p.code, nil
	case <-ctx.Done():
		return 0, fmt.Errorf("%s (pid %d) has not ended: %w", p.Name, p.PID(), ctx.Err())
	}
}

// Kill ends the process with SIGKILL and waits for it.
func (p *Proc) Kill() {
	if err := p.Signal(syscall.SIGKILL); err == nil || errors.Is(err, os.ErrProcessDone) {
		<-p.gone
	}
}

// Child is a process that hadir demo has started.
type Child struct {
	pid     int
	started string
}

// FindChild returns the running process with an id. Its command line must contain word.
func FindChild(pid int, word string) (*Child, error) {
	line, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
	if err != nil {
		return nil, err
	}
	if !bytes.Contains(line, []byte(word)) {
		return nil, fmt.Errorf("process %d is %q, want a command line with %q", pid, bytes.ReplaceAll(line, []byte{0}, []byte{' '}), word)
	}
	f := &Child{pid: pid, started: startTime(pid)}
	if f.started == "" {
		return nil, fmt.Errorf("process %d has ended", pid)
	}
	return f, nil
}

// startTime returns when a process was started, in clock ticks since boot, or "" if it does not
// run. The state is that of the first thread, so a zombie runs while it has other threads: they
// hold its ports and files.
func startTime(pid int) string {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return ""
	}
	// The name in parentheses may contain spaces and parentheses.
	f := strings.Fields(string(b[bytes.LastIndexByte(b, ')')+1:]))
	if len(f) < 20 {
		return ""
	}
	state, threads, started := f[0], f[17], f[19]
	if state == "X" || state == "Z" && (threads == "0" || threads == "1") {
		return ""
	}
	return started
}

// PID returns the process id.
func (c *Child) PID() int { return c.pid }

// Alive reports whether the process still runs.
func (c *Child) Alive() bool { return startTime(c.pid) == c.started }

// Signal sends a signal if the process still runs.
func (c *Child) Signal(sig syscall.Signal) error {
	if !c.Alive() {
		return os.ErrProcessDone
	}
	return syscall.Kill(c.pid, sig)
}

// Freeze stops the process with SIGSTOP and waits until it has stopped.
func (c *Child) Freeze(ctx context.Context) error {
	if err := c.Signal(syscall.SIGSTOP); err != nil {
		return err
	}
	return awaitStopped(ctx, c.pid)
}

// awaitStopped waits until every thread of a process has stopped, which may be later than the
// signal. It returns at once on systems without /proc.
func awaitStopped(ctx context.Context, pid int) error {
	if _, err := os.Stat("/proc/self/task"); err != nil {
		return nil //nolint:nilerr // the state of threads is unknown without /proc
	}
	return api.Await(ctx, func() error {
		threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
		if err != nil {
			return err
		}
		for _, t := range threads {
			b, err := os.ReadFile(t)
			if err != nil {
				return err
			}
			if f := strings.Fields(string(b[bytes.LastIndexByte(b, ')')+1:])); f[0] != "T" {
				return fmt.Errorf("process %d has not stopped: %s", pid, f[0])
			}
		}
		return nil
	})
}

// Usage is the memory and the CPU time of a process.
type Usage struct {
	RSS int64 // bytes
	CPU time.Duration
}

// UsageOf reads the usage of a process from /proc.
func UsageOf(pid int) (Usage, error) {
	var u Usage
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return u, err
	}
	f := strings.Fields(string(b[bytes.LastIndexByte(b, ')')+1:]))
	if len(f) < 22 {
		return u, fmt.Errorf("/proc/%d/stat: %q", pid, b)
	}
	user, err1 := strconv.ParseInt(f[11], 10, 64)
	system, err2 := strconv.ParseInt(f[12], 10, 64)
	pages, err3 := strconv.ParseInt(f[21], 10, 64)
	const tick = 10 * time.Millisecond // USER_HZ is 100 on every Linux that Go runs on
	u.CPU, u.RSS = time.Duration(user+system)*tick, pages*int64(os.Getpagesize())
	return u, errors.Join(err1, err2, err3)
}

// DependOnSources reads the metadata of every source file, so that go test repeats a test of a process after a change
// of the binary instead of returning a cached result. It must be called by a test: go test ignores files that TestMain
// opens.
func DependOnSources() error {
	root, err := ModuleRoot()
	if err != nil {
		return err
	}
	return filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist): // a temporary file of an editor
			return nil
		case err != nil:
			return err
		case entry.IsDir():
			if name := entry.Name(); name == "node_modules" || (strings.HasPrefix(name, ".") && path != root) {
				return fs.SkipDir
			}
			return nil
		}
		if _, err = os.Stat(path); errors.Is(err, fs.ErrNotExist) {
			err = nil
		}
		return err
	})
}

// Race reports whether this binary was built with the race detector.
func Race() bool {
	info, _ := debug.ReadBuildInfo()
	return info != nil && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

// Undated is the linker flag for a binary that never warns of its age. Tests then pass in any year.
const Undated = "-X main.date=unknown"

// Build returns the binary that HADIR_BIN names. Without one, it builds the hadir command into dir and returns its
// path. With -trimpath all copies of the source share the build cache.
func Build(ctx context.Context, dir string, race bool) (string, error) {
	if bin := os.Getenv("HADIR_BIN"); bin != "" {
		return bin, nil
	}
	root, err := ModuleRoot()
	if err != nil {
		return "", err
	}
	bin := filepath.Join(dir, "hadir")
	args := []string{"build", "-trimpath", "-ldflags", Undated, "-o", bin}
	if race {
		args = append(args, "-race")
	}
	cmd := exec.CommandContext(ctx, "go", append(args, "./cmd/hadir")...)
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("go %s: %w\n%s", strings.Join(cmd.Args[1:], " "), err, out)
	}
	return bin, nil
}

// ModuleRoot returns the directory of go.mod.
func ModuleRoot() (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir, nil
		}
	}
	return "", errors.New("cannot find go.mod: run this within the source of hadir")
}
