package target

import (
	"context"
	"fmt"
	"slices"
	"strings"
)

// Containers acts on single containers of a Compose project. Unlike a Target, it looks a container up for each action,
// so the container may be in any state, and Compose may replace it between two actions.
//
// Each method returns after the change, and returns nil if the container is in that state already. For a service that
// NewContainers did not get, it returns ErrUnknown.
type Containers struct {
	engine   *engine
	project  string
	services []string
}

// NewContainers returns the containers of some services of a project. socket is the path of the engine's socket.
func NewContainers(socket, project string, services []string) *Containers {
	return &Containers{engine: newEngine(socket), project: project, services: services}
}

// Kill ends the container of a service with SIGKILL.
func (c *Containers) Kill(ctx context.Context, service string) error {
	return c.act(ctx, service, driver.kill)
}

// Stop shuts the container of a service down.
func (c *Containers) Stop(ctx context.Context, service string) error {
	return c.act(ctx, service, driver.stop)
}

// Pause freezes the container of a service.
func (c *Containers) Pause(ctx context.Context, service string) error {
	return c.act(ctx, service, driver.pause)
}

// Resume starts or unpauses the container of a service. If the container has lost its fixed address, Resume first
// connects it to its network at that address.
func (c *Containers) Resume(ctx context.Context, service string) error {
	found, err := c.find(ctx, service)
	if err != nil {
		return err
	}
	if err := c.restoreAddress(ctx, service, found); err != nil {
		return err
	}
	return c.act(ctx, service, driver.restore)
}

// restoreAddress reconnects a container to its network with its fixed IP address. Docker forgets that address when the
// container is disconnected, so restoreAddress reads it from the service's entry in extra_hosts. It does nothing if
// there is no such entry, or if the container already uses the address.
func (c *Containers) restoreAddress(ctx context.Context, service string, found inspected) error {
	hosts := found.HostConfig.ExtraHosts
	i := slices.IndexFunc(hosts, func(host string) bool { return strings.HasPrefix(host, service+":") })
	if i < 0 {
		return nil
	}
	fixed := ipam{IPv4Address: strings.TrimPrefix(hosts[i], service+":")}

	network := found.HostConfig.NetworkMode
	at, isConnected := found.NetworkSettings.Networks[network]
	if at.IPAMConfig != nil && *at.IPAMConfig == fixed {
		return nil
	}
	if isConnected {
		if err := c.engine.disconnect(ctx, found.ID, network); err != nil {
			return err
		}
	}
	return c.engine.connect(ctx, found.ID, network, endpoint{IPAMConfig: &fixed, Aliases: []string{service}})
}

func (c *Containers) act(ctx context.Context, service string, do func(driver, context.Context, string) error) error {
	found, err := c.find(ctx, service)
	if err != nil {
		return err
	}
	return do(newComposeDriver(c.engine, c.project, map[string]inspected{service: found}), ctx, service)
}

// find returns the current container of a service.
func (c *Containers) find(ctx context.Context, service string) (inspected, error) {
	if !slices.Contains(c.services, service) {
		return inspected{}, fmt.Errorf("%w: %s", ErrUnknown, service)
	}
	all, err := c.engine.services(ctx, c.project, []string{service})
	if err != nil {
		return inspected{}, err
	}
	found, ok := all[service]
	if !ok {
		return found, fmt.Errorf("project %s has no container of service %s: run docker compose up", c.project, service)
	}
	return found, nil
}
