package transport

import (
	"context"
	"net"
)

// Network opens ports and connections. Addresses are host:port. It is TCP unless [Config.Network] replaces it.
type Network interface {
	Listen(ctx context.Context, addr string) (net.Listener, error)
	Dial(ctx context.Context, addr string) (net.Conn, error)
}

// tcp is the Network of the operating system.
type tcp struct {
	loopback bool // refuse all addresses but loopback, because the node has no cluster key
}

func (t tcp) Listen(ctx context.Context, addr string) (net.Listener, error) {
	config := net.ListenConfig{KeepAliveConfig: keepAlive()}
	if t.loopback {
		config.Control = loopbackOnly
	}
	return config.Listen(ctx, "tcp", addr)
}

func (t tcp) Dial(ctx context.Context, addr string) (net.Conn, error) {
	dialer := net.Dialer{KeepAliveConfig: keepAlive()}
	if t.loopback {
		dialer.Control = loopbackOnly
	}
	return dialer.DialContext(ctx, "tcp", addr)
}
