package logs

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode"
	"unicode/utf8"
)

// Handler is a slog.Handler that writes each record as one line for people to read:
//
//	06:58:01.250 INFO  backup created seq=120
type Handler struct {
	mu     *sync.Mutex // one line at a time; shared with the handlers of With
	w      io.Writer
	level  slog.Leveler
	colour bool
	prefix string // names of the open groups, each with a dot
	attrs  string // attributes of With, formatted
}

// NewHandler returns a Handler that writes records of at least the given level.
func NewHandler(w io.Writer, level slog.Leveler, colour bool) *Handler {
	return &Handler{mu: new(sync.Mutex), w: w, level: level, colour: colour}
}

// Enabled implements slog.Handler.
func (h *Handler) Enabled(_ context.Context, level slog.Level) bool { return level >= h.level.Level() }

// WithAttrs implements slog.Handler.
func (h *Handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	var b strings.Builder
	b.WriteString(h.attrs)
	for _, a := range attrs {
		h.attr(&b, h.prefix, a)
	}
	next := *h
	next.attrs = b.String()
	return &next
}

// WithGroup implements slog.Handler.
func (h *Handler) WithGroup(name string) slog.Handler {
	next := *h
	if name != "" {
		next.prefix += name + "."
	}
	return &next
}

// Handle implements slog.Handler.
func (h *Handler) Handle(_ context.Context, r slog.Record) error {
	var b strings.Builder
	if !r.Time.IsZero() {
		b.WriteString(h.paint(dim, r.Time.Format("15:04:05.000")))
		b.WriteByte(' ')
	}
	b.WriteString(h.paint(colourOf(r.Level), fmt.Sprintf("%-5s", r.Level)))
	b.WriteByte(' ')
	b.WriteString(OneLine(r.Message))
	b.WriteString(h.attrs)
	r.Attrs(func(a slog.Attr) bool {
		h.attr(&b, h.prefix, a)
		return true
	})
	b.WriteByte('\n')
	h.mu.Lock()
	defer h.mu.Unlock()
	_, err := io.WriteString(h.w, b.String())
	return err
}

// attr writes an attribute as " key=value". It flattens a group into keys such as group.key.
func (h *Handler) attr(b *strings.Builder, prefix string, a slog.Attr) {
	v := a.Value.Resolve()
	if a.Equal(slog.Attr{}) {
		return
	}
	if v.Kind() == slog.KindGroup {
		if a.Key != "" {
			prefix += a.Key + "."
		}
		for _, inner := range v.Group() {
			h.attr(b, prefix, inner)
		}
		return
	}
	b.WriteByte(' ')
	b.WriteString(h.paint(dim, quote(prefix+a.Key)+"="))
	b.WriteString(quote(text(v)))
}

func text(v slog.Value) string {
	switch v.Kind() {
	case slog.KindTime:
		return v.Time().UTC().Format("2006-01-02T15:04:05.000Z07:00")
	case slog.KindDuration:
		return short(v.Duration()).String()
	default:
		return v.String()
	}
}

// short removes insignificant digits from a duration.
func short(d time.Duration) time.Duration {
	switch {
	case d >= time.Second || d <= -time.Second:
		return d.Round(time.Millisecond)
	case d >= time.Millisecond || d <= -time.Millisecond:
		return d.Round(10 * time.Microsecond)
	default:
		return d
	}
}

// quote quotes a value if it is empty or contains spaces or special characters.
func quote(s string) string {
	special := func(r rune) bool { return r == ' ' || r == '"' || r == '=' || !unicode.IsPrint(r) }
	if s == "" || !utf8.ValidString(s) || strings.ContainsFunc(s, special) {
		return strconv.Quote(s)
	}
	return s
}

// These are ANSI codes for text colours.
const (
	dim    = "2"
	red    = "31"
	yellow = "33"
	green  = "32"
)

func colourOf(level slog.Level) string {
	switch {
	case level >= slog.LevelError:
		return red
	case level >= slog.LevelWarn:
		return yellow
	case level >= slog.LevelInfo:
		return green
	default:
		return dim
	}
}

func (h *Handler) paint(colour, s string) string {
	if !h.colour {
		return s
	}
	return "\x1b[" + colour + "m" + s + "\x1b[0m"
}
