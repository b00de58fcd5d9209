package main

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/tests/system/harness"
)

// table collects the measurements of all rounds.
type table struct {
	measurement
	reference string // the system that the ratios refer to
	lines     []line
}

// line contains the measurements of one system, with one value for each round.
type line struct {
	row, system string
	columns     [][]float64
}

func (t *table) find(row, system string) *line {
	for i := range t.lines {
		if l := &t.lines[i]; l.row == row && l.system == system {
			return l
		}
	}
	return nil
}

func (t *table) add(row, system string, values []float64) {
	l := t.find(row, system)
	if l == nil {
		t.lines = append(t.lines, line{row, system, make([][]float64, len(t.columns))})
		l = &t.lines[len(t.lines)-1]
	}
	for i, v := range values {
		l.columns[i] = append(l.columns[i], v)
	}
}

// write prints medians as a Markdown table. The first column is compared with that of the reference.
func (t *table) write(out io.Writer) error {
	var b strings.Builder
	fmt.Fprintf(&b, "\n| %s | system | %s | ratio to %s (lowest, highest) | %s |\n|--:|---|%s\n", t.name,
		t.columns[0], t.reference, strings.Join(t.columns[1:], " | "), strings.Repeat("--:|", len(t.columns)+1))
	for _, first := range t.lines {
		if first.system != t.reference {
			continue
		}
		for _, l := range t.lines {
			if l.row == first.row {
				t.writeLine(&b, l, first)
			}
		}
	}
	_, err := io.WriteString(out, b.String())
	return err
}

func (t *table) writeLine(b *strings.Builder, l, reference line) {
	var ratios []float64
	for i, v := range l.columns[0] {
		ratios = append(ratios, v/reference.columns[0][i])
	}
	fmt.Fprintf(b, "| %s | %s | %s | %.2f (%.2f, %.2f) |", l.row, l.system, t.cell(l.columns[0]),
		harness.Median(ratios), slices.Min(ratios), slices.Max(ratios))
	for _, c := range l.columns[1:] {
		fmt.Fprintf(b, " %s |", t.cell(c))
	}
	b.WriteString("\n")
}

// cell returns the median of the rounds. It adds a different maximum if the measurement shows maxima.
func (t *table) cell(rounds []float64) string {
	median, maximum := short(harness.Median(rounds)), short(slices.Max(rounds))
	if !t.showsMaxima || median == maximum {
		return median
	}
	return fmt.Sprintf("%s (max %s)", median, maximum)
}

// short rounds to three digits.
func short(v float64) string {
	switch {
	case math.IsNaN(v):
		return "unknown"
	case math.IsInf(v, 1):
		return "no decision"
	case v >= 100 || v == math.Trunc(v):
		return fmt.Sprintf("%.0f", v)
	case v >= 10:
		return fmt.Sprintf("%.1f", v)
	}
	return fmt.Sprintf("%.2f", v)
}
