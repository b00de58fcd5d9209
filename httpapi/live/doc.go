// Package live publishes live status updates to WebSocket clients.
//
// Package stream manages the connections, and this package supplies the topics: the cluster state, the connected
// users, today's totals, queue sizes, and the progress of check-ins and jobs. Nodes exchange their local data, so any
// node can serve the cluster-wide view. The topics and the JSON API return the same data, using the same types.
package live
