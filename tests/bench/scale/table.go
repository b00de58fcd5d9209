package main

import (
	"fmt"
	"os"
	"slices"
	"text/tabwriter"
)

// table contains the results, in the order in which they were first set.
type table struct {
	rows    []string
	columns []column
}

// column contains the results of one binary and size.
type column struct {
	table *table
	name  string
	cells map[string]string // by row
}

func (t *table) column(name string) column {
	c := column{table: t, name: name, cells: make(map[string]string)}
	t.columns = append(t.columns, c)
	return c
}

func (c column) set(row, format string, args ...any) {
	if !slices.Contains(c.table.rows, row) {
		c.table.rows = append(c.table.rows, row)
	}
	c.cells[row] = fmt.Sprintf(format, args...)
}

func (t *table) print() error {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	for _, c := range t.columns {
		fmt.Fprint(w, "\t", c.name)
	}
	for _, row := range t.rows {
		fmt.Fprint(w, "\n", row)
		for _, c := range t.columns {
			fmt.Fprint(w, "\t", c.cells[row])
		}
	}
	fmt.Fprintln(w)
	return w.Flush()
}
