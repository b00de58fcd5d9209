package target

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/plan"
)

// ComposeConfig configures NewCompose.
type ComposeConfig struct {
	Project string
	Socket  string // path of the container engine's socket
	Front   string // URL of the load balancer
	// NodeURL is the address of a node: {node} stands for its name, {address} for the fixed address of its container,
	// {url} for the load balancer.
	NodeURL string
	Nodes   []string
}

// otherServices are the services beside the nodes that faults are injected into.
var otherServices = []string{"mysql", "nginx", "redis"}

// NewCompose returns the target for injecting faults into a running Docker Compose project: into its nodes, and into
// the other services that support faults. Each of these is called a part. All of them must run.
func NewCompose(ctx context.Context, cfg ComposeConfig) (*Target, error) {
	e := newEngine(cfg.Socket)
	all, err := e.services(ctx, cfg.Project, slices.Concat(cfg.Nodes, otherServices))
	if err != nil {
		return nil, err
	}
	t := &Target{
		Name: "Compose project " + cfg.Project, Front: cfg.Front, Services: map[string][]plan.Kind{},
		NodeKinds: []plan.Kind{plan.Kill, plan.Pause, plan.Stop, plan.Restart, plan.Cut, plan.Slow},
	}
	p := newComposeDriver(e, cfg.Project, all)
	// Register the services other than nodes, and then each node with its URL.
	for service, found := range all {
		if !found.State.Running || found.State.Paused {
			return nil, fmt.Errorf("service %s of project %s does not run: start it first", service, cfg.Project)
		}
		if !slices.Contains(cfg.Nodes, service) {
			t.Services[service] = []plan.Kind{plan.Kill, plan.Pause, plan.Stop}
		}
	}
	for _, node := range cfg.Nodes {
		found, there := p.parts[node]
		if !there {
			return nil, fmt.Errorf("project %s has no service %s, which is a node of the cluster at %s", cfg.Project, node, cfg.Front)
		}
		address := found.address()
		if address == "" && strings.Contains(cfg.NodeURL, "{address}") {
			return nil, fmt.Errorf("service %s of project %s has no fixed address: use a --node-url with {node} or {url}", node, cfg.Project)
		}
		base := strings.NewReplacer("{node}", node, "{address}", address, "{url}", strings.TrimRight(cfg.Front, "/")).Replace(cfg.NodeURL)
		t.Nodes = append(t.Nodes, Node{ID: node, URL: base})
	}
	t.driver = p
	return t, nil
}

// Members returns the names of the nodes, which it requests through the load balancer.
func Members(ctx context.Context, front api.Client) (names []string, err error) {
	v, err := front.Cluster(ctx)
	if err != nil {
		return nil, err
	}
	for _, n := range v.Nodes {
		names = append(names, n.ID)
	}
	slices.Sort(names)
	return names, nil
}

// endpoints returns the container's networks, in the form of a request to connect to them.
func (c inspected) endpoints() map[string]endpoint {
	out := map[string]endpoint{}
	for name, at := range c.NetworkSettings.Networks {
		// The engine adds an alias with the beginning of the id itself.
		at.Aliases = slices.DeleteFunc(slices.Clone(at.Aliases), func(a string) bool { return strings.HasPrefix(c.ID, a) })
		out[name] = at
	}
	return out
}

// compose implements driver for containers.
type compose struct {
	engine  *engine
	project string
	parts   map[string]container // as they were when the target was created
}

func newComposeDriver(e *engine, project string, services map[string]inspected) *compose {
	p := &compose{engine: e, project: project, parts: map[string]container{}}
	for service, c := range services {
		p.parts[service] = container{c.ID, c.endpoints(), c.RestartCount}
	}
	return p
}

// container is the state of a part when the target was created. restore returns the part to these networks.
type container struct {
	id        string
	endpoints map[string]endpoint
	restarted int // the engine's restart count
}

