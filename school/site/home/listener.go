package home

import "context"

// Listener is the state of a node's outside listener: a second port with fewer routes, to which a tunnel forwards the
// requests from the internet.
type Listener struct {
	Addr string // the address at which the tunnel must point, such as "127.0.0.1:8480"
	IsUp bool
	Err  error // why it is down although the tunnel is enabled, such as a port in use
}

// ListenerFunc applies the settings in this node's state to its listener, and returns the result. It may be called
// concurrently.
type ListenerFunc func(context.Context) Listener

// State calls f. A nil f stands for a node without a listener.
func (f ListenerFunc) State(ctx context.Context) Listener {
	if f == nil {
		return Listener{}
	}
	return f(ctx)
}
