package demo

import (
	"errors"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/demo/proc"
	"github.com/hadir-school/hadir/school/site/admin"
)

// fakeProcesses records the actions.
type fakeProcesses struct {
	mu    sync.Mutex
	state map[string]proc.State
	done  chan string
}

func (a *fakeProcesses) act(nodes []string, action string, to proc.State) error {
	a.mu.Lock()
	for _, node := range nodes {
		a.state[node] = to
	}
	a.mu.Unlock()
	a.done <- action + " " + strings.Join(nodes, ",")
	return nil
}

func (a *fakeProcesses) Kill(n ...string) error   { return a.act(n, Kill, proc.Dead) }
func (a *fakeProcesses) Stop(n ...string) error   { return a.act(n, Stop, proc.Dead) }
func (a *fakeProcesses) Freeze(n ...string) error { return a.act(n, Freeze, proc.Frozen) }
func (a *fakeProcesses) Thaw(n ...string) error   { return a.act(n, Thaw, proc.Running) }
func (a *fakeProcesses) Start(n ...string) error  { return a.act(n, Start, proc.Running) }

func (a *fakeProcesses) List() []proc.Info {
	a.mu.Lock()
	defer a.mu.Unlock()
	var out []proc.Info
	for n, s := range a.state {
		out = append(out, proc.Info{Name: n, State: s})
	}
	return out
}

func TestControlActsOnNodesInTheRightState(t *testing.T) {
	a := &fakeProcesses{state: map[string]proc.State{"n1": proc.Running}, done: make(chan string, 8)}
	c := newControl(a, &fakeMorning{}, nil, "right", quiet())
	c.delay = time.Millisecond
	s := httptest.NewServer(c)
	defer s.Close()
	defer c.close()
	parent := func(token string) *Parent {
		return FindParent(func(name string) string { return map[string]string{ControlURLEnv: s.URL, ControlTokenEnv: token}[name] })
	}
	p := parent("right")
	defer p.http.CloseIdleConnections()
	for _, tc := range []struct {
		node, action string
		want         error
	}{
		{"n9", Kill, admin.ErrUnknownNode},
		{"n1", "dance", ErrBadRequest},
		{"n1", Start, admin.ErrNotNow},
		{"n1", Thaw, admin.ErrNotNow},
		{"n1", Freeze, nil},
		{"n1", Freeze, admin.ErrNotNow},
		{"n1", Thaw, nil},
		{"n1", Kill, nil},
		{"n1", Kill, admin.ErrNotNow},
		{"n1", Stop, admin.ErrNotNow},
		{"n1", Start, nil},
		{"n1", Stop, nil},
		{"n1", Start, nil},
	} {
		err := p.Act(t.Context(), tc.node, tc.action)
		if !errors.Is(err, tc.want) {
			t.Fatalf("%s %s: %v, want %v", tc.action, tc.node, err, tc.want)
		}
		if tc.want == nil {
			if got := <-a.done; got != tc.action+" "+tc.node {
				t.Fatalf("done: %s", got)
			}
		}
	}
	wrong := parent("wrong")
	defer wrong.http.CloseIdleConnections()
	if err := wrong.Act(t.Context(), "n1", Kill); !errors.Is(err, ErrBadRequest) || len(a.done) != 0 {
		t.Fatalf("wrong token: %v", err)
	}
	if FindParent(func(string) string { return "" }) != nil {
		t.Fatal("a parent was found without an environment")
	}
}

func TestControlDropsWaitingActionsOnClose(t *testing.T) {
	a := &fakeProcesses{state: map[string]proc.State{"n1": proc.Running}, done: make(chan string, 1)}
	c := newControl(a, &fakeMorning{}, nil, "", quiet())
	c.delay = time.Hour
	if err := c.do("n1", Kill); err != nil {
		t.Fatal(err)
	}
	c.close()
	if len(a.done) != 0 {
		t.Fatal("the action was done")
	}
	if err := c.do("n1", Kill); !errors.Is(err, admin.ErrNotNow) {
		t.Fatalf("after close: %v", err)
	}
}

// fakeMorning records the calls.
type fakeMorning struct{ calls []string }

func (p *fakeMorning) Start() error {
	p.calls = append(p.calls, Start)
	if len(p.calls) > 1 {
		return ErrRunning
	}
	return nil
}

func (p *fakeMorning) Stop() { p.calls = append(p.calls, Stop) }

func TestControlStartsAndStopsTheMorning(t *testing.T) {
	p := &fakeMorning{}
	c := newControl(nil, p, nil, "right", quiet())
	defer c.close()
	for _, test := range []struct {
		action string
		want   error
	}{{Start, nil}, {Start, admin.ErrNotNow}, {Stop, nil}, {Kill, ErrBadRequest}} {
		if err := c.do(School, test.action); !errors.Is(err, test.want) {
			t.Errorf("%s: %v, want %v", test.action, err, test.want)
		}
	}
	if len(p.calls) != 3 {
		t.Errorf("calls %v", p.calls)
	}
}
