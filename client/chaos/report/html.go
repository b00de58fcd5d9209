package report

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
	"time"
)

//go:embed page.html
var pageText string

// WriteHTML writes the report of a chaos run as a page with a timeline chart. html/template escapes all values.
func (r *Report) WriteHTML(w io.Writer) error {
	page, err := template.New("page").Funcs(template.FuncMap{
		"seconds": func(ms int64) string { return fmt.Sprintf("%.2f s", float64(ms)/1000) },
		"at":      func(ms int64) string { return fmt.Sprintf("%.1f", float64(ms)/1000) },
		"moment":  func(t time.Time) string { return t.UTC().Format(time.RFC3339) },
	}).Parse(pageText)
	if err != nil {
		return err
	}
	return page.Execute(w, struct {
		*Report
		Line  string
		Chart chart
	}{r, r.Line(), r.chart()})
}

// The layout of the chart, in units of its view box.
const (
	chartWidth = 1000
	left       = 90 // space for the names of the lanes
	top        = 10
	barsHeight = 120
	laneHeight = 18
	laneGap    = 4
)

// chart is the layout of the timeline. Its parts are drawn in order.
type chart struct {
	Width, Height, Left int
	Boxes               []box
	Labels              []label
	Ticks, Elections    []label // positions on the time axis; their Y is unused
	BarsBottom          int
}

type box struct {
	X, Y, W, H float64
	Class      string
	Title      string
	Text       string
}

type label struct {
	X, Y float64
	Text string
}

// chart lays out the timeline. Time runs from left to right. Below the bars of the check-ins come the lanes: horizontal
// rows for each node, for the checks, and for each node or service with faults.
func (r *Report) chart() chart {
	c := chart{Width: chartWidth, Left: left, BarsBottom: top + barsHeight}
	// span is the time that the chart covers, and x converts a time to a horizontal position.
	span := max(1, r.LastedMS)
	if n := len(r.Timeline); n > 0 {
		span = max(span, r.Timeline[n-1].AtMS)
	}
	for _, f := range r.Faults {
		span = max(span, f.EndedMS)
	}
	x := func(ms int64) float64 {
		return left + float64(min(max(0, ms), span))*(chartWidth-left)/float64(span)
	}
	c.bars(r.Timeline, x)
	y := float64(c.BarsBottom + 24)
	// Draw a lane for each node: whether it was down, up or the leader in each second.
	for _, node := range r.Nodes {
		c.lane(node, y)
		last := int64(0)
		for _, s := range r.Timeline {
			class, state := "down", "does not respond"
			if slices.Contains(s.Up, node) {
				class, state = "up", "responds"
			}
			if s.Leader == node && class == "up" {
				class, state = "leads", fmt.Sprintf("leads, term %d", s.Term)
			}
			c.Boxes = append(c.Boxes, box{x(last), y, x(s.AtMS) - x(last), laneHeight, class, node + " " + state, ""})
			last = s.AtMS
		}
		y += laneHeight + laneGap
	}
	y = c.checkLanes(r.Timeline, x, y+laneGap) + laneGap
	// Draw a lane for each node or service with faults, and a box for each fault.
	for _, part := range r.parts() {
		c.lane("fault "+part, y)
		for _, f := range r.Faults {
			if f.Part != part {
				continue
			}
			title := fmt.Sprintf("%s %s (%s), %.1f … %.1f s. %s", f.Kind, f.Part, f.Episode, float64(f.BeganMS)/1000, float64(f.EndedMS)/1000, f.Error)
			width := max(2, x(f.EndedMS)-x(f.BeganMS))
			c.Boxes = append(c.Boxes, box{x(f.BeganMS), y, width, laneHeight, "fault", strings.TrimSpace(title), truncate(string(f.Kind), width)})
		}
		y += laneHeight + laneGap
	}
	// Mark the elections and the ticks on the time axis.
	for _, e := range r.Elections {
		text := fmt.Sprintf("term %d: %s, after %.2f s without a leader", e.Term, e.Leader, float64(e.LeaderlessMS)/1000)
		c.Elections = append(c.Elections, label{X: x(e.AtMS), Text: text})
	}
	c.Height = int(y) + laneGap
	for ms, step := int64(0), tickStep(span); ms <= span; ms += step {
		c.Ticks = append(c.Ticks, label{X: x(ms), Text: fmt.Sprintf("%d s", ms/1000)})
	}
	return c
}

