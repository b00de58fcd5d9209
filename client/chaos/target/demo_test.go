package target

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/chaos/plan"
)

// fakeParent is the fakeParent process of a demo.
type fakeParent struct {
	mu      sync.Mutex
	state   map[string]string
	actions []string
	exits   []string
}

func (p *fakeParent) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if r.Header.Get("Authorization") != "Bearer secret" {
		w.WriteHeader(http.StatusForbidden)
		return
	}
	if r.Method == http.MethodGet {
		var out any = p.state
		if r.URL.Path == "/fell" {
			out = p.exits
		}
		json.NewEncoder(w).Encode(out) //nolint:errcheck // the client fails then
		return
	}
	node, action, _ := strings.Cut(strings.Trim(r.URL.Path, "/"), "/")
	next := map[string]string{"running kill": dead, "running stop": dead, "running freeze": frozen, "frozen kill": dead, "frozen thaw": running, "dead start": running}
	to, ok := next[p.state[node]+" "+action]
	if !ok {
		w.WriteHeader(http.StatusConflict)
		return
	}
	p.state[node] = to
	p.actions = append(p.actions, action+" "+node)
	w.WriteHeader(http.StatusAccepted)
}

func (p *fakeParent) set(node, state string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.state[node] = state
}

func (p *fakeParent) get() (map[string]string, []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	out := map[string]string{}
	for k, v := range p.state {
		out[k] = v
	}
	return out, slices.Clone(p.actions)
}

func newTestDemo(t *testing.T, states map[string]string) (*fakeParent, DemoConfig) {
	t.Helper()
	p := &fakeParent{state: states}
	s := httptest.NewServer(p)
	t.Cleanup(s.Close)
	return p, DemoConfig{Front: "http://front", Nodes: []Node{{"n1", "http://a"}, {"n2", "http://b"}}, Control: s.URL, Token: "secret",
		Faults: map[string]string{"n1": filepath.Join(t.TempDir(), "n1.json"), "n2": filepath.Join(t.TempDir(), "n2.json")}}
}

func within(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	t.Cleanup(cancel)
	return ctx
}

func TestDemoFaultsAreInjectedAndUndone(t *testing.T) {
	p, cfg := newTestDemo(t, map[string]string{"n1": running, "n2": running})
	target, err := NewDemo(within(t), cfg)
	if err != nil {
		t.Fatal(err)
	}
	for kind, want := range map[plan.Kind]string{plan.Kill: dead, plan.Stop: dead, plan.Pause: frozen, plan.Restart: running} {
		if err := target.Begin(within(t), "n1", kind); err != nil {
			t.Errorf("%s: %v", kind, err)
		}
		if states, _ := p.get(); states["n1"] != want || states["n2"] != running {
			t.Errorf("%s: %v", kind, states)
		}
		if err := target.End(within(t), "n1"); err != nil {
			t.Errorf("end of %s: %v", kind, err)
		}
		if states, _ := p.get(); states["n1"] != running {
			t.Errorf("end of %s: %v", kind, states)
		}
	}
}

// TestNodeFaultsAreInTheirFile also checks that only exits after NewDemo are reported.
func TestNodeFaultsAreInTheirFile(t *testing.T) {
	p, cfg := newTestDemo(t, map[string]string{"n1": running, "n2": running})
	p.exits = []string{"n1, before"}
	target, err := NewDemo(within(t), cfg)
	if err != nil {
		t.Fatal(err)
	}
	read := func() string {
		text, err := os.ReadFile(cfg.Faults["n2"])
		if err != nil {
			t.Error(err)
		}
		return string(text)
	}
	for kind, want := range map[plan.Kind]string{
		plan.Behind: `{"clock_seconds":-25200}`, plan.SlowDisk: `{"write_millis":300}`, plan.FullDisk: `{"disk_full":true}`, plan.Mute: `{"mute":true}`,
		plan.Firewall: `{"firewall":true}`,
	} {
		if err := target.Begin(within(t), "n2", kind); err != nil || read() != want {
			t.Errorf("%s: %v, %s, want %s", kind, err, read(), want)
		}
		if err := target.End(within(t), "n2"); err != nil || read() != "{}" {
			t.Errorf("end of %s: %v, %s", kind, err, read())
		}
	}
	p.mu.Lock()
	p.exits = append(p.exits, "n2, now")
	p.mu.Unlock()
	if exits, err := target.UnexpectedExits(within(t)); err != nil || !slices.Equal(exits, []string{"n2, now"}) {
		t.Errorf("unexpected exits: %q, %v", exits, err)
	}
}

// TestSlowNodesRunAfterHeal includes a node that ended by itself meanwhile.
func TestSlowNodesRunAfterHeal(t *testing.T) {
	p, cfg := newTestDemo(t, map[string]string{"n1": running, "n2": running})
	target, err := NewDemo(within(t), cfg)
	if err != nil {
		t.Fatal(err)
	}
	if err := target.Begin(within(t), "n2", plan.Slow); err != nil {
		t.Fatal(err)
	}
	for {
		if _, actions := p.get(); len(actions) >= 4 {
			if want := []string{"freeze n2", "thaw n2", "freeze n2", "thaw n2"}; !slices.Equal(actions[:4], want) {
				t.Errorf("actions: %v", actions)
			}
			break
		}
		if within(t).Err() != nil {
			t.Fatal("timed out")
		}
	}
	p.set("n1", dead)
	if err := target.Heal(within(t)); err != nil {
		t.Error(err)
	}
	if states, _ := p.get(); states["n1"] != running || states["n2"] != running {
		t.Errorf("healed: %v", states)
	}
	_, before := p.get()
	if err := target.Heal(within(t)); err != nil {
		t.Error(err)
	}
	if _, after := p.get(); len(after) != len(before) {
		t.Errorf("healing running nodes sent %v", after[len(before):])
	}
}

func TestUnsupportedDemosAndFaultsAreRejected(t *testing.T) {
	p, cfg := newTestDemo(t, map[string]string{"n1": running, "n2": running, "n3": running})
	target, err := NewDemo(within(t), cfg)
	if err != nil {
		t.Fatal(err)
	}
	for part, kind := range map[string]plan.Kind{"n3": plan.Kill, "n1": plan.Cut, "redis": plan.Kill, "n2": "dance"} {
		if err := target.Begin(within(t), part, kind); !errors.Is(err, ErrUnknown) {
			t.Errorf("%s %s: %v", kind, part, err)
		}
	}
	if err := target.End(within(t), "n3"); !errors.Is(err, ErrUnknown) {
		t.Errorf("end of an unknown part: %v", err)
	}
	if _, actions := p.get(); len(actions) > 0 {
		t.Errorf("actions: %v", actions)
	}
	cfg.Token = "wrong"
	if _, err := NewDemo(within(t), cfg); err == nil {
		t.Error("a wrong token was accepted")
	}
	cfg.Token = "secret"
	p.set("n1", frozen)
	if _, err := NewDemo(within(t), cfg); err == nil {
		t.Error("a demo with a frozen node was accepted")
	}
}
