// The presses come one at a time, and would take the race detector many minutes.

//go:build !race

package laws

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/longtest"
)

func randomOf(run any) *rand.Rand {
	return rand.New(rand.NewChaCha8(sha256.Sum256(fmt.Append(nil, os.Getenv("HADIR_SEED"), "/", run))))
}

// TestEachPressObeysTheLaws presses each button and sends each write of the API, as each actor. As a long test, it
// presses three variants of each. A sample presses some of them.
func TestEachPressObeysTheLaws(t *testing.T) {
	t.Parallel()
	school := NewSchool(t)
	walks := school.SinglePresses(t, 3)
	if longtest.Enabled(t) {
		t.Cleanup(func() { t.Logf("nothing was stored by\n%s", strings.Join(school.Unreached(), "\n")) })
	} else {
		randomOf("presses").Shuffle(len(walks), func(i, j int) { walks[i], walks[j] = walks[j], walks[i] })
		walks = walks[:300]
	}
	t.Logf("%d presses", len(walks))

	const parts = 4
	for part := range parts {
		t.Run(fmt.Sprint(part), func(t *testing.T) {
			t.Parallel()
			for i := part; i < len(walks); i += parts {
				school.Check(t, walks[i])
			}
		})
	}
}

// TestRandomWalksObeyTheLaws takes seeded walks of several presses. Every tenth ends with an erasure.
func TestRandomWalksObeyTheLaws(t *testing.T) {
	t.Parallel()
	school, seeds := NewSchool(t), 10
	if longtest.Enabled(t) {
		seeds = 200
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			w := RandomWalk(randomOf(seed))
			w.IsErased = seed%10 == 0
			school.Check(t, w)
		})
	}
}
