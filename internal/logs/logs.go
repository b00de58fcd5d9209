package logs

import (
	"fmt"
	"io"
	"log/slog"
	"os"
	"strings"
	"time"
	"unicode"

	"golang.org/x/term"
)

// Log formats.
const (
	Text = "text"
	JSON = "json"
)

// New returns a logger that writes to w in the given format. It omits lines below the given level, which is debug,
// info, warn or error. A repeated line is written at most once a minute, unless it is a debug line.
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
	return ok && term.IsTerminal(int(f.Fd()))
}

// OneLine replaces line breaks and other control characters by spaces.
func OneLine(s string) string {
	s = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, s)
	return strings.Join(strings.Fields(s), " ")
}
