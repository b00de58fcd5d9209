package export_test

import (
	"io"
	"os"
	"os/exec"
	"time"

	"github.com/hadir-school/hadir/tests/system/harness"
)

// process is the test binary, run as an exporter. It ends when its standard input does, so it never outlives the tests.
type process struct {
	*exec.Cmd
	in  io.Closer
	out *harness.Output
}

func startProcess(env string) (*process, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	p := &process{Cmd: exec.Command(program), out: &harness.Output{}}
	p.Env = append(os.Environ(), env)
	p.Stdout, p.Stderr = p.out, p.out
	p.WaitDelay = time.Second
	if p.in, err = p.StdinPipe(); err != nil {
		return nil, err
	}
	return p, p.Start()
}

// kill kills the process and waits for its end.
func (p *process) kill() {
	p.Process.Kill() //nolint:errcheck // it may have ended
	p.Wait()         //nolint:errcheck // killed
}
