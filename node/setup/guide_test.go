package setup

import (
	"net/http"
	"testing"
)

func TestGuideOpensBeforeTheSetup(t *testing.T) {
	s := listening(t, loopbackConfig(t))
	expect(t, exchange(s, "/setup", nil), http.StatusForbidden, `href="/guide/install#install-the-program"`)
	expect(t, exchange(s, "/guide?lang=id", nil), http.StatusOK, `<a href="/guide/install">Memasang hadir</a>`)
	expect(t, exchange(s, "/guide/install?lang=en", nil), http.StatusOK, `src="/guide/images/en/setup.png"`)
	expect(t, exchange(s, "/guide/images/en/setup.png", nil), http.StatusOK, "\x89PNG")
	expect(t, exchange(s, "/guide/no-such-page", nil), http.StatusNotFound, "not_found")
}
