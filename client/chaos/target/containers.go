package target

import (
	"context"
	"fmt"
	"slices"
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

// Resume starts or unpauses the container of a service.
func (c *Containers) Resume(ctx context.Context, service string) error {
	return c.act(ctx, service, driver.restore)
}

func (c *Containers) act(ctx context.Context, service string, do func(driver, context.Context, string) error) error {
	if !slices.Contains(c.services, service) {
		return fmt.Errorf("%w: %s", ErrUnknown, service)
	}
	found, err := c.engine.services(ctx, c.project, []string{service})
	if err != nil {
		return err
	}
	if len(found) == 0 {
		return fmt.Errorf("project %s has no container of service %s: run docker compose up", c.project, service)
	}
	return do(newComposeDriver(c.engine, c.project, found), ctx, service)
}
