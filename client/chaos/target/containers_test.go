package target

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

func TestContainersActInAnyStateAndAfterAReplacement(t *testing.T) {
	e, cfg := newFakeEngine(t)
	first := e.add("ours", "node-1", "cluster")
	first.State.Running = false
	c, ctx := NewContainers(cfg.Socket, cfg.Project, cfg.Nodes), within(t)
	err := errors.Join(c.Resume(ctx, "node-1"), c.Pause(ctx, "node-1"), c.Resume(ctx, "node-1"), c.Stop(ctx, "node-1"))
	if err != nil {
		t.Fatal(err)
	}

	second := e.state(first)
	second.ID, second.State.Running = "replacement", true
	e.mu.Lock()
	e.all = map[string]*inspected{second.ID: &second}
	e.mu.Unlock()
	if err := c.Kill(ctx, "node-1"); err != nil {
		t.Fatal(err)
	}

	id := first.ID
	want := []string{"start " + id, "pause " + id, "unpause " + id, "stop " + id, "kill replacement"}
	if !slices.Equal(e.changed, want) {
		t.Errorf("changes = %q, want %q", e.changed, want)
	}
}

func TestResumeRestoresTheFixedAddress(t *testing.T) {
	for name, tc := range map[string]struct {
		networks map[string]endpoint
		changes  int
	}{
		"disconnected":       {map[string]endpoint{}, 1},
		"at another address": {map[string]endpoint{"cluster": {}}, 2},
		"at its address":     {map[string]endpoint{"cluster": {IPAMConfig: &ipam{IPv4Address: "10.0.0.11"}}}, 0},
	} {
		e, cfg := newFakeEngine(t)
		node := e.add("ours", "node-1")
		node.HostConfig.NetworkMode = "cluster"
		node.HostConfig.ExtraHosts = []string{"node-10:10.0.0.20", "node-1:10.0.0.11"}
		node.NetworkSettings.Networks = tc.networks

		if err := NewContainers(cfg.Socket, cfg.Project, cfg.Nodes).Resume(within(t), "node-1"); err != nil {
			t.Fatal(err)
		}
		got := container{endpoints: e.state(node).endpoints()}.address()
		if got != "10.0.0.11" || len(e.changed) != tc.changes {
			t.Errorf("%s: address %q after %q, want 10.0.0.11 after %d changes", name, got, e.changed, tc.changes)
		}
	}
}

func TestContainersTouchOnlyTheirServicesInTheirProject(t *testing.T) {
	e, cfg := newFakeEngine(t)
	e.add("ours", "mysql")
	e.add("theirs", "node-1")
	e.add("ours", "node-2").Config.Labels[oneoffLabel] = "True"
	c := NewContainers(cfg.Socket, cfg.Project, cfg.Nodes)

	if err := c.Kill(within(t), "mysql"); !errors.Is(err, ErrUnknown) {
		t.Errorf("Kill(mysql) = %v, want %v", err, ErrUnknown)
	}
	for _, node := range cfg.Nodes {
		if err := c.Kill(within(t), node); err == nil || !strings.Contains(err.Error(), "has no container") {
			t.Errorf("Kill(%s) = %v, want an error about the missing container", node, err)
		}
	}
	if len(e.changed) > 0 {
		t.Errorf("changes = %q, want none", e.changed)
	}
}