// truncate returns as much of a word as fits into a width: all of it, the first two letters, which
// distinguish the kinds of faults, or nothing.
func truncate(word string, width float64) string {
	const letter, margin = 6.5, 4 // widths in units of the view box
	for _, n := range []int{len(word), 2} {
		if n <= len(word) && float64(n)*letter+margin <= width {
			return word[:n]
		}
	}
	return ""
}

// bars draws the check-ins of each second: those that were decided, and above them those that were only queued
// (recorded). A thin box below the axis marks failed requests.
func (c *chart) bars(seconds []Second, x func(int64) float64) {
	highest := 1
	for _, s := range seconds {
		highest = max(highest, s.Decided+s.Recorded, s.Sent)
	}
	height := func(n int) float64 { return float64(n) * barsHeight / float64(highest) }
	bottom := float64(c.BarsBottom)
	last := int64(0)
	for _, s := range seconds {
		from, width := x(last), max(1, x(s.AtMS)-x(last)-1)
		title := fmt.Sprintf("%.0f s: sent %d, decided %d, recorded %d, requests without either %d; reads %d of %d", float64(s.AtMS)/1000,
			s.Sent, s.Decided, s.Recorded, s.Failed, s.Answered, s.Reads)
		decided, recorded := height(s.Decided), height(s.Recorded)
		c.Boxes = append(c.Boxes,
			box{from, bottom - decided, width, decided, "decided", title, ""},
			box{from, bottom - decided - recorded, width, recorded, "recorded", title, ""})
		if s.Failed > 0 {
			c.Boxes = append(c.Boxes, box{from, bottom + 1, width, 4, "failed", title, ""})
		}
		last = s.AtMS
	}
	c.Labels = append(c.Labels, label{0, top + 10, fmt.Sprintf("%d/s", highest)}, label{0, bottom, "check-ins"})
}

// checkLanes draws the seconds with strong reads, revocations and erasures, and returns the position below them.
func (c *chart) checkLanes(seconds []Second, x func(int64) float64, y float64) float64 {
	for _, lane := range []struct {
		name  string
		count func(s, last Second) int
	}{
		{"strong reads", func(s, _ Second) int { return s.Strong }},
		{"revocations", func(s, last Second) int { return s.Revoked - last.Revoked }},
		{"erasures", func(s, last Second) int { return s.Erased - last.Erased }},
	} {
		c.lane(lane.name, y)
		var last Second
		for _, s := range seconds {
			if n := lane.count(s, last); n > 0 {
				from, title := x(last.AtMS), fmt.Sprintf("%s: %d", lane.name, n)
				c.Boxes = append(c.Boxes, box{from, y, max(1, x(s.AtMS)-from-1), laneHeight, "decided", title, ""})
			}
			last = s
		}
		y += laneHeight + laneGap
	}
	return y
}

func (c *chart) lane(name string, y float64) {
	c.Labels = append(c.Labels, label{0, y + laneHeight - 5, name})
}

// parts returns the sorted names of the parts with faults.
func (r *Report) parts() (parts []string) {
	for _, f := range r.Faults {
		if f.Part != "" && !slices.Contains(parts, f.Part) {
			parts = append(parts, f.Part)
		}
	}
	slices.Sort(parts)
	return parts
}

// tickStep returns the milliseconds between the ticks of the axis, so that there are about ten.
func tickStep(span int64) int64 {
	for _, step := range []int64{1, 2, 5, 10, 15, 30, 60, 120, 300, 600} {
		if span/(step*1000) <= 12 {
			return step * 1000
		}
	}
	return 1_800_000 // 30 minutes
}
