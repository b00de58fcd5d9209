package sheet

import (
	"fmt"
	"testing"
)

func TestOnlyTheLastSliceHasTotalsAndSignatures(t *testing.T) {
	whole := Table{Len: 5, Signatures: []Signature{{Role: "Principal"}}, Columns: []Column{{
		Foot: Text("sum"), Cell: func(row int) Cell { return Text(fmt.Sprint("row ", row)) },
	}}}
	for _, tc := range []struct {
		first, end int
		want       string
	}{
		{0, 2, "[row 0 row 1 ] 0"},
		{2, 5, "[row 2 row 3 row 4 sum] 1"},
		{0, 5, "[row 0 row 1 row 2 row 3 row 4 sum] 1"},
	} {
		part := whole.Slice(tc.first, tc.end)
		var cells []string
		for row := range part.Rows() {
			cells = append(cells, row[0].Text)
		}
		if got := fmt.Sprint(append(cells, part.Foot()[0].Text), len(part.Signatures)); got != tc.want {
			t.Errorf("rows %d to %d: %q, want %q", tc.first, tc.end, got, tc.want)
		}
	}
}
