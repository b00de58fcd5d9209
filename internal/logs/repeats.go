package logs

import (
	"context"
	"log/slog"
	"regexp"
	"slices"
	"strings"
)

// repeatFilter passes the same line to next once a minute, with the number of dropped repetitions.
//
// Two lines are the same if their level, message and attributes are equal, apart from these differences:
//
//   - Request ids, stacks and durations are ignored.
//   - Numbers in the attribute "error" are ignored, because ports and counters vary between attempts.
//   - Numbers in a library's line are ignored, except in the attributes that name the node or peer that it is about.
//
// Changes of the leader always differ by their term. Debug lines are not limited.
type repeatFilter struct {
	next  slog.Handler
	limit *Limit
	with  string // the part of a line's key that comes from WithAttrs and WithGroup
	lib   bool   // the attribute "component" is set, so the lines come from a library
}

// Enabled implements slog.Handler.
func (h *repeatFilter) Enabled(ctx context.Context, level slog.Level) bool {
	return h.next.Enabled(ctx, level)
}

// WithAttrs implements slog.Handler.
func (h *repeatFilter) WithAttrs(attrs []slog.Attr) slog.Handler {
	next := *h
	next.next = h.next.WithAttrs(attrs)
	next.lib = h.lib || slices.ContainsFunc(attrs, func(a slog.Attr) bool { return a.Key == "component" })
	var b strings.Builder
	b.WriteString(h.with)
	for _, a := range attrs {
		next.key(&b, a)
	}
	next.with = b.String()
	return &next
}

// WithGroup implements slog.Handler.
func (h *repeatFilter) WithGroup(name string) slog.Handler {
	next := *h
	next.next = h.next.WithGroup(name)
	next.with += "\x00" + name + "."
	return &next
}

// Handle implements slog.Handler.
func (h *repeatFilter) Handle(ctx context.Context, r slog.Record) error {
	if r.Level < slog.LevelInfo {
		return h.next.Handle(ctx, r)
	}
	var b strings.Builder
	b.WriteString(r.Level.String() + "\x00")
	if h.lib {
		b.WriteString(withoutDigits(r.Message))
	} else {
		b.WriteString(r.Message)
	}
	b.WriteString(h.with)
	r.Attrs(func(a slog.Attr) bool {
		h.key(&b, a)
		return true
	})
	dropped, ok := h.limit.Take(b.String())
	if !ok {
		return nil
	}
	if dropped > 0 {
		r = r.Clone()
		r.AddAttrs(slog.Int("repeated", dropped))
	}
	return h.next.Handle(ctx, r)
}

// key writes the part of an attribute that distinguishes lines.
func (h *repeatFilter) key(b *strings.Builder, a slog.Attr) {
	switch a.Key {
	case "request", "stack", "took", "ms":
		return
	}
	b.WriteString("\x00" + a.Key + "=")
	v := a.Value.Resolve()
	if v.Kind() == slog.KindDuration {
		return
	}
	switch {
	case identity(a.Key), !h.lib && a.Key != "error": // The numbers in these values matter.
		b.WriteString(v.String())
	default:
		b.WriteString(withoutDigits(v.String()))
	}
}

// identity reports whether an attribute names the node, peer or other subject of a line.
func identity(key string) bool {
	switch key {
	case "node", "peer", "server", "server-id", "target", "id", "name", "component":
		return true
	}
	return false
}

var digits = regexp.MustCompile("[0-9]+")

// withoutDigits returns s with # for each number.
func withoutDigits(s string) string { return digits.ReplaceAllString(s, "#") }
