package main

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/school/problem"
)

// The API words its errors for API clients. This file rewords them for a person at the command line: it names commands
// and flags instead of endpoints and JSON fields, and adds what to do next.

const (
	adviceTaken  = "another user, perhaps a deactivated one, has this login: choose another one, or change that user on the page /admin/people"
	adviceLater  = "try again in a moment, or give --url of another node"
	adviceTarget = "the export target does not exist: the page /admin/export lists the names"
)

// problemTexts maps the code of an API error (a problem) to the text for the command line. An error with any other code
// keeps the API's text, which may contain details that only the node knows.
var problemTexts = map[problem.Code]string{
	problem.CodeUnauthenticated: "the token is wrong, or its session has ended: sign in with --email and --password-file",
	problem.CodeForbidden:       "this account lacks permission: give --email and --password-file of an administrator",
	problem.CodeWrongPassword:   "the current password is wrong: type it again, or use hadir user passwd --local on a node",
	problem.CodeRateLimited:     "too many requests or wrong passwords: wait a few minutes and try again",
	"email_taken":               adviceTaken,
	problem.CodeIdentifierTaken: adviceTaken,

	problem.CodeNoLeader:       "the cluster has no leader: start the nodes that hadir cluster status shows as down, and try again",
	problem.CodeUnknownOutcome: "the change may have been made: run hadir cluster status, and check the result before you try again",
	problem.CodeQuorumAtRisk:   "too few voters would remain: first start or remove the nodes that hadir cluster status shows as down",
	problem.CodeTransfer:       "no other voter became the leader in time: see hadir cluster status",
	problem.CodeNotLeader:      "another node is the leader: see hadir cluster status, and give its --url",
	problem.CodeNotReady:       "the node is not ready: wait with hadir cluster status --wait 2m",
	problem.CodeOverloaded:     "the node is overloaded: " + adviceLater,
	problem.CodeClosing:        "the node is shutting down: " + adviceLater,
	problem.CodeBehind:         "the node is behind the others: " + adviceLater,
	problem.CodeInternal:       "the node had an internal error: read its log",
	"no_node":                  "the load balancer got no response from a node: start the nodes, and check the result before you try again",

	problem.CodeInOrder: "the export needs no reset: add --empty to export everything again",
	problem.CodeNeedsEmpty: "the database has rows of pruned events, or perhaps of another school: " +
		"give each school its own database, or add --empty to delete them",
	problem.CodeConfigured: "the target is in use: first remove it from --export-url of every node",
}

// notFoundTexts name what is missing, by command.
var notFoundTexts = map[string]string{
	"cluster remove": "the cluster has no such node: hadir cluster status lists the names",
	"export reset":   adviceTarget,
	"export verify":  adviceTarget,
}

// fieldNames maps the fields of request bodies to their names on the command line.
var fieldNames = map[string]string{
	"password":    "the new password",
	"identifiers": "<login>",
	"name":        "<name>",
	"header":      "the first row of the file",
}

// explain returns the error of a request in terms of commands and flags, and other errors unchanged.
func explain(err error, command string) error {
	if p, ok := errors.AsType[*api.Problem](err); ok {
		// Keep the text of the errors that wrap the problem.
		return errors.New(strings.ReplaceAll(err.Error(), p.Error(), describeProblem(p, command)))
	}
	switch {
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return fmt.Errorf("%w: give the CA certificate with --ca", err)
	case errors.As(err, new(*tls.CertificateVerificationError)):
		return fmt.Errorf("%w: check --url and --ca, or renew the certificate", err)
	case errors.Is(err, api.ErrUnreachable) && command != "chaos": // chaos also connects to the container engine
		return fmt.Errorf("%w: check --url, and that the node runs", err)
	}
	return err
}

// describeProblem returns what failed and what to do. It ends with the code, for scripts.
func describeProblem(p *api.Problem, command string) string {
	code := problem.Code(p.Code)
	if code == "" {
		return fmt.Sprintf("unexpected response %d %s: check --url, and whether it needs https://", p.Status, http.StatusText(p.Status))
	}
	text := problemTexts[code]
	if code == problem.CodeNotFound {
		text = notFoundTexts[command]
	}
	// Without a prepared text, list the invalid inputs under their command-line names.
	if text == "" && len(p.Errors) > 0 {
		var fields []string
		for _, e := range p.Errors {
			name := cmp.Or(fieldNames[e.Field], e.Field, "the input")
			if code == problem.CodeInvalidQuery { // flags are named after their parameters
				name = "--" + strings.NewReplacer("_", "-", "columns", "column").Replace(e.Field)
			}
			fields = append(fields, name+" "+e.Reason)
		}
		text = fmt.Sprintf("%s: see hadir %s --help", strings.Join(fields, "; "), command)
	}
	return fmt.Sprintf("%s (%s)", cmp.Or(text, strings.TrimSuffix(p.Detail, "."), "the node refused the command"), code)
}
