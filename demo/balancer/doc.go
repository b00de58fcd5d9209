// Package balancer implements the demo's load balancer, which serves all nodes at one address.
//
// It distributes requests round robin, regardless of which node leads. The path /n/{id}/… addresses a specific node.
// It is a substitute for nginx in the demo only, and provides no TLS, rate limits or caching.
//
//   - After a connection failure, a timeout, or status 502 or 503, it retries on the next node, so users do not
//     notice a killed node. It retries only GET, HEAD, and check-ins with an Idempotency-Key. Other requests are
//     unsafe to retry, because the first node may have executed them.
//   - Request bodies of up to 64 KiB are buffered for retries. A larger request is sent to only one node.
//   - A request is never retried once its response has started.
//   - A node that fails a request is marked down until its /healthz responds. If all nodes are marked down, all are
//     tried anyway, because the marks may be stale.
//   - Nodes can be added and removed at any time. A node that is not serving gets only requests that address it by id.
//   - A frozen node accepts connections but never responds. After SetFrozen, it receives only requests that address
//     it by id. Without that call, the first request to the node waits for RetryTimeout before it is retried. A
//     request that cannot be retried waits much longer, because abandoning it would not undo it.
package balancer
