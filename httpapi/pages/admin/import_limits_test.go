package admin_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestImportPageNamesOnlyTheLimitThatTheFileExceeds(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	page := w.Upload(world.Upload("name,email,role\n" + strings.Repeat("A,a@b.test,student\n", 50_001)))
	world.WantAbsent(t, w.WantPage(page, http.StatusRequestEntityTooLarge, `id="wrong-file"`), "paling banyak 8 MB")
}
