package redis

import (
	"context"
	"errors"
	"fmt"

	"github.com/redis/go-redis/v9"
)

// A Redis user may be allowed to run only some commands. Each node therefore tries all commands that it needs, and
// treats Redis as down if one is refused.

const (
	probeKey = "hadir-probe"
	// The scratch keys are named like the keys of a queue, so the same key pattern permits both.
	scratch       = "asynq:{" + probeKey + "}:"
	scratchString = scratch + "string"
	scratchHash   = scratch + "hash"
	scratchList   = scratch + "list"
	scratchSet    = scratch + "set"
	scratchSorted = scratch + "sorted"
)

// requiredCommands contains a harmless call of each command that hadir and asynq need, including the commands in
// asynq's scripts. A Redis user that may enqueue a job but not dequeue it would leave that job waiting forever.
var requiredCommands = [][]any{
	{"eval", "return 1", 0},
	{"evalsha", "e0e1f9fabfc9d4800c877a703b823ac0578ff8db", 0}, // the SHA-1 of the script above
	{"get", probeKey},
	{"exists", scratchString},
	{"setex", scratchString, 60, 1},
	{"incr", scratchString},
	{"expire", scratchString, 60},
	{"expireat", scratchString, 1},
	{"hset", scratchHash, "a", 1},
	{"hget", scratchHash, "a"},
	{"hmget", scratchHash, "a"},
	{"hdel", scratchHash, "a"},
	{"lpush", scratchList, "a"},
	{"rpush", scratchList, "a"},
	{"rpoplpush", scratchList, scratchList},
	{"llen", scratchList},
	{"lrange", scratchList, 0, 0},
	{"lrem", scratchList, 0, "a"},
	{"sadd", scratchSet, "a"},
	{"smembers", scratchSet},
	{"sismember", allQueues, "a"},
	{"zadd", scratchSorted, 0, "a"},
	{"zcard", scratchSorted},
	{"zscore", scratchSorted, "a"},
	{"zrange", scratchSorted, 0, 0},
	{"zrangebyscore", scratchSorted, 0, 0},
	{"zrem", scratchSorted, "a"},
	{"zremrangebyrank", scratchSorted, 0, 0},
	{"zremrangebyscore", scratchSorted, 0, 0},
	{"del", scratchString, scratchHash, scratchList, scratchSet, scratchSorted},
}

// optionalCommands only read information about Redis. Hosting services often disable them. The field without describes
// the effect of that, for the log.
var optionalCommands = []struct {
	args    []any
	without string
}{
	{[]any{"config", "get", "appendonly"}, "copies do not count as safe from a power cut"},
	{[]any{"info", "persistence"}, "copies do not count as safe from a power cut"},
	{[]any{"memory", "usage", probeKey}, "tasks in redis are not counted"},
}

// checkPermissions returns an error if Redis refuses a required command. It logs a refused optional command once.
func (c *Client) checkPermissions(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, ioTimeout)
	defer cancel()

	pipe := c.Pipeline()
	for _, args := range requiredCommands {
		pipe.Do(ctx, args...)
	}
	for _, optional := range optionalCommands {
		pipe.Do(ctx, optional.args...)
	}
	// Valid with an error: each command in cmds has its own reply.
	cmds, err := pipe.Exec(ctx)
	if err != nil && !isReply(err) {
		return err
	}

	for _, cmd := range cmds[:len(requiredCommands)] {
		if isRefused(cmd) {
			return fmt.Errorf("command %s is refused: %w", cmd.Name(), cmd.Err())
		}
	}
	for i, cmd := range cmds[len(requiredCommands):] {
		if isRefused(cmd) && c.refusedOptional.IsNew(cmd.Name()) {
			c.cfg.Log.Warn("redis refuses an optional command",
				"command", cmd.Name(), "effect", optionalCommands[i].without, "error", cmd.Err())
		}
	}
	return nil
}

// isReply reports whether Redis itself has sent an error, so that the connection works.
func isReply(err error) bool {
	var reply redis.Error
	return errors.As(err, &reply)
}

func isRefused(cmd redis.Cmder) bool { return isReply(cmd.Err()) && !errors.Is(cmd.Err(), redis.Nil) }
