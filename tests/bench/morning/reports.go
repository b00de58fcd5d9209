package main

import (
	"context"
	"fmt"

	"github.com/hadir-school/hadir/tests/system/harness"
)

// reports measures the CPU time of the school-wide reports and files, each after a check-in.
func (s *site) reports(ctx context.Context) error {
	semesterDays := fmt.Sprintf("from=%s&to=%s", s.Today-semester, s.Today-1)
	monthDays := fmt.Sprintf("from=%s&to=%s", s.Today-30, s.Today-1)
	for _, report := range []struct{ name, path string }{
		{"semester report, page", "/recap?view=totals&" + semesterDays},
		{"semester report, XLSX", "/api/v1/recap?view=totals&format=xlsx&" + semesterDays},
		{"a month's records, XLSX", recordsPath + "?format=xlsx&" + monthDays},
		{"a month's records, CSV", recordsPath + "?format=csv&" + monthDays},
		{"guardians' slips", "/admin/links"},
		{"overview", "/dashboard"},
	} {
		used, err := s.costAfterCard(ctx, s.Admin, report.path)
		if err != nil {
			return fmt.Errorf("%s: %w", report.name, err)
		}
		s.report("CPU ms: "+report.name, harness.Millis(used))
	}
	return nil
}
