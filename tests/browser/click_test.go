package browser_test

import (
	"testing"

	"github.com/hadir-school/hadir/tests/browser/chromium"
)

// swapAfterLookup shows two buttons, which swap places right after Click has located one of them.
const swapAfterLookup = `document.body.innerHTML = "<button id=wanted>x</button><button id=other>x</button>";
window.clicked = [];
document.body.onclick = (event) => clicked.push(event.target.id);
document.elementFromPoint = (x, y) => {
	delete document.elementFromPoint;
	queueMicrotask(() => wanted.before(other));
	return document.elementFromPoint(x, y);
};
true`

func TestClickPressesOnlyItsElementWhenThePageMoves(t *testing.T) {
	t.Parallel()
	p := newTab(t, newDevice(t, requireBrowser(t), chromium.Desktop), "")
	value[bool](p, swapAfterLookup)

	p.click("#wanted")
	if got := value[string](p, "clicked.join()"); got != "wanted" {
		t.Errorf("clicked %q, want only the wanted button", got)
	}
}
