package desktop

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"

	"golang.org/x/sys/windows/svc"

	"github.com/hadir-school/hadir/node/serve"
)

const (
	serviceName = "hadir"
	maxLog      = 10 << 20 // bytes
)

// LogPath returns the path of the service's log.
func LogPath(dir string) string { return filepath.Join(dir, "hadir.log") }

// Node runs a node until it gets a signal, and returns its exit code.
type Node func(log io.Writer, signals <-chan os.Signal) int

// RunService runs a node for the service manager, with its log in a data directory.
func RunService(dir string, node Node) error {
	if err := svc.Run(serviceName, service{dir, node}); err != nil {
		return fmt.Errorf("only Windows starts the service: use hadir service install: %w", err)
	}
	return nil
}

type service struct {
	dir  string
	node Node
}

// Execute implements svc.Handler. It runs the node, and turns a stop or shutdown request into an interrupt signal.
func (s service) Execute(_ []string, requests <-chan svc.ChangeRequest, status chan<- svc.Status) (bool, uint32) {
	signals, ended := make(chan os.Signal, 1), make(chan int)
	go func() { ended <- s.run(signals) }()
	status <- svc.Status{State: svc.Running, Accepts: svc.AcceptStop | svc.AcceptShutdown}

	stopping := false
	for {
		select {
		case r := <-requests:
			if r.Cmd == svc.Interrogate {
				status <- r.CurrentStatus
			} else if !stopping {
				stopping = true
				status <- svc.Status{State: svc.StopPending}
				signals <- os.Interrupt
			}
		case code := <-ended:
			if code == serve.ExitFailed && !stopping {
				// Exiting without reporting a stop makes Windows restart the service. A restart cannot help after the
				// other exit codes.
				os.Exit(code)
			}
			return code != 0, uint32(code)
		}
	}
}

func (s service) run(signals <-chan os.Signal) int {
	log := &LogFile{Path: LogPath(s.dir), Max: maxLog}
	lock, err := Lock(s.dir)
	if err != nil {
		fmt.Fprintln(log, "hadir:", serve.Explain(err))
		return serve.ExitFailed
	}
	defer lock.Close()
	if err := keepPanics(filepath.Join(s.dir, "crash.log")); err != nil {
		fmt.Fprintln(log, "hadir: a panic would leave no trace:", serve.Explain(err))
	}
	return s.node(log, signals)
}

// keepPanics sends the runtime's crash output to a file, because a service has no standard error.
func keepPanics(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	return debug.SetCrashOutput(f, debug.CrashOptions{})
}
