package httpapi

import (
	"context"

	"github.com/hadir-school/hadir/httpapi/pages"
)

// A hosted school runs on a machine that an operator shares among several schools. Details about that machine are for
// the operator, and are hidden from the school's administrators.

// OperatorFinding is one finding of the health status, with an English text for the operator of a hosted school.
type OperatorFinding = pages.OperatorFinding

// OperatorFindings returns all findings of the health status, worst first, including findings about the machine. The
// result is valid even with an error, and then contains the finding "unreadable".
func (a *API) OperatorFindings(ctx context.Context) ([]OperatorFinding, error) {
	return a.pages.OperatorFindings(ctx)
}

// concealJobError returns the error of a job as administrators may read it. The text can contain paths and addresses
// of the machine, so a hosted school gets the operator's name instead, and the log gets the text.
func (a *API) concealJobError(id string, err error) error {
	if err == nil || !a.Hosting.IsOn() {
		return err
	}
	a.Log.Warn("cannot run a job", "job", id, "error", err)
	return concealedError{cause: err, operator: a.Hosting.Operator}
}

type concealedError struct {
	cause    error
	operator string
}

func (e concealedError) Error() string {
	return "the server could not finish the job: try again, or call the operator: " + e.operator
}

func (e concealedError) Unwrap() error { return e.cause }
