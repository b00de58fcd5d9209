package httpapi

import (
	"context"

	"github.com/hadir-school/hadir/httpapi/pages"
)

// OperatorFinding is a finding of the verdict on health, with its English text for the operator of a hosted school.
type OperatorFinding = pages.OperatorFinding

// OperatorFindings returns the whole verdict, with the findings about the machine, the worst first. It is also valid
// with an error, and then has the finding "unreadable".
func (a *API) OperatorFindings(ctx context.Context) ([]OperatorFinding, error) {
	return a.pages.OperatorFindings(ctx)
}
