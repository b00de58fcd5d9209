package logs

import (
	"fmt"
	"io"
	"log/slog"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/lmittmann/tint"
)

// NewHandler returns a handler that writes each record of at least the given level as one line for people to read:
//
//	06:58:01.250 INFO  backup created seq=120
func NewHandler(w io.Writer, level slog.Leveler, colour bool) slog.Handler {
	return tint.NewTextHandler(w, &tint.Options{
		Level: level, TimeFormat: "15:04:05.000", NoColor: !colour, ReplaceAttr: formatAttr,
	})
}

// levelColours contains the ANSI colours grey, green, yellow and red.
var levelColours = map[slog.Level]uint8{slog.LevelDebug: 8, slog.LevelInfo: 2, slog.LevelWarn: 3, slog.LevelError: 1}

// formatAttr prepares each part of a record for tint, which trusts its input: it writes the message as it is, and lets
// the escape sequences in values through to a terminal.
func formatAttr(_ []string, a slog.Attr) slog.Attr {
	switch v := a.Value.Any().(type) {
	case slog.Level:
		return tint.Attr(levelColours[v], slog.String(a.Key, fmt.Sprintf("%-5s", v)))
	case time.Duration:
		return slog.Duration(a.Key, short(v))
	case time.Time:
		if a.Key == slog.TimeKey {
			return a
		}
		return slog.Time(a.Key, v.UTC())
	}
	if a.Equal(slog.Attr{}) {
		return a
	}

	key, text := OneLine(a.Key), a.Value.String()
	if key == slog.MessageKey {
		text = OneLine(text)
	}
	// tint escapes bytes in full. In a string, it would even turn the four characters \x1b into an escape character.
	isSpecial := func(r rune) bool { return r == utf8.RuneError || !unicode.IsPrint(r) }
	if strings.ContainsFunc(text, isSpecial) || strings.Contains(text, `\x1b`) {
		return slog.Any(key, []byte(text))
	}
	return slog.String(key, text)
}

// short removes insignificant digits from a duration.
func short(d time.Duration) time.Duration {
	switch {
	case d.Abs() >= time.Second:
		return d.Round(time.Millisecond)
	case d.Abs() >= time.Millisecond:
		return d.Round(10 * time.Microsecond)
	default:
		return d
	}
}
