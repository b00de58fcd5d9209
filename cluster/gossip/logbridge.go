package gossip

import (
	"context"
	"log/slog"
	"strings"

	"github.com/hadir-school/hadir/internal/logs"
)

const (
	maxLogLine = 300
	// logKeyLen is the length of the prefix by which repeated lines are recognised. The prefix contains the kind of
	// event and usually the node, but no ports and counters.
	logKeyLen = 48
)

// logBridge is the io.Writer of memberlist's log.Logger. memberlist logs no key material, but it
// prints descriptions of nodes as lists of numbers, so long lines are cut.
type logBridge struct {
	logger *slog.Logger
	limit  *logs.Limit
}

// Write logs one line. It never returns an error.
func (b *logBridge) Write(p []byte) (int, error) {
	level, msg := parseLine(string(p))
	if level >= slog.LevelWarn && !b.limit.Allow("memberlist "+msg[:min(len(msg), logKeyLen)]) {
		return len(p), nil
	}
	b.logger.Log(context.Background(), level, msg)
	return len(p), nil
}

// parseLine splits a line of memberlist, such as "[WARN] memberlist: text", into a level and a message. It lowers the
// level of lines that need no attention.
func parseLine(line string) (slog.Level, string) {
	line = strings.TrimSpace(line)
	level := slog.LevelInfo
	if tag, rest, ok := strings.Cut(line, "] "); ok && strings.HasPrefix(tag, "[") {
		switch tag[1:] {
		case "ERR", "ERROR", "WARN":
			// The cluster tolerates what memberlist logs as an error.
			level, line = slog.LevelWarn, rest
		case "INFO":
			line = rest
		case "DEBUG":
			level, line = slog.LevelDebug, rest
		}
	}
	line = strings.TrimPrefix(line, "memberlist: ")
	if strings.Contains(line, `unacceptable label ""`) { // Not gossip: the port check of package join causes this.
		level = slog.LevelDebug
	} else if strings.Contains(line, "unacceptable label") {
		return slog.LevelWarn, "refused a node with another cluster key: " + line
	}
	// These lines follow a rejection by hooks, which has logged the reason.
	for _, rejected := range []string{"ignoring alive message for", "Failed push/pull merge"} {
		if strings.HasPrefix(line, rejected) {
			level = slog.LevelDebug
		}
	}
	if len(line) > maxLogLine {
		line = line[:maxLogLine] + "…"
	}
	return level, line
}
