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
	Frozen  State = "frozen"
	Dead    State = "dead"
)

// Info describes a child. PID remains that of the last process after its end.
type Info struct {
	Name  string
	PID   int
	State State
}

// Event reports the start or the end of a child.
type Event struct {
	Info
	// Err is the error of the process; nil for a start and for exit code 0.
	Err error
	// Expected reports whether the Set stopped or killed the child.
	Expected bool
	// Ended is when the child was killed, or else when its end was noticed. A busy system takes a second for that.
	Ended time.Time
}
