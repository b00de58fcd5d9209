package docs_test

import (
	"path"
	"slices"
	"strings"
	"testing"
)

const (
	maxWords      = 2000
	maxGuideWords = 1300
	// maxDeskWords keeps a page that the school prints and hands out to one or two sheets.
	maxDeskWords = 600
)

var deskPages = []string{"homeroom.md", "front-desk.md", "principal.md", "family.md"}

func TestHandWrittenPagesAreShort(t *testing.T) {
	for _, page := range manualPages(t) {
		limit := maxWords
		if strings.HasPrefix(page, "docs/school/") {
			limit = maxGuideWords
		}
		if slices.Contains(deskPages, path.Base(page)) {
			limit = maxDeskWords
		}

		byHand, _, _ := strings.Cut(read(t, page), "<!-- The rest is written from the program")
		if words := len(strings.Fields(byHand)); words > limit {
			t.Errorf("%s has %d words, want at most %d: split it, or move its rare cases", page, words, limit)
		}
	}
}
