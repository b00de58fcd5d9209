package pages

import (
	"fmt"
	"hash/fnv"
	"maps"
	"math"
	"slices"

	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/ui"
)

// A row has up to 25 elements, so these limits keep a page under 5,000 elements.
const (
	maxRowsPerPage = 200 // of all lists that are shown whole
	maxRowsPerLine = 60  // A larger class has several lines. It also bounds the rows of a queue.
	minLongList    = 11  // A shorter list is always shown whole.
)

// entry is what remains of a row in the summary of a long list.
type entry struct{ class, name string }

// longLists shortens the lists of one page. The page must know the parameter ui.ExpandField.
type longLists struct {
	path     string // of the whole page
	expanded uint64 // key of the line whose rows the request asks for; 0 for none
	rows     int    // of the whole lists so far
}

// readLongLists reads from the query which line the user has opened.
func (r *request) readLongLists(path string) *longLists {
	return &longLists{path: path, expanded: r.query.Number(ui.ExpandField, 0, math.MaxUint32, 0)}
}

// shorten returns the items of a list that get a row, and the others by class. The list stays whole if the page has
// room for it. Otherwise only the opened line gets rows. id is that of the list's element, and unique in the page.
func shorten[T any](l *longLists, id string, items []T, describe func(T) entry) (rows []T, rest ui.ByClass) {
	if len(items) < minLongList || l.rows+len(items) <= maxRowsPerPage {
		l.rows += len(items)
		return items, rest
	}

	for _, line := range classLines(items, describe) {
		key := line.key(id)
		if key == l.expanded && !rest.IsExpanded {
			rows, rest.IsExpanded = line.items, true
			continue
		}
		line.Href = address(l.path, ui.ExpandField, fmt.Sprint(key)) + "#" + id
		rest.Lines = append(rest.Lines, line.ClassLine)
	}
	return rows, rest
}

// shortenQueue returns the first items of a list, which get a row, and the others by class. It suits a list whose later
// items move up when the user has dealt with the first ones, and a page without a URL.
func shortenQueue[T any](items []T, describe func(T) entry) (rows []T, rest ui.ByClass) {
	n := min(len(items), maxRowsPerLine)
	for _, line := range classLines(items[n:], describe) {
		rest.Lines = append(rest.Lines, line.ClassLine)
	}
	return items[:n], rest
}

// classLine is a line with the items that it names.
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

// classLines divides some items by class, in the order of a school. Within a class, the items keep their order.
func classLines[T any](items []T, describe func(T) entry) (lines []classLine[T]) {
	whole := make(map[string]classLine[T])
	for _, item := range items {
		e := describe(item)
		class := whole[e.class]
		class.Names, class.items = append(class.Names, e.name), append(class.items, item)
		whole[e.class] = class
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

// withNote returns a name with a short note, such as the time of a late arrival. The note may be empty.
func withNote(name, note string) string {
	if note == "" {
		return name
	}
	return name + " (" + note + ")"
}

// changeOf returns an old and a new value, such as two classes, either of which may be empty.
func changeOf(from, to string) string {
	if from == "" || to == "" {
		return from + to
	}
	return from + " → " + to
}
