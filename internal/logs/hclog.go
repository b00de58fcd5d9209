package logs

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"slices"

	"github.com/hashicorp/go-hclog"
)

// NewHCLog returns an hclog.Logger that writes to logger with the attribute
// component=name. It is for raft and its libraries.
func NewHCLog(logger *slog.Logger, name string) hclog.Logger {
	l := hclog.NewInterceptLogger(&hclog.LoggerOptions{
		// All lines go to the sink only, and slog filters them.
		Level:  hclog.Off,
		Output: io.Discard,
	})
	l.RegisterSink(slogSink{logger.With("component", name)})
	return l
}

type slogSink struct{ logger *slog.Logger }

// Accept implements hclog.SinkAdapter.
func (s slogSink) Accept(_ string, level hclog.Level, msg string, args ...any) {
	args = slices.Clone(args)
	for i, a := range args {
		// Libraries pass some values, such as lists of servers, with a format.
		if f, ok := a.(hclog.Format); ok && len(f) > 0 {
			args[i] = fmt.Sprintf(fmt.Sprint(f[0]), f[1:]...)
		}
	}
	s.logger.Log(context.Background(), slogLevel(level), msg, args...)
}

func slogLevel(level hclog.Level) slog.Level {
	switch level {
	case hclog.Error, hclog.Warn:
		// The cluster tolerates what raft logs as an error, such as an unreachable peer. Failures
		// that need an operator are logged as errors by hadir itself.
		return slog.LevelWarn
	case hclog.Info, hclog.NoLevel:
		return slog.LevelInfo
	default:
		return slog.LevelDebug
	}
}
