package main

import (
	"context"
	"log/slog"

	"github.com/hadir-school/hadir/node/serve"
	"github.com/hadir-school/hadir/redis"
)

// connectionsCmd checks that a node can reach the other nodes, Redis and its export databases. "make up" runs it in the
// container of each node, where it reads the same environment variables as serve.
type connectionsCmd struct {
	Join          []string `help:"Gossip addresses of the nodes, as given to hadir serve." placeholder:"HOST:PORT"`
	ExportURL     []string `help:"Database, as given to hadir serve." placeholder:"URL" sep:" "`
	ExportURLFile string   `help:"File with export URLs, one per line." placeholder:"FILE"`
	RedisURL      string   `name:"redis-url" help:"Redis, as given to hadir serve." placeholder:"URL"`
	RedisURLFile  string   `name:"redis-url-file" help:"File with the Redis URL." placeholder:"FILE"`
}

// Run implements the command.
func (c *connectionsCmd) Run(proc *process) error {
	log := slog.New(slog.NewTextHandler(proc.stderr, nil))
	redis.SetLogger(log)

	node := serve.Options{
		Join: c.Join, ExportURL: c.ExportURL, ExportURLFile: c.ExportURLFile,
		RedisURL: c.RedisURL, RedisURLFile: c.RedisURLFile,
	}
	return node.CheckConnections(context.Background(), log)
}
