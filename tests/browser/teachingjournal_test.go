package browser_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// The shared demo has no lessons, so TestPagesAreAccessible does not reach these pages.
func TestJournalIsAccessibleAndPrintsWithItsSignatures(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	b, script := requireBrowser(t), requireAxe(t)
	needs.Programs(t, "pdftotext", "pdftotext")
	s := startDemo(t, harness.DemoOptions{History: 4})
	defer s.Close()
	p := newTab(t, newDevice(t, b, chromium.Desktop), s.node(0))
	p.signIn(s.account(t, "admin"))

	date := func(days int) string { return time.Now().In(zone).AddDate(0, 0, days).Format(time.DateOnly) }
	journal := fmt.Sprintf("/teaching/journal?lang=id&from=%s&to=%s", date(-6), date(1))
	p.open(journal)
	p.checkAccessibility(script, "the index of journals")

	for query, parts := range map[string][]string{
		"&teacher_id=1055": {"Jurnal mengajar", "Matematika", "Kepala sekolah"},
		"&group_id=22&subject=Matematika&view=pupils": {"Daftar hadir per mata pelajaran", "Jumlah", "Wali kelas"},
	} {
		p.open(journal + query)
		p.checkAccessibility(script, query)
		pages := printedPages(t, p)
		for _, part := range parts {
			if len(pages) != 1 || !strings.Contains(pages[0], part) {
				t.Fatalf("%s: want one page with %q, got %q", query, part, pages)
			}
		}
	}
}
