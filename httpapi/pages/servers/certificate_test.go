package servers

import "testing"

func TestUserAgentSelectsTheInstallationSteps(t *testing.T) {
	for agent, want := range map[string]string{
		"Mozilla/5.0 (Linux; Android 10; K) Chrome/120.0 Mobile Safari/537.36":      "android",
		"Mozilla/5.0 (iPhone; CPU iPhone OS 15_0 like Mac OS X) Safari/604.1":       "iphone",
		"Mozilla/5.0 (iPad; CPU OS 15_0 like Mac OS X) CriOS/120.0 Safari/604.1":    "iphone",
		"Mozilla/5.0 (Windows NT 10.0; Win64; x64) Chrome/120.0 Safari/537.36":      "windows",
		"Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) Version/17.0 Safari/605.1": "",
		"": "",
	} {
		if got := systemOf(agent); got != want {
			t.Errorf("%q: got %q, want %q", agent, got, want)
		}
	}
}
