package docs_test

import (
	"path"
	"slices"
	"strings"
	"testing"
)

const (
	maxWords = 2000
	// maxDeskWords keeps a page that the school prints for its teachers to about two sheets.
	maxDeskWords = 800
)

var deskPages = []string{"homeroom.md", "front-desk.md", "principal.md"}

func TestHandWrittenPagesAreShort(t *testing.T) {
	for _, page := range manualPages(t) {
		limit := maxWords
		if slices.Contains(deskPages, path.Base(page)) {
			limit = maxDeskWords
		}

		byHand, _, _ := strings.Cut(read(t, page), "<!-- The rest is written from the program")
		if words := len(strings.Fields(byHand)); words > limit {
			t.Errorf("%s has %d words, want at most %d: split it, or move its rare cases", page, words, limit)
		}
	}
}
