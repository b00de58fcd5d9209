package serve

import (
	stdlog "log"
	"log/slog"

	"github.com/hadir-school/hadir/redis"
)

// logLibrariesTo redirects the process-wide loggers to log, so that every line has the format of --log-format. go-redis
// has such a logger, and net/http uses package log's default logger. Other libraries get a logger in their
// configuration.
func logLibrariesTo(log *slog.Logger) {
	redis.SetLogger(log)
	stdlog.SetFlags(0)
	stdlog.SetOutput(slog.NewLogLogger(log.With("component", "library").Handler(), slog.LevelWarn).Writer())
}
