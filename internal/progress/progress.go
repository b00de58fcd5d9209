// Package progress displays the progress of a long operation. On a terminal, it draws a progress bar. Otherwise it
// prints a line every few seconds, which suits logs and email.
package progress

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"
)

const (
	width      = 30
	redraw     = 100 * time.Millisecond
	plainEvery = 5 * time.Second
	ratePeriod = 3 * time.Second // period over which the rate is measured
)

// Bar shows the progress of one operation. Its methods may be called concurrently.
type Bar struct {
	w        io.Writer
	label    string
	terminal bool

	mu      sync.Mutex
	started time.Time
	shown   time.Time // when the progress was last printed
	length  int       // length of the line on the terminal
	moved   int64     // bytes done so far
	share   float64   // see Set
	samples []sample  // the readings of the last ratePeriod, oldest first
}

type sample struct {
	at    time.Time
	moved int64
}

// New returns a bar that starts now. With terminal it redraws one line, otherwise it writes new
// lines.
func New(w io.Writer, terminal bool, label string) *Bar {
	started := time.Now()
	return &Bar{w: w, label: label, terminal: terminal, started: started, shown: started, samples: []sample{{at: started}}}
}

// Set sets the number of bytes done so far and their share of the total, 0 … 1. The share is
// negative if the total is unknown.
func (b *Bar) Set(moved int64, share float64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.moved, b.share = moved, min(share, 1)
	now := time.Now()
	every := plainEvery
	if b.terminal {
		every = redraw
	}
	if now.Sub(b.shown) < every {
		return
	}
	b.shown = now
	b.samples = append(b.samples, sample{now, moved})
	for len(b.samples) > 2 && now.Sub(b.samples[1].at) >= ratePeriod {
		b.samples = b.samples[1:]
	}
	b.show(now.Sub(b.samples[0].at), moved-b.samples[0].moved)
}

// Done shows the total with the average rate, and ends the line.
func (b *Bar) Done() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.share >= 0 {
		b.share = 1
	}
	b.show(time.Since(b.started), b.moved)
	b.end()
}

// Stop ends the line after an error.
func (b *Bar) Stop() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.length > 0 {
		b.end()
	}
}

func (b *Bar) end() {
	if b.terminal {
		fmt.Fprintln(b.w)
		b.length = 0
	}
}

// show prints the progress. Its rate is the number of bytes in moved, divided by took.
func (b *Bar) show(took time.Duration, moved int64) {
	line := b.label + " "
	if b.share >= 0 && b.terminal {
		full := int(b.share * width)
		line += "[" + strings.Repeat("#", full) + strings.Repeat(".", width-full) + "] "
	}
	if b.share >= 0 {
		line += fmt.Sprintf("%3.0f %% ", b.share*100)
	}
	line += Bytes(b.moved)
	if took > 0 {
		line += fmt.Sprintf(", %s/s", Bytes(int64(float64(moved)/took.Seconds())))
	}
	if !b.terminal {
		fmt.Fprintln(b.w, line)
		return
	}
	fmt.Fprint(b.w, "\r"+line+strings.Repeat(" ", max(0, b.length-len(line))))
	b.length = len(line)
}

// Bytes formats a number of bytes with decimal units.
func Bytes(n int64) string {
	if n < 1000 {
		return fmt.Sprintf("%d B", n)
	}
	v, unit := float64(n), 0
	for v >= 999.95 && unit < len(units)-1 { // 999.95 would be printed as 1000.0.
		v /= 1000
		unit++
	}
	return fmt.Sprintf("%.1f %s", v, units[unit])
}

var units = [...]string{"B", "kB", "MB", "GB", "TB", "PB", "EB"}
