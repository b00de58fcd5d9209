package main

import (
	"context"
	"log/slog"

	"github.com/hadir-school/hadir/node/serve"
	"github.com/hadir-school/hadir/redis"
)

// connectionsCmd checks the connections that a node needs. make up runs it in the container of each node, where it
// reads the same environment variables as serve.
type connectionsCmd struct{ serve.Options }

// Run implements the command.
func (c *connectionsCmd) Run(proc *process) error {
	log := slog.New(slog.NewTextHandler(proc.stderr, nil))
	redis.SetLogger(log)
	return c.CheckConnections(context.Background(), log)
}
