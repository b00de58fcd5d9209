package http_test

import (
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/needs"
)

func TestKeyOfTheDocumentedCheckInIsAccepted(t *testing.T) {
	needs.Programs(t, "shell", "sh")
	t.Parallel()
	text, err := os.ReadFile("../../docs/integrate/api.md")
	if err != nil {
		t.Fatal(err)
	}
	line := regexp.MustCompile(`(?m)^key=.*\n`).Find(text)
	key, err := exec.CommandContext(t.Context(), "sh", "-euc", string(line)+`printf %s "$key"`).CombinedOutput()
	if err != nil || len(key) == 0 {
		t.Fatalf("%q: %v: %s", line, err, key)
	}
	w := world.New(t)
	w.Want(w.Do(world.AniID, "POST", "/api/v1/checkins", world.CheckInBody, "Idempotency-Key", string(key)),
		http.StatusCreated, "")
}
