package roster

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestRareNameIsFoundAmongABoundedNumberOfPupils(t *testing.T) {
	common, rare := &attendance.User{Name: "Muhammad Fajar"}, &attendance.User{Name: "M. Rizky"}
	index := nameIndex{"muh": slices.Repeat([]candidate{{User: common}}, 10_000), "riz": {{User: rare}}}
	if found := index.near("Muhammad Rizki"); len(found) != maxCompared || found[0].User != rare {
		t.Errorf("%d pupils are compared, want %d with the rare name first", len(found), maxCompared)
	}
}
