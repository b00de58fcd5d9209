package copies

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/report"
)

// This file runs an operation on another node. An RPC carries only the text of an error, so the response names the
// error of package report that it wraps.

// request contains the arguments of an operation.
type request struct {
	Target string
	How    report.Reset
	Seqs   []uint64
}

// response contains the result of an operation, or its error.
type response[T any] struct {
	Result T
	Error  *remoteError
}

// operation is a method of this node's exporter.
type operation[T any] func(context.Context, request) (T, error)

// causes contains the errors that callers distinguish, by their names in a response. An error wraps at most one.
var causes = map[string]error{
	"unknown_target": report.ErrUnknownTarget,
	"nothing_to_do":  report.ErrNothingToDo,
	"needs_empty":    report.ErrNeedsEmpty,
	"configured":     report.ErrConfigured,
	"target":         report.ErrTarget,
}

// remoteError is the error of another node's exporter.
type remoteError struct {
	Text  string
	Cause string // a key of causes; "" for any other error
}

func (e *remoteError) Error() string { return e.Text }

func (e *remoteError) Unwrap() error { return causes[e.Cause] }

func newRemoteError(err error) *remoteError {
	for name, cause := range causes {
		if errors.Is(err, cause) {
			return &remoteError{Text: err.Error(), Cause: name}
		}
	}
	return &remoteError{Text: err.Error()}
}

// call runs an operation on a node: local if it is this node, and otherwise the RPC named question.
func call[T any](ctx context.Context, peers Peers, node, question string, r request, local operation[T]) (T, error) {
	if node == peers.Name() {
		return local(ctx, r)
	}

	var none T
	body, err := json.Marshal(r)
	if err != nil {
		return none, err
	}
	raw, err := peers.Ask(ctx, node, question, body)
	if err != nil {
		return none, fmt.Errorf("%w: %s: %w", report.ErrSilent, node, err)
	}
	var out response[T]
	if err := json.Unmarshal(raw, &out); err != nil {
		return none, fmt.Errorf("read the response of %s: %w", node, err)
	}
	if out.Error != nil {
		return none, out.Error
	}
	return out.Result, nil
}

// answerer returns the handler of the RPC that runs an operation.
func answerer[T any](local operation[T]) cluster.Answerer {
	return func(ctx context.Context, body []byte) ([]byte, error) {
		var r request
		if err := json.Unmarshal(body, &r); err != nil {
			return nil, err
		}
		result, err := local(ctx, r)
		if err != nil {
			return json.Marshal(response[T]{Error: newRemoteError(err)})
		}
		return json.Marshal(response[T]{Result: result})
	}
}
