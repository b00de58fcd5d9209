package browser_test

import (
	"testing"

	"github.com/hadir-school/hadir/tests/browser/tour"
	"github.com/hadir-school/hadir/tests/longtest"
)

// refusals contains JavaScript that disables a browser's optional features. A feature throws as soon as a page names
// it, as the storage does where cookies are blocked. Or it exists, and refuses each use.
var refusals = map[string]string{
	"named": `{
		const refuse = () => { throw new DOMException("The operation is insecure.", "SecurityError"); };
		const hide = (owner, names) => names.forEach((name) => Object.defineProperty(owner, name, { get: refuse }));
		hide(window, ["WebSocket", "localStorage", "sessionStorage", "indexedDB", "caches", "AudioContext"]);
		hide(Navigator.prototype, ["serviceWorker", "storage", "wakeLock", "geolocation", "vibrate"]);
	}`,
	"used": `{
		function refuse() { throw new DOMException("The operation is insecure.", "SecurityError"); }
		const reject = async () => refuse();
		window.WebSocket = window.AudioContext = Storage.prototype.setItem = IDBFactory.prototype.open = refuse;
		Navigator.prototype.vibrate = Geolocation.prototype.watchPosition = refuse;
		ServiceWorkerContainer.prototype.register = StorageManager.prototype.persist = reject;
		WakeLock.prototype.request = reject;
		CacheStorage.prototype.open = CacheStorage.prototype.delete = reject;
	}`,
}

func TestRefusedPartsOfTheBrowserStopNoPage(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	for name, script := range refusals {
		t.Run(name, func(t *testing.T) {
			w, _ := openWindow(t, "chromium").(chromiumWindow)
			must(t, w.BeforeScripts(script))
			m := beginMorning(t, w)

			m.signIn(m.account(t, "admin"))
			m.enterRoll()
			m.click(saveRoll)
			m.awaitRoll()
			must(t, tour.Walk(w.Page, m.base, func(tour.Page) error { return nil }, tour.Home()))
			m.signOut()

			m.signIn(m.account(t, "teacher"))
			m.enterLesson()
			m.click(saveLesson)
			m.awaitLesson()
			m.signOut()

			pupil := m.student(t)
			m.signIn(pupil)
			m.await(clockRuns)
			m.click(checkInButton)
			m.awaitRecord(t, pupil)
			m.awaitText(".receipt[data-look=accepted]", "")
			m.signOut()

			m.pairKiosk()
			pupil = m.student(t)
			m.readCard(pupil)
			m.awaitRecord(t, pupil)
		})
	}
}
