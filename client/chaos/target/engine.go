package target

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/client/api"
)

// engine is a client of the Docker Engine API on a Unix socket. It lets a chaos run kill, pause and disconnect the
// containers of a Compose project.
type engine struct{ client api.Client }

func newEngine(socket string) *engine {
	return &engine{api.Client{Base: "http://engine", HTTP: &http.Client{Transport: &http.Transport{
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return (&net.Dialer{}).DialContext(ctx, "unix", socket)
		},
		MaxIdleConnsPerHost: 16,
	}}}}
}

// do sends a request and decodes the response into out. Statuses that are not in want are errors.
func (e *engine) do(ctx context.Context, method, path string, in, out any, want ...int) error {
	r, err := e.client.Do(ctx, method, path, "", in)
	if err != nil {
		return fmt.Errorf("no response from the container engine: %w", err)
	}
	if !slices.Contains(want, r.Status) {
		return fmt.Errorf("container engine: %s %s: status %d: %.300s", method, path, r.Status, strings.TrimSpace(string(r.Body)))
	}
	if out == nil {
		return nil
	}
	if err := json.Unmarshal(r.Body, out); err != nil {
		return fmt.Errorf("container engine: %s %s: %w", method, path, err)
	}
	return nil
}

// listed is a container in the list of containers.
type listed struct {
	ID     string `json:"Id"`
	Labels map[string]string
}

const (
	projectLabel = "com.docker.compose.project"
	serviceLabel = "com.docker.compose.service"
	oneoffLabel  = "com.docker.compose.oneoff"
)

// containers returns the containers of a project, including stopped ones.
func (e *engine) containers(ctx context.Context, project string) ([]listed, error) {
	filters, err := json.Marshal(map[string][]string{"label": {projectLabel + "=" + project}})
	if err != nil {
		return nil, err
	}
	var all []listed
	query := url.Values{"all": {"1"}, "filters": {string(filters)}}
	err = e.do(ctx, http.MethodGet, "/containers/json?"+query.Encode(), nil, &all, http.StatusOK)
	// The engine has filtered them already. A container of another project must never be killed.
	return slices.DeleteFunc(all, func(c listed) bool { return c.Labels[projectLabel] != project }), err
}

// services returns the container of each named service that has one. It ignores containers started by docker compose
// run.
func (e *engine) services(ctx context.Context, project string, names []string) (map[string]inspected, error) {
	all, err := e.containers(ctx, project)
	if err != nil {
		return nil, err
	}
	found := map[string]inspected{}
	for _, c := range all {
		service := c.Labels[serviceLabel]
		if c.Labels[oneoffLabel] == "True" || !slices.Contains(names, service) {
			continue
		}
		if _, twice := found[service]; twice {
			return nil, fmt.Errorf("project %s has two containers of service %s: scale it to one", project, service)
		}
		found[service], err = e.inspect(ctx, c.ID)
		if err != nil {
			return nil, err
		}
	}
	return found, nil
}

// inspected is the state of one container.
type inspected struct {
	ID    string `json:"Id"`
	State struct{ Running, Paused, Restarting bool }
	// RestartCount is how often the engine restarted the container after it ended.
	RestartCount int
	// Config.Labels is compared before each change: the id may belong to another container by then.
	Config struct{ Labels map[string]string }
	// HostConfig is what the container was created with. A disconnection leaves it unchanged.
	HostConfig struct {
		NetworkMode string   // the name of the first network
		ExtraHosts  []string // each as name:address
	}
	NetworkSettings struct{ Networks map[string]endpoint }
}

// endpoint is the configuration of a container on a network.
type endpoint struct {
	IPAMConfig *ipam    `json:"IPAMConfig,omitempty"`
	Aliases    []string `json:"Aliases,omitempty"`
}

// ipam contains the fixed IP addresses of an endpoint.
type ipam struct {
	IPv4Address string `json:"IPv4Address,omitempty"`
	IPv6Address string `json:"IPv6Address,omitempty"`
}

func (e *engine) inspect(ctx context.Context, id string) (c inspected, err error) {
	err = e.do(ctx, http.MethodGet, "/containers/"+id+"/json", nil, &c, http.StatusOK)
	return c, err
}

// connect connects a container to a network.
func (e *engine) connect(ctx context.Context, id, network string, at endpoint) error {
	in := map[string]any{"Container": id, "EndpointConfig": at}
	return e.do(ctx, http.MethodPost, "/networks/"+network+"/connect", in, nil, http.StatusOK)
}

// disconnect disconnects a container from a network.
func (e *engine) disconnect(ctx context.Context, id, network string) error {
	in := map[string]any{"Container": id, "Force": false}
	return e.do(ctx, http.MethodPost, "/networks/"+network+"/disconnect", in, nil, http.StatusOK)
}

// order sends an action to a container. A container that is in that state already is fine.
func (e *engine) order(ctx context.Context, id, action string) error {
	return e.do(ctx, http.MethodPost, "/containers/"+id+"/"+action, nil, nil, http.StatusNoContent, http.StatusNotModified)
}
