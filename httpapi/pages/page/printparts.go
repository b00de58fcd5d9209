package page

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"math"
	"slices"
	"strconv"

	"github.com/hadir-school/hadir/ui"
)

// A printout for a whole school is too large for one web page, so it is divided into parts, which the user opens and
// prints one at a time. For example, 30 classes of 32 pupils become three parts of 12, 12 and 6 classes.

// MaxPerPart is the number of people in one part of a printout or a roll call. It is a multiple of
// devices.cardsPerSheet and family.SlipsPerSheet, so a full part fills its sheets of paper.
const MaxPerPart = 400

// PartParam and DivisionParam are the query parameters that select a part.
const (
	PartParam = "part" // counts from 1

	// DivisionParam is a checksum of the sections for which a link to a part was written. If a class grows after part 1
	// was printed, another class can move between the parts. The next part then shows a warning.
	DivisionParam = "division"
)

// WithParts returns params followed by the names of the parameters that select a part.
func WithParts(params ...string) []string { return append(params, PartParam, DivisionParam) }

// PrintSection is a unit of a printout that belongs in one part, usually a class.
type PrintSection struct {
	Name string
	Size int // people
}

// PartChoice identifies the part of a printout that a request asks for.
type PartChoice struct {
	number   int
	division uint64 // 0 if the request names none
}

// ReadPartChoice reads the part from the query. The default is the first part.
func (r *Request) ReadPartChoice() PartChoice {
	return PartChoice{
		number:   int(r.Params.Number(PartParam, 1, math.MaxInt32, 1)),
		division: r.Params.Number(DivisionParam, 0, math.MaxUint32, 0),
	}
}

// ChoosePart divides the items of a printout into parts, and returns the items of the chosen part with the links to all
// parts. Each item is in exactly one part. path and the pairs in params are the address of the printout.
func ChoosePart[S ~[]T, T any](
	choice PartChoice, items S, describe func(T) PrintSection, path string, params ...string,
) (S, ui.PrintParts) {
	sections, sum := make([]PrintSection, len(items)), fnv.New32a()
	for i, item := range items {
		sections[i] = describe(item)
		sum.Write(fmt.Appendln(nil, sections[i]))
	}
	bounds, division := divide(sections), uint64(sum.Sum32())

	count := len(bounds) - 1
	parts := ui.PrintParts{Number: min(choice.number, count)}
	parts.HasChanged = choice.number > count || (choice.division != 0 && choice.division != division)
	for i := range count {
		own := []string{PartParam, strconv.Itoa(i + 1), DivisionParam, strconv.FormatUint(division, 10)}
		part := ui.PrintPart{Number: i + 1, Href: URL(path, slices.Concat(params, own)...)}
		part.First, part.Last = outerNames(sections[bounds[i]:bounds[i+1]])
		parts.All = append(parts.All, part)
	}
	return items[bounds[parts.Number-1]:bounds[parts.Number]], parts
}

// divide returns the index at which each part begins, followed by the number of sections. There is at least one part.
// A part exceeds MaxPerPart only if a single section does.
func divide(sections []PrintSection) []int {
	bounds, size := []int{0}, 0
	for i, s := range sections {
		if size > 0 && s.Size > 0 && size+s.Size > MaxPerPart {
			bounds, size = append(bounds, i), 0
		}
		size += s.Size
	}
	return append(bounds, len(sections))
}

// outerNames returns the names of the first and the last section that contain people.
func outerNames(sections []PrintSection) (first, last string) {
	for _, s := range sections {
		if s.Size > 0 {
			first, last = cmp.Or(first, s.Name), s.Name
		}
	}
	return first, last
}
