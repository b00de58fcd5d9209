package docs_test

import (
	"path"
	"slices"
	"strings"
	"testing"
)

const (
	maxGuideWords = 1300
	// maxDeskWords keeps a page that the school prints and hands out to one or two sheets.
	maxDeskWords = 600
)

var deskPages = []string{"homeroom.md", "front-desk.md", "principal.md", "family.md"}

func TestPagesOfTheGuideAreShort(t *testing.T) {
	for _, page := range manualPages(t) {
		if !strings.HasPrefix(page, "docs/school/") {
			continue
		}
		limit := maxGuideWords
		if slices.Contains(deskPages, path.Base(page)) {
			limit = maxDeskWords
		}

		if words := len(strings.Fields(read(t, page))); words > limit {
			t.Errorf("%s has %d words, want at most %d: split it, or move its rare cases", page, words, limit)
		}
	}
}
