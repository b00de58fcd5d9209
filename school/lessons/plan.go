package lessons

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
)

// Plan describes a school day whose periods (the times between two bells) all have the same length, such as eight
// periods of 40 minutes from 07:00. It saves typing each bell time.
type Plan struct {
	Start, Length attendance.Minute
	Count         uint8
	Breaks        map[uint8]attendance.Minute // the length of each break, by the period that it follows
}

// Periods returns the periods, numbered from 1. With periods of 40 minutes from 07:00, and a break of 15 minutes after
// the second, the third begins at 08:35.
func (p Plan) Periods() (all Periods) {
	from := p.Start
	for i := range p.Count {
		all = append(all, Period{Number: i + 1, From: from, Until: from + p.Length})
		from += p.Length + p.Breaks[i+1]
	}
	return all
}

// String returns one line for each period, such as "1 07:00-07:40".
func (all Periods) String() string {
	var lines []string
	for _, p := range all {
		lines = append(lines, fmt.Sprintf("%d %s-%s", p.Number, p.From, p.Until))
	}
	return strings.Join(lines, "\n")
}

var periodLine = regexp.MustCompile(`^(\d+)[.:)]?\s+([\d.:]+)[\s–—-]+([\d.:]+)$`)

// ParsePeriods is the inverse of String, and reports whether it has understood each line. It skips empty lines, and
// also reads "1. 7.00 – 7.40". SetBells validates the periods.
func ParsePeriods(text string) (all Periods, ok bool) {
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		parts := periodLine.FindStringSubmatch(line)
		if parts == nil {
			return nil, false
		}

		number, err := strconv.ParseUint(parts[1], 10, 8)
		from, hasFrom := attendance.ParseTypedMinute(parts[2])
		until, hasUntil := attendance.ParseTypedMinute(parts[3])
		if err != nil || !hasFrom || !hasUntil {
			return nil, false
		}
		all = append(all, Period{Number: uint8(number), From: from, Until: until})
	}
	return all, true
}
