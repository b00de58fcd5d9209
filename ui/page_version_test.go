package ui

import (
	"testing"
	"testing/fstest"
)

func TestServiceWorkerChangesExactlyWhenAnAssetChanges(t *testing.T) {
	worker := func(kiosk string) string {
		p, err := newPages(fstest.MapFS{"sw.js": {Data: []byte("work()")}, "kiosk.js": {Data: []byte(kiosk)}}, false)
		if err != nil {
			t.Fatal(err)
		}
		return string(p.ServiceWorker())
	}

	first := worker("old()")
	if again := worker("old()"); again != first {
		t.Errorf("two nodes of one release serve %q and %q", first, again)
	}
	if worker("fixed()") == first {
		t.Errorf("two releases serve the same worker %q", first)
	}
}
