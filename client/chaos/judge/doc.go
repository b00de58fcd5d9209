// Package judge evaluates a chaos run. After the cluster has recovered, it compares the responses that clients
// received with the state of the nodes. [Collect] reads that state. [Judge] is a pure function: the same evidence
// always produces the same result.
//
// The package relies only on the documented API. Unreadable state is reported as an error, never as a pass.
package judge