// address returns the container's fixed address, or "". Any other address may change when the
// container restarts.
func (c container) address() string {
	for _, name := range slices.Sorted(maps.Keys(c.endpoints)) {
		if ip := c.endpoints[name].IPAMConfig; ip != nil && ip.IPv4Address != "" {
			return ip.IPv4Address
		}
	}
	return ""
}

// inspect returns the state of a part and how it was when the target was created. It returns an
// error if the id belongs to another container now.
func (p *compose) inspect(ctx context.Context, part string) (inspected, container, error) {
	was := p.parts[part]
	c, err := p.engine.inspect(ctx, was.id)
	// Never act on a container of another project or service.
	if err == nil && (c.ID != was.id || c.Config.Labels[projectLabel] != p.project || c.Config.Labels[serviceLabel] != part) {
		err = fmt.Errorf("container %.12s is not %s of project %s any more", was.id, part, p.project)
	}
	return c, was, err
}

func (p *compose) kill(ctx context.Context, part string) error {
	c, was, err := p.inspect(ctx, part)
	if err != nil || !c.State.Running {
		return err
	}
	if err := p.engine.order(ctx, was.id, "kill?signal=KILL"); err != nil {
		return err
	}
	return p.await(ctx, part, "killed", func(c inspected) bool { return !c.State.Running })
}

// stop waits as long as the project allows the container to take.
func (p *compose) stop(ctx context.Context, part string) error {
	_, was, err := p.inspect(ctx, part)
	if err != nil {
		return err
	}
	return p.engine.order(ctx, was.id, "stop")
}

func (p *compose) pause(ctx context.Context, part string) error {
	c, was, err := p.inspect(ctx, part)
	if err != nil || c.State.Paused {
		return err
	}
	return p.engine.order(ctx, was.id, "pause")
}

func (p *compose) disconnect(ctx context.Context, part string) error {
	c, was, err := p.inspect(ctx, part)
	if err != nil {
		return err
	}
	for name := range c.NetworkSettings.Networks {
		if err := p.engine.disconnect(ctx, was.id, name); err != nil {
			return err
		}
	}
	return nil
}

// restore connects, starts and resumes a container, as needed.
func (p *compose) restore(ctx context.Context, part string) error {
	c, was, err := p.inspect(ctx, part)
	if err != nil {
		return err
	}
	for name, at := range was.endpoints {
		if _, there := c.NetworkSettings.Networks[name]; there {
			continue
		}
		if err := p.engine.connect(ctx, was.id, name, at); err != nil {
			return err
		}
	}
	if c.State.Paused {
		if err := p.engine.order(ctx, was.id, "unpause"); err != nil {
			return err
		}
	}
	if !c.State.Running {
		if err := p.engine.order(ctx, was.id, "start"); err != nil {
			return err
		}
	}
	return p.await(ctx, part, "restored", func(c inspected) bool {
		return c.State.Running && !c.State.Paused && !c.State.Restarting && len(c.NetworkSettings.Networks) == len(was.endpoints)
	})
}

// unexpectedExits compares the restart counts: the engine restarts only containers that ended by
// themselves.
func (p *compose) unexpectedExits(ctx context.Context) (exits []string, err error) {
	for _, part := range slices.Sorted(maps.Keys(p.parts)) {
		c, was, err := p.inspect(ctx, part)
		if err != nil {
			return nil, err
		}
		if n := c.RestartCount - was.restarted; n > 0 {
			exits = append(exits, fmt.Sprintf("%s ended unexpectedly %d times: see its log", part, n))
		}
	}
	return exits, nil
}

func (p *compose) await(ctx context.Context, part, what string, ok func(inspected) bool) error {
	return api.Await(ctx, func() error {
		c, _, err := p.inspect(ctx, part)
		if err == nil && !ok(c) {
			err = fmt.Errorf("%s is not %s yet: %+v", part, what, c.State)
		}
		return err
	})
}
