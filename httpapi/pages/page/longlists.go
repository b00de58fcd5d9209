package page

import (
	"fmt"
	"hash/fnv"
	"maps"
	"math"
	"slices"

	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/ui"
)

// A page with a row for each of 1,500 pupils is too slow for a cheap phone. This file replaces the rows of a long list
// with summary lines, normally one per class, which contain only names. The user can open one line at a time to get its
// full rows.

// A row has up to 25 elements, so these limits keep a page under 5,000 elements.
const (
	maxRowsPerPage = 200 // full rows in all of a page's lists that are not summarised
	maxRowsPerLine = 60  // A larger class has several lines. ShortenQueue also uses this limit.
	minLongList    = 11  // A shorter list is always shown whole.
)

// ListEntry is what remains of a row in the summary of a long list.
type ListEntry struct{ Class, Name string }

// LongLists shortens the lists of one page. The page must know the parameter ui.ExpandField.
type LongLists struct {
	path     string // of the whole page
	Expanded uint64 // key of the line whose rows the request asks for; 0 for none
	rows     int    // rows used so far by lists that are not summarised
}

// ReadLongLists reads from the query which line the user has opened.
func (r *Request) ReadLongLists(path string) *LongLists {
	return &LongLists{path: path, Expanded: r.Params.Number(ui.ExpandField, 0, math.MaxUint32, 0)}
}

// Shorten divides a list into the items that get a full row, and summary lines for the rest. All items get a row if the
// page has room for them. Otherwise only the items of the opened line do. id is the id of the list's HTML element.
func Shorten[T any](l *LongLists, id string, items []T, describe func(T) ListEntry) (rows []T, rest ui.ByClass) {
	if len(items) < minLongList || l.rows+len(items) <= maxRowsPerPage {
		l.rows += len(items)
		return items, rest
	}

	for _, line := range classLines(items, describe) {
		key := line.key(id)
		if key == l.Expanded && !rest.IsExpanded {
			rows, rest.IsExpanded = line.items, true
			continue
		}
		line.Href = URL(l.path, ui.ExpandField, fmt.Sprint(key)) + "#" + id
		rest.Lines = append(rest.Lines, line.ClassLine)
	}
	return rows, rest
}

// ShortenQueue returns the first maxRowsPerLine items, which get a full row, and summary lines for the rest. These
// lines cannot be opened. That suits a list whose later items move up once the user has handled the first ones, and a
// page that has no URL of its own.
func ShortenQueue[T any](items []T, describe func(T) ListEntry) (rows []T, rest ui.ByClass) {
	n := min(len(items), maxRowsPerLine)
	for _, line := range classLines(items[n:], describe) {
		rest.Lines = append(rest.Lines, line.ClassLine)
	}
	return items[:n], rest
}

// classLine is a summary line with the items that it stands for.
type classLine[T any] struct {
	ui.ClassLine
	items []T
}

// key identifies a line of a list. It stays the same while other classes enter and leave the list.
func (l classLine[T]) key(list string) uint64 {
	sum := fnv.New32a()
	sum.Write(fmt.Appendln(nil, list, l.Class, max(l.First, 1)))
	return uint64(max(sum.Sum32(), 1))
}

// classLines groups items into summary lines by class, ordered by grade. Within a class, the items keep their order.
func classLines[T any](items []T, describe func(T) ListEntry) (lines []classLine[T]) {
	whole := make(map[string]classLine[T])
	for _, item := range items {
		e := describe(item)
		class := whole[e.Class]
		class.Names, class.items = append(class.Names, e.Name), append(class.items, item)
		whole[e.Class] = class
	}
	classes := slices.Sorted(maps.Keys(whole))
	grade.Sort(classes, func(name string) string { return name })

	for _, name := range classes {
		class := whole[name]
		for first := 0; first < len(class.items); first += maxRowsPerLine {
			end := min(first+maxRowsPerLine, len(class.items))
			line := classLine[T]{ui.ClassLine{Class: name, Names: class.Names[first:end]}, class.items[first:end]}
			if len(class.items) > maxRowsPerLine {
				line.First, line.Last = first+1, end
			}
			lines = append(lines, line)
		}
	}
	return lines
}

// WithNote returns a name with a short note, such as the time of a late arrival. The note may be empty.
func WithNote(name, note string) string {
	if note == "" {
		return name
	}
	return name + " (" + note + ")"
}

// ChangeOf returns an old and a new value, such as two classes, either of which may be empty.
func ChangeOf(from, to string) string {
	if from == "" || to == "" {
		return from + to
	}
	return from + " → " + to
}
