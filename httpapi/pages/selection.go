package pages

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/people"
)

// onlyParam narrows a page of cards or links to some users. A form that makes the missing ones names them in it, so the
// page that follows has the same people however often it is sent.
const onlyParam = "only"

// readSelection returns the people whom the path and the query name. A path without a group stands for all groups.
func readSelection(r *request) (sel people.Selection, err error) {
	if r.Var("id") != "" {
		if sel.Group, err = r.PathID(); err != nil {
			return sel, err
		}
		sel.User = r.query.ID("user_id")
	}

	if ranges := readRanges(r.query, onlyParam); ranges != nil {
		sel.Keeps = ranges.has
	}
	return sel, r.query.Done()
}

// readRanges returns the ids in a parameter; nil without it.
func readRanges(q *input.Query, param string) idRanges {
	text := q.Text(param)
	if text == "" {
		return nil
	}
	ranges, ok := parseRanges(text)
	if !ok {
		q.Wrong(param, invalid.NotID)
	}
	return ranges
}

// onlyPath returns the address of a page for some users; "" for none.
func onlyPath(path string, users []uint64) string {
	if len(users) == 0 {
		return ""
	}
	return address(path, onlyParam, rangesOf(users).String())
}

// idRanges is a set of ids, written as 3-35.40-40. An import numbers its people in a row, so the text is short.
type idRanges []idRange

type idRange struct{ first, last uint64 }

func rangesOf(ids []uint64) (all idRanges) {
	for _, id := range slices.Sorted(slices.Values(ids)) {
		if n := len(all); n > 0 && id <= all[n-1].last+1 {
			all[n-1].last = id
			continue
		}
		all = append(all, idRange{id, id})
	}
	return all
}

func parseRanges(text string) (all idRanges, ok bool) {
	for part := range strings.SplitSeq(text, ".") {
		from, to, _ := strings.Cut(part, "-")
		first, errFirst := strconv.ParseUint(from, 10, 63)
		last, errLast := strconv.ParseUint(to, 10, 63)
		if errFirst != nil || errLast != nil || first > last {
			return nil, false
		}
		all = append(all, idRange{first, last})
	}
	return all, true
}

func (all idRanges) has(id uint64) bool {
	return slices.ContainsFunc(all, func(r idRange) bool { return r.first <= id && id <= r.last })
}

// String returns the text that parseRanges reads.
func (all idRanges) String() string {
	parts := make([]string, len(all))
	for i, r := range all {
		parts[i] = fmt.Sprint(r.first, "-", r.last)
	}
	return strings.Join(parts, ".")
}
