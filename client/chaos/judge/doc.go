// Package judge compares the responses that clients received with the state of the nodes, after the
// cluster has recovered. Collect reads the state. Judge only computes: equal evidence gives an
// equal verdict.
//
// It relies on the documented API only. State that cannot be read is an error, never a silent pass.
package judge
