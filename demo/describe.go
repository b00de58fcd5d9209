package demo

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/hadir-school/hadir/node/sample"
	"github.com/hadir-school/hadir/ui"
)

// describe prints the banner that ends the start of hadir demo: the addresses, the optional services, the sample
// accounts and a first API call. took is the duration of the start.
func (s *supervisor) describe(ctx context.Context, took time.Duration) {
	var b strings.Builder
	fmt.Fprintf(&b, "\nhadir demo is ready after %.1f s\n\n", took.Seconds())
	t := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintf(t, "  open\t%s\t(any node, in turn)\n", s.url())
	fmt.Fprintf(t, "  gateway\t%s\t(messages to parents)\n", s.school.GatewayURL)
	if link := s.audience.link(); link != "" {
		fmt.Fprintf(t, "  audience\t%s\t(phones; its QR code is on the Replicas tab)\n", link)
		for _, addr := range s.audience.otherAddrs() {
			fmt.Fprintf(t, "  \t--audience-addr %s\t(if the phones are in that network)\n", addr)
		}
	}
	for _, n := range s.info().Nodes {
		fmt.Fprintf(t, "  %s\t%s\tpid %d\n", n.ID, n.URL, n.PID)
	}
	t.Flush() //nolint:errcheck // a strings.Builder returns no errors
	fmt.Fprintln(&b)
	for _, row := range s.describeServices(ctx) {
		fmt.Fprintf(&b, "  %-7s  %s\n", row[0], row[1])
	}
	fmt.Fprintln(&b)
	b.WriteString(describeAccounts(s.school))
	fmt.Fprintf(&b, "\n%s", describeFirstCall(s.url(), s.school))
	kept := "removed at the end; use --dir DIR to keep it"
	if !s.temp {
		kept = "kept"
	}
	fmt.Fprintf(&b, "\n  data and logs in %s (%s)\n  Ctrl-C stops everything\n\n", s.layout.dir, kept)
	if !ui.HasScripts() {
		fmt.Fprintf(&b, "  %s\n\n", ui.MissingScripts)
	}
	fmt.Fprint(s.cfg.Out, b.String())
}

// describeAccounts returns a table of the accounts that the sign-in page offers.
func describeAccounts(school *sample.School) string {
	var b strings.Builder
	t := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintf(t, "  sign in as\t\tpassword\n")
	for _, a := range school.Accounts {
		// A duty, such as principal or counsellor, is more specific than the role.
		fmt.Fprintf(t, "  %s\t%s\t%s\n", cmp.Or(a.Duty, a.Role), a.Email, a.Password)
	}
	t.Flush() //nolint:errcheck // a strings.Builder returns no errors
	return b.String()
}

// firstCall is a format string. Its arguments are the demo's URL, a token and a user id.
const firstCall = `  check a pupil in; a second run is a duplicate, from another node:
  curl %s/api/v1/checkins --oauth2-bearer %s -H 'Content-Type: application/json' -d '{"user_id":%d,"type":"in"}'
`

// describeFirstCall returns a curl command that checks in the pupil whose account the sign-in page offers. The demo's
// simulated check-ins omit that pupil, so the command's first run is not a duplicate.
func describeFirstCall(url string, school *sample.School) string {
	return fmt.Sprintf(firstCall, url, sample.GateToken, school.Groups[0].Members[0])
}
