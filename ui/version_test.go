package ui

import (
	"testing"
	"testing/fstest"
)

func TestServiceWorkerChangesExactlyWhenAnAssetOrAServerChanges(t *testing.T) {
	worker := func(kiosk string, origins ...string) string {
		built := fstest.MapFS{"sw.js": {Data: []byte("work()")}, "kiosk.js": {Data: []byte(kiosk)}}
		p, err := newPages(built, false, nil)
		if err != nil {
			t.Fatal(err)
		}
		return string(p.ServiceWorker(origins))
	}

	first := worker("old()")
	if again := worker("old()"); again != first {
		t.Errorf("two nodes of one release serve %q and %q", first, again)
	}
	if worker("fixed()") == first {
		t.Errorf("two releases serve the same worker %q", first)
	}
	if worker("old()", "https://192.0.2.2") == first {
		t.Errorf("an added server leaves the worker %q unchanged", first)
	}
}
