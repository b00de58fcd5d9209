package main

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// row has the measurements of one fault.
type row struct {
	visits
	checkIns  []action
	dashboard []lag

	faultAt    time.Time
	terms      uint64 // that Raft has begun during the fault
	exclusions int    // of a node by nginx
}

func printHeader() {
	columns := []string{
		"check-in", "sign-in", "page load", "roll call", "slowest", "failed", "dashboard",
		"early: slowest", "early: failed", "stale without warning", "new terms", "exclusions",
	}
	fmt.Printf("| fault | %s |\n|---|%s\n", strings.Join(columns, " | "), strings.Repeat("--:|", len(columns)))
}

func (r *row) print(name string) {
	cells := []string{name}
	var early, settled []action
	for _, kind := range [][]action{r.checkIns, r.signIns, r.pageLoads, r.rollCalls} {
		before, after := r.split(kind)
		early, settled = append(early, before...), append(settled, after...)
		cells = append(cells, percentile(after, 95))
	}

	var behind, unwarned time.Duration
	for _, l := range r.dashboard {
		if r.isSettled(l.at) {
			behind = max(behind, l.age)
		}
		if !l.warns {
			unwarned = max(unwarned, l.age)
		}
	}
	cells = append(cells,
		percentile(settled, 100), failed(settled), seconds(behind),
		percentile(early, 100), failed(early), seconds(unwarned), fmt.Sprint(r.terms), fmt.Sprint(r.exclusions),
	)
	fmt.Printf("| %s |\n", strings.Join(cells, " | "))
}

func (r *row) isSettled(at time.Time) bool { return at.Sub(r.faultAt) >= settling }

// split separates the actions that began before the end of the settling time from the later ones.
func (r *row) split(all []action) (early, settled []action) {
	for _, a := range all {
		if r.isSettled(a.began) {
			settled = append(settled, a)
		} else {
			early = append(early, a)
		}
	}
	return early, settled
}

// percentile returns the time within which p percent of some actions have succeeded.
func percentile(actions []action, p int) string {
	if len(actions) == 0 {
		return "?"
	}
	var times []time.Duration
	for _, a := range actions {
		times = append(times, a.took)
	}
	slices.Sort(times)
	return seconds(times[(len(times)*p+99)/100-1])
}

// failed returns the number of actions whose first try did not succeed.
func failed(actions []action) string {
	n := 0
	for _, a := range actions {
		if a.tries > 1 {
			n++
		}
	}
	return fmt.Sprint(n)
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.2f", d.Seconds()) }
