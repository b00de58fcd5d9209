package attendance

import (
	"encoding/json"
	"testing"
)

// A job carries its sender as JSON, also between nodes of different releases.
func TestSenderOfAnEarlierReleaseKeepsItsSignIn(t *testing.T) {
	var s Sender
	if err := json.Unmarshal([]byte(`{"Session":7}`), &s); err != nil {
		t.Fatal(err)
	}
	if s.SignIn != 7 {
		t.Errorf("sign-in %d, want 7", s.SignIn)
	}
}
