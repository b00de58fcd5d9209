// Package stream pushes stored events and topic updates to a node's WebSocket clients.
//
// Events are numbered without gaps, and each connection keeps a cursor into that sequence. Recent events are encoded
// as WebSocket frames once, in a buffer that all clients share. A single write sends everything from a cursor to the
// newest event, so writes become larger under load. A client whose cursor is older than the buffer reads from the
// store until it catches up.
//
// A commit only signals a goroutine in this package, which reads the new events and wakes the clients. The goroutine
// reads nothing while no client is connected. It catches up before the next client starts.
//
// The package is independent of HTTP, sessions and the cluster. The caller supplies the events, what each client may
// see, and the state of the other topics.
//
// # Terms
//
//   - An epoch names one history of events. Restoring a backup begins a new history, in which old positions are
//     invalid.
//   - The hello is the first frame of a connection. It contains the epoch and the position after which events follow.
//   - A filtered subscriber may see only some events. For example, a teacher sees those of their own classes.
//   - A mark is a frame that advances a client's position without an event. It lets a filtered subscriber resume after
//     the events that were hidden from it.
//
// # Invariants
//
//   - An unfiltered subscriber that resumes after event n receives exactly n+1, n+2, and so on. If the node cannot
//     send these events, it resets the position or closes the connection with code 4010.
//   - A filtered subscriber receives mark{n} only after all events up to n that it may see.
//   - An event is filtered by permissions that are at least as recent as the event. For example, if event 100 revokes
//     a permission, that permission gives the client no access to event 101.
//   - Events are never skipped for a slow client. Its connection is closed with code 4008, and the client resumes.
//   - Every write ends at a frame boundary. All frames, including control frames, pass through the connection's
//     single writer.
//
// # Trade-offs
//
//   - An idle connection costs one goroutine, its reader. The writer goroutine runs only while there is data to send.
//   - Events are not compressed, so that all clients can share the same bytes.
package stream
