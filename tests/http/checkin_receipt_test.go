package http_test

import "testing"

func TestReceiptWithoutJavaScriptNamesTheNodeAndTheLatency(t *testing.T) {
	t.Parallel()
	s := newCampus(t)
	receipt := func(key string) string {
		r := s.do(aniID, "POST", "/check-in?lang=en", "type=in&key="+key, "Content-Type", formMedia)
		return wordsOf(string(r.body))
	}
	wantParts(t, receipt(key1), "You can put your phone away. via n1 · 1 ms")
	wantParts(t, receipt(key2), "First via n1, now via n1 · 1 ms")
	retried := receipt(key1)
	wantParts(t, retried, "via n1")
	wantAbsent(t, retried, " ms")

	s.keepOneServer()
	for _, key := range []string{key1, key2, key3} { // Only key3 is new, and so has a latency to hide.
		wantAbsent(t, receipt(key), "n1", " ms")
	}
	wantParts(t, s.page(aniID, "/check-in"), "data-single-server")
}
