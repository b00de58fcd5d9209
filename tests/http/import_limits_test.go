package http_test

import (
	"net/http"
	"strings"
	"testing"
)

func TestImportPageNamesOnlyTheLimitThatTheFileExceeds(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	page := w.upload(upload("name,email,role\n" + strings.Repeat("A,a@b.test,student\n", 50_001)))
	wantAbsent(t, w.wantPage(page, http.StatusRequestEntityTooLarge, `id="wrong-file"`), "paling banyak 8 MB")
}
