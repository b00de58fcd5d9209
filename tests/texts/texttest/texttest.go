// Package texttest looks up the texts of ui/texts for tests that require a text to be absent.
//
// Such a test passes forever if it spells out a text that is later reworded or removed. These functions take the key of
// the text, and fail the test when the key or the words no longer exist.
package texttest

import (
	"strings"
	"testing"

	"github.com/hadir-school/hadir/ui/texts"
)

// English returns the English text with a key, filled with values. It fails the test if the key is unknown, or if a
// placeholder has no value.
func English(t testing.TB, key string, values ...any) string {
	t.Helper()
	text := texts.Of("en").Text(key, values...)
	if text == "" {
		t.Errorf("ui/texts has no key %s", key)
	}
	if strings.Contains(text, "{") {
		t.Errorf("the text %s lacks a value: %s", key, text)
	}
	return text
}

// Phrase returns words, and fails the test unless the text with a key contains them in some language. Use it for an
// Indonesian page, to leave out the placeholders of a text, or for words that several texts share.
func Phrase(t testing.TB, key, words string) string {
	t.Helper()
	for _, language := range texts.All {
		if strings.Contains(language.Text(key), words) {
			return words
		}
	}
	t.Errorf("ui/texts has no text %s that contains %q", key, words)
	return words
}
