package logs

import (
	"fmt"
	"io"
	"log/slog"
	"os"
	"strings"
	"time"
)

// Log formats.
const (
	Text = "text"
	JSON = "json"
)

// New returns a logger that writes to w in the given format, from the given level (debug, info,
// warn or error) on. From info on, it writes the same line at most once a minute.
func New(w io.Writer, format, level string) (*slog.Logger, error) {
	var minLevel slog.Level
	if err := minLevel.UnmarshalText([]byte(level)); err != nil {
		return nil, fmt.Errorf("log level %q is not one of debug, info, warn, error", level)
	}
	var handler slog.Handler
	switch format {
	case JSON:
		handler = slog.NewJSONHandler(w, &slog.HandlerOptions{Level: minLevel})
	case Text:
		handler = NewHandler(w, minLevel, colours(w))
	default:
		return nil, fmt.Errorf("log format %q is neither text nor json", format)
	}
	return slog.New(&repeatFilter{next: handler, limit: NewLimit(time.Now)}), nil
}

// colours reports whether to write colours to w.
func colours(w io.Writer) bool {
	return os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb" && IsTerminal(w)
}

// IsTerminal reports whether w is a terminal.
func IsTerminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	if !ok {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}

// OneLine replaces line breaks and other control characters by spaces.
func OneLine(s string) string {
	s = strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f {
			return ' '
		}
		return r
	}, s)
	return strings.Join(strings.Fields(s), " ")
}
