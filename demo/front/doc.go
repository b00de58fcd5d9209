// Package front is the load balancer of the demo: one address for all nodes.
//
// It distributes requests over the nodes in turn. /n/{id}/… reaches one node by name. It replaces
// nginx only in the demo: it has no TLS, limits or cache, and does not consider which node leads.
//
//   - After a connection failure, a timeout, 502 or 503, it retries GET, HEAD and check-ins with an
//     Idempotency-Key on the next node, so that users do not notice a killed node. It never retries
//     other requests: the first node may have carried them out.
//   - A retry has the same body. Bodies up to 64 KiB are kept for this; a larger one goes to one node
//     only.
//   - There is no retry after the response has started.
//   - A node that failed a request is down until its /healthz responds. If all nodes are down, all
//     are tried: that state may be outdated.
//   - A frozen node accepts connections and never responds. After SetFrozen it gets only requests
//     by name. Otherwise the first request that it receives waits for RetryTimeout before the retry.
//     Requests without retry wait much longer, because giving up would not undo them.
package front
