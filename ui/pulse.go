package ui

import (
	"net/url"
	"slices"
	"time"
	"unicode/utf8"
)

// Pulse is the state of the cluster, which every page shows in its header and refreshes. It is the only place in which
// a page announces an outage.
type Pulse struct {
	Node   string // node that serves the page
	Epoch  string // changes with each restore, after which phones resend their forms
	Leader string // "" if there is none
	// Worst is the most serious problem that the health check has found, for an administrator. It is nil if the check
	// has found nothing, or only reminders.
	Worst *Warning
	// Outage is the problem that explains to an administrator why check-ins wait or may be missing. It replaces the
	// general banner, and is nil if no problem does.
	Outage *Warning
	// Warnings lists the other problems if ListsWarnings is set.
	Warnings []Warning
	// HasReminders reports whether a finding waits for a setup step. No page may then say that all is well.
	HasReminders bool
	// School identifies the school, and stays the same after a restore from a backup. Browsers send what they have
	// stored only to the same school.
	School     string
	IsRestored bool // whether the school has had an earlier epoch
	// Time is the server's time. JavaScript compares it with the browser's time, unless TimeIsChecked is set.
	Time time.Time
	// TimeIsChecked turns that comparison off. It is set if a time source has confirmed the time, or if the time is
	// already known to be in doubt.
	TimeIsChecked bool
	// Incomplete is why check-ins may be missing, such as "disk_full". It selects the text incomplete.KEY, and is "" if
	// all check-ins are there.
	Incomplete string

	// The page chooses the following fields, and its refreshes repeat them in their query.

	// OnlyTime omits the state of the servers. It is set on a page that shows that state in its content.
	OnlyTime      bool
	ListsWarnings bool
	SaysWell      bool // the pulse says so if all is well
}

// Address returns the URL from which the page refreshes the pulse.
func (p Pulse) Address() string {
	query := make(url.Values)
	if p.OnlyTime {
		query.Set("only", "time")
	}
	if p.ListsWarnings {
		query.Add("with", "warnings")
	}
	if p.SaysWell {
		query.Add("with", "well")
	}
	return (&url.URL{Path: "/pulse", RawQuery: query.Encode()}).String()
}

// ReadQuery sets the fields that [Pulse.Address] has encoded.
func (p *Pulse) ReadQuery(query url.Values) {
	p.OnlyTime = query.Get("only") == "time"
	p.ListsWarnings = slices.Contains(query["with"], "warnings")
	p.SaysWell = slices.Contains(query["with"], "well")
}

// IsWell reports whether the health check has found nothing, and no banner announces an outage.
func (p Pulse) IsWell() bool {
	return p.Worst == nil && !p.HasReminders && p.Incomplete == "" && p.Leader != ""
}

// HasIcon reports whether an administrator sees the health status as an icon. The icon never repeats a warning that the
// pulse shows in words.
func (p Pulse) HasIcon() bool {
	if p.Worst == nil {
		return p.IsWell()
	}
	isWorst := func(w Warning) bool { return w.Key == p.Worst.Key }
	return (p.Outage == nil || !isWorst(*p.Outage)) && !slices.ContainsFunc(p.Warnings, isWorst)
}

// nodeHue returns the colour of a node, from the last character of its name. The names n1, n2 and n3 get the colours 1,
// 2 and 3. src/lib/receipt.ts has the same rule.
func nodeHue(name string) int {
	last, _ := utf8.DecodeLastRuneInString(name)
	return (int(last) + 2) % hues
}
