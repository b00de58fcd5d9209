package chaos

import (
	"cmp"
	"fmt"
	"io"
	"time"

	"github.com/hadir-school/hadir/client/chaos/report"
)

// printPlan prints what the run will do.
func (c *run) printPlan(people int) {
	fmt.Fprintf(c.Out, "%s at %s: %d check-ins per second for %s by %d new people, who are not deleted; seed %d\n",
		c.Target.Name, c.Target.Front, c.Rate, c.Duration, people, c.Seed)
	for _, e := range c.plan {
		for i, f := range e.Faults {
			name := ""
			if i == 0 {
				name = e.Name
			}
			fmt.Fprintf(c.Out, "  %-22s %s\n", name, f)
		}
	}
}

// tick adds the last second to the report's timeline, and prints it as one line. The clients count totals, so it
// subtracts the totals of the previous tick. Recorded check-ins were queued by a node, and open ones have no decision
// yet.
func (c *run) tick() {
	n, reads := c.load.Counts(), c.reader.Counts()
	last, lastReads := c.counts, c.reads
	c.counts, c.reads = n, reads
	leader, term, up := c.monitor.now()
	s := report.Second{
		AtMS: time.Since(c.began).Milliseconds(), Leader: leader, Term: term, Up: up,
		Sent: n.Sent - last.Sent, Decided: n.Decided - last.Decided, Open: n.Sent - n.Decided,
		Recorded: n.Recorded - last.Recorded, Failed: n.Failed - last.Failed,
		Reads: reads.Sent - lastReads.Sent, Answered: reads.Answered - lastReads.Answered,
	}
	strong, revoked := c.strong.Counts(), c.revoked.Counts()
	s.Strong, c.strongReads = strong.Answered-c.strongReads.Answered, strong
	s.Revoked, s.Erased = revoked.Revoked, revoked.Erased
	c.timeline = append(c.timeline, s)
	added := fmt.Sprintf("strong %2d/s  revoked %d  erased %d  %s", s.Strong, s.Revoked, s.Erased, c.faults.now())
	fmt.Fprintf(c.Out, "%4.0f s  leader %-7s  up %d/%d  sent %3d/s  decided %3d/s  queued %3d/s  open %4d  longest gap %5.2f s  %s\n",
		float64(s.AtMS)/1000, cmp.Or(leader, "none"), len(up), len(c.nodes), s.Sent, s.Decided, s.Recorded, s.Open,
		c.load.Gap(c.began).Seconds(), added)
}

// Verdict prints the results of all checks and a summary.
func Verdict(out io.Writer, r *report.Report) {
	const maxFaults = 10
	for _, check := range r.Checks {
		result := "ok"
		if !check.OK() {
			result = "FAILED"
		}
		fmt.Fprintf(out, "  %-10s %-7s %s\n", check.Name, result, check.Note)
		for i, f := range check.Faults {
			if i == maxFaults {
				fmt.Fprintf(out, "             … and %d more: see the report\n", len(check.Faults)-maxFaults)
				break
			}
			fmt.Fprintf(out, "             %.1000s\n", f)
		}
	}
	fmt.Fprintf(out, "longest gap between decisions %.2f s, between acknowledged check-ins %.2f s; recovered %.1f s after the load\n",
		float64(r.GapMS)/1000, float64(r.AcknowledgedGapMS)/1000, float64(r.HealedMS)/1000)
	fmt.Fprintf(out, "%s\n", r.Line())
}
