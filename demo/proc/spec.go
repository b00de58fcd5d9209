package proc

import (
	"errors"
	"io"
	"time"
)

// Errors of a Set.
var (
	ErrUnknown    = errors.New("there is no process with this name")
	ErrRunning    = errors.New("the process is already running")
	ErrNotRunning = errors.New("the process is not running")
	ErrClosed     = errors.New("the processes are being stopped")
)

// Spec describes how to start a child.
type Spec struct {
	Name string
	Path string
	Args []string // without the program name
	Env  []string // complete environment
	Out  io.Writer
}

// State is the state of a child.
type State string

// States of a child.
const (
	Running State = "running"
	Frozen  State = "frozen" // suspended with SIGSTOP
	Dead    State = "dead"
)

// Info describes a child process. After the process exits, PID keeps its last value.
type Info struct {
	Name  string
	PID   int
	State State
}

// Change is what has happened to a child.
type Change string

// Changes of a child. Exited follows Killed and Stopped, and also comes alone.
const (
	Started Change = "started"
	Killed  Change = "killed"  // SIGKILL was sent
	Stopped Change = "stopped" // SIGTERM was sent
	Froze   Change = "froze"
	Thawed  Change = "thawed"
	Exited  Change = "exited"
)

// Event reports a change of a child.
type Event struct {
	Info
	Change Change
	// At is the time just before the start or the signal. For Exited it is when the end was noticed.
	At time.Time
	// Err is the error of a process that has exited; nil for exit code 0.
	Err error
	// Expected reports whether the Set stopped or killed a process that has exited.
	Expected bool
}
