package pages

import (
	"context"

	"github.com/hadir-school/hadir/school/site/health"
	"github.com/hadir-school/hadir/ui"
)

// OperatorFinding is a finding with its English text for the operator of a hosted school.
type OperatorFinding struct {
	Key   string
	Level health.Level
	Text  string
}

// OperatorFindings returns the whole verdict. It is also valid with an error.
func (s *Site) OperatorFindings(ctx context.Context) ([]OperatorFinding, error) {
	v, err := s.Health.Verdict(ctx)
	var all []OperatorFinding
	for i, w := range s.warnings(ctx, v) {
		all = append(all, OperatorFinding{Key: w.Key, Level: v[i].Level, Text: w.Text(ui.English)})
	}
	return all, err
}
