package page

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"testing"

	"github.com/hadir-school/hadir/ui"
)

// entriesOf returns the pupils of classes with some sizes, the last class first.
func entriesOf(sizes ...int) (all []ListEntry) {
	for class, size := range slices.Backward(sizes) {
		for i := range size {
			all = append(all, ListEntry{fmt.Sprint("X-", class+9), fmt.Sprint("Siswa ", class, ".", i)})
		}
	}
	return all
}

func asEntry(e ListEntry) ListEntry { return e }

func wantEverybodyOnce(t *testing.T, all, rows []ListEntry, rest ui.ByClass) {
	t.Helper()
	named := slices.Clone(rows)
	for _, line := range rest.Lines {
		for _, name := range line.Names {
			named = append(named, ListEntry{line.Class, name})
		}
	}
	isMissing := func(e ListEntry) bool { return !slices.Contains(named, e) }
	if len(named) != len(all) || rest.With(len(rows)) != len(all) || slices.ContainsFunc(all, isMissing) {
		t.Errorf("the list names %d entries, want each of %d once", len(named), len(all))
	}
}

func keyOf(t *testing.T, line ui.ClassLine) uint64 {
	t.Helper()
	link, err := url.Parse(line.Href)
	if err != nil {
		t.Fatal(err)
	}
	key, err := strconv.ParseUint(link.Query().Get(ui.ExpandField), 10, 32)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func TestListsShareTheRowsOfAPage(t *testing.T) {
	lists := new(LongLists)
	for _, step := range []struct{ size, rows int }{
		{maxRowsPerPage + 1, 0}, {maxRowsPerPage - 20, maxRowsPerPage - 20}, {21, 0}, {20, 20},
		{minLongList, 0}, {minLongList - 1, minLongList - 1},
	} {
		all := entriesOf(step.size)
		rows, rest := Shorten(lists, "list", all, asEntry)
		if len(rows) != step.rows {
			t.Errorf("a list of %d has %d rows, want %d", step.size, len(rows), step.rows)
		}
		wantEverybodyOnce(t, all, rows, rest)
	}
}

func TestEachLineOfALongListOpensItsRows(t *testing.T) {
	all := entriesOf(30, 2*maxRowsPerLine+1, maxRowsPerLine)
	_, summary := Shorten(&LongLists{path: "/report"}, "late", all, asEntry)
	var labels []string
	for _, line := range summary.Lines {
		labels = append(labels, fmt.Sprint(line.Class, " ", line.First, line.Last))

		rows, rest := Shorten(&LongLists{Expanded: keyOf(t, line)}, "late", all, asEntry)
		if !rest.IsExpanded || len(rows) != len(line.Names) || rows[0].Name != line.Names[0] {
			t.Errorf("%s opens %v", line.Href, rows)
		}
		wantEverybodyOnce(t, all, rows, rest)
		if rows, _ := Shorten(&LongLists{Expanded: keyOf(t, line)}, "absent", all, asEntry); len(rows) > 0 {
			t.Errorf("%s opens another list", line.Href)
		}
	}
	want := []string{"X-9 0 0", "X-10 1 60", "X-10 61 120", "X-10 121 121", "X-11 0 0"}
	if !slices.Equal(labels, want) {
		t.Errorf("the lines are %q, want %q", labels, want)
	}

	// The link stays valid after the class before it has left the list.
	last := &LongLists{Expanded: keyOf(t, summary.Lines[4])}
	if rows, _ := Shorten(last, "late", entriesOf(0, 200, 7), asEntry); len(rows) != 7 {
		t.Errorf("the link opens %d rows of a changed list, want 7", len(rows))
	}
}

func TestQueueKeepsItsFirstRows(t *testing.T) {
	for _, size := range []int{0, maxRowsPerLine / 2, 100} {
		all := entriesOf(size, size)
		rows, rest := ShortenQueue(all, asEntry)
		if !slices.Equal(rows, all[:min(len(all), maxRowsPerLine)]) {
			t.Errorf("a queue of %d has the rows %v", len(all), rows)
		}
		wantEverybodyOnce(t, all, rows, rest)
	}
}
