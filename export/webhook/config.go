package webhook

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/outbound"
)

// Hook is the configuration of one webhook.
type Hook struct {
	Name   string
	URL    *url.URL
	Secret []byte
	Kinds  []attendance.EventType // nil for all
	// Private allows an address that is not public.
	Private bool
}

const (
	maxHooks  = 8
	minSecret = 16
	// WatermarkPrefix and a hook's name form the name of its watermark, the delivery position in the replicated state.
	// The prefix separates these watermarks from those of SQL exports.
	WatermarkPrefix = "webhook:"
	// JobKind is the kind of the jobs in which 0.8.0 kept refused events. Redis may still contain some.
	JobKind = "webhook"
)

var namePattern = regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,31}$`)

// Parse parses hooks, one per line:
//
//	name  url  secret  kind,kind,…|all  [private]
//
// It ignores empty lines and those that begin with #. An error has the number of the line, but not its content, which
// may be a secret.
func Parse(text string) (hooks []Hook, err error) {
	n := 0
	for line := range strings.Lines(text) {
		n++
		words := strings.Fields(line)
		if len(words) == 0 || strings.HasPrefix(words[0], "#") {
			continue
		}
		h, err := parseLine(withoutComment(words))
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", n, err)
		}
		if slices.ContainsFunc(hooks, func(other Hook) bool { return other.Name == h.Name }) {
			return nil, fmt.Errorf("line %d: another hook has this name", n)
		}
		if hooks = append(hooks, h); len(hooks) > maxHooks {
			return nil, fmt.Errorf("more than %d hooks", maxHooks)
		}
	}
	return hooks, nil
}

// withoutComment returns the words before a trailing comment. A comment cannot begin within the four required words,
// because a secret may also begin with #.
func withoutComment(words []string) []string {
	const required = 4
	for i := required; i < len(words); i++ {
		if strings.HasPrefix(words[i], "#") {
			return words[:i]
		}
	}
	return words
}

func parseLine(words []string) (h Hook, err error) {
	switch {
	case len(words) == 5 && words[4] == "private":
		h.Private = true
	case len(words) != 4:
		return h, errors.New("want: name url secret kinds, and optionally the word private")
	}
	if h.Name = words[0]; !namePattern.MatchString(h.Name) {
		return h, errors.New("a name has 1 … 32 lower-case letters, digits and dashes")
	}
	var ok bool
	if h.URL, ok = outbound.ParseURL(words[1]); !ok {
		return h, errors.New("a URL is http://host/… or https://host/…, without a user")
	}
	if h.Secret = []byte(words[2]); len(h.Secret) < minSecret {
		return h, fmt.Errorf("a secret has at least %d characters", minSecret)
	}
	if words[3] == "all" {
		return h, nil
	}
	for word := range strings.SplitSeq(words[3], ",") {
		kind, known := attendance.ParseEventType(word)
		if !known {
			return h, errors.New("kinds are event types as in GET /logs, such as attendance.accepted, separated by commas, or all")
		}
		h.Kinds = append(h.Kinds, kind)
	}
	return h, nil
}

// wants reports whether the hook receives an event.
func (h *Hook) wants(e attendance.Event) bool {
	// The record of a skip is never delivered, because an endpoint that refuses it could never catch up.
	if note, ok := e.Detail.(attendance.AuditNote); ok && strings.HasPrefix(note.Action, auditPrefix) {
		return false
	}
	return h.Kinds == nil || slices.Contains(h.Kinds, e.Type)
}

// place returns the destination without the path, which may be a secret.
func (h *Hook) place() string { return h.URL.Scheme + "://" + h.URL.Host }
