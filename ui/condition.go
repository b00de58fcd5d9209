package ui

import (
	"slices"
	"strings"
)

// Condition is the one-line status of a page in a menu. With the zero value, the menu shows the page's purpose instead.
type Condition struct {
	Line string
	Tone string // good, warn, bad, or plain for what is unknown or not set up
}

// Trouble returns the condition of something that needs the administrator.
func Trouble(parts ...string) Condition { return NewCondition("warn", parts) }

// NewCondition returns a condition whose line joins the non-empty parts, without a final full stop. See [Condition] for
// the tones.
func NewCondition(tone string, parts []string) Condition {
	return Condition{Line: strings.TrimSuffix(JoinFilled(parts, " · "), "."), Tone: tone}
}

// JoinFilled is like [strings.Join], but skips empty parts.
func JoinFilled(parts []string, separator string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(parts), func(part string) bool { return part == "" }), separator)
}
