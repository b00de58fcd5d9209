package page

import (
	"fmt"
	"testing"
)

func TestPartsContainEachSectionOnce(t *testing.T) {
	describe := func(size int) PrintSection { return PrintSection{"X", size} }
	for want, sizes := range map[string][]int{
		"[[]]":                 nil,
		"[[200 200]]":          {200, 200},
		"[[200 200] [1]]":      {200, 200, 1},
		"[[0 900 0] [30 30]]":  {0, 900, 0, 30, 30},
		"[[30] [900] [400 0]]": {30, 900, 400, 0},
	} {
		var got [][]int
		_, parts := ChoosePart(PartChoice{number: 1}, sizes, describe, "/")
		for _, p := range parts.All {
			part, _ := ChoosePart(PartChoice{number: p.Number}, sizes, describe, "/")
			got = append(got, part)
		}
		if fmt.Sprint(got) != want {
			t.Errorf("the parts are %v, want %s", got, want)
		}

		_, beyond := ChoosePart(PartChoice{number: 9}, sizes, describe, "/")
		if parts.HasChanged || !beyond.HasChanged || beyond.Number != len(got) {
			t.Errorf("%s: part 1 is %+v, and part 9 is %+v", want, parts, beyond)
		}
	}
}
