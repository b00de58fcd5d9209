package serve

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	"github.com/hadir-school/hadir/redis"
)

// connectionTimeout bounds each connection of CheckConnections.
const connectionTimeout = 3 * time.Second

// CheckConnections connects to each address of --join, and signs in to Redis and to each MySQL database. It changes
// nothing, so it can run beside the node. The error has one line for each connection that failed.
func (o Options) CheckConnections(ctx context.Context, log *slog.Logger) error {
	p := &settings{Options: o}
	if err := errors.Join(p.readRedis(), p.readExports()); err != nil {
		return err
	}

	var failed []error
	check := func(name string, connect func(context.Context) error) {
		ctx, cancel := context.WithTimeout(ctx, connectionTimeout)
		defer cancel()
		if err := connect(ctx); err != nil {
			failed = append(failed, fmt.Errorf("cannot connect to %s: %w", name, err))
		}
	}
	for _, addr := range p.Join {
		check(addr, func(ctx context.Context) error { return dialNode(ctx, addr) })
	}
	if p.redis != nil {
		check("redis://"+p.redis.Addr, func(ctx context.Context) error { return redis.Ping(ctx, p.redis) })
	}
	for _, target := range p.targets {
		check(target.Name, func(ctx context.Context) error { return target.Ping(ctx, log) })
	}
	return errors.Join(failed...)
}

// dialNode opens a connection to the gossip port of a node, and closes it.
func dialNode(ctx context.Context, addr string) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return err
	}
	return conn.Close()
}
