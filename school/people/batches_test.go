package people

import (
	"fmt"
	"testing"
)

func TestClassesThatPassOnPupilsShareAChain(t *testing.T) {
	// 1, 3 and 5 follow each other. 2 and 4 merge into 10. 6 and 7 swap, and 8 joins them. 9 graduates.
	targets := map[uint64]uint64{1: 3, 3: 5, 5: 0, 2: 10, 4: 10, 6: 7, 7: 6, 8: 7, 9: 0}
	const want = "[[1 3 5] [2 4] [6 7 8] [9]]"
	if got := fmt.Sprint(chainsOf([]uint64{1, 2, 3, 4, 5, 6, 7, 8, 9}, targets)); got != want {
		t.Errorf("the chains are %s, want %s", got, want)
	}
}
