package join

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/transport"
)

// Guest describes a new server that has a join token but no cluster key yet.
type Guest struct {
	Name  string // preferred node name, such as the host name
	Claim string // random value that identifies this server; must be the same in every attempt
	// PeerAddr and GossipAddr are the host:port addresses on which the server will listen.
	PeerAddr, GossipAddr string
	// PeerAdvertise and GossipAdvertise are the addresses that the members will dial. They default to the listen
	// addresses, with a wildcard host replaced by the local address of the connection to the member.
	PeerAdvertise, GossipAdvertise string
}

// Welcome holds the configuration that a new server needs for its first start.
type Welcome struct {
	Grant
	PeerAdvertise, GossipAdvertise string
}

// Redeem exchanges a single-use join token, which an administrator has created on the Servers page, for the cluster
// key. It tries the token's addresses in order, until a member grants the request or refuses it definitively. All
// errors have type [*Error]. The token may have been consumed despite an error, so a retry must use the same
// [Guest.Claim].
func Redeem(ctx context.Context, t Token, g Guest) (Welcome, error) {
	for _, addr := range []string{g.PeerAddr, g.GossipAddr} {
		// The member checks that it can connect to these ports. Listening is enough for that, because the operating
		// system completes a TCP handshake without Accept.
		l, err := new(net.ListenConfig).Listen(ctx, "tcp", addr)
		if err != nil {
			return Welcome{}, ErrPort.at(addr, err)
		}
		defer l.Close() //nolint:errcheck // nothing was accepted on it
	}

	var failed *Error
	for _, addr := range t.Addrs {
		w, err := g.ask(ctx, t, addr)
		switch {
		case err == nil:
			return w, nil
		case !err.Is(ErrUnreachable) && !err.Is(ErrOtherCluster) && !err.Is(ErrNotNow):
			// Every member would refuse, for example because the token has expired.
			return Welcome{}, err
		case failed == nil || failed.Is(ErrUnreachable) && !err.Is(ErrUnreachable): // A response is more informative.
			failed = err
		}
	}
	if failed == nil {
		return Welcome{}, ErrMangled
	}
	return Welcome{}, failed
}

// ask sends the request to the member at addr, after it has verified that member against the token's CA fingerprint.
func (g Guest) ask(ctx context.Context, t Token, addr string) (Welcome, *Error) {
	ctx, cancel := context.WithTimeout(ctx, transport.GuestTimeout)
	defer cancel()
	raw, err := dial(ctx, addr)
	if err != nil {
		return Welcome{}, ErrUnreachable.at(addr, err)
	}
	context.AfterFunc(ctx, func() { raw.Close() }) //nolint:errcheck // a call in progress gets the error

	conn, err := transport.GuestHandshake(ctx, raw, t.Pin)
	if errors.Is(err, transport.ErrWrongKey) || errors.Is(err, transport.ErrVersion) {
		return Welcome{}, ErrOtherCluster.at(addr, nil)
	} else if err != nil {
		return Welcome{}, ErrUnreachable.at(addr, err)
	}

	r := Request{
		Secret: t.Secret, Claim: g.Claim, Name: g.Name, Level: attendance.Level,
		PeerAddr:   advertise(g.PeerAdvertise, g.PeerAddr, raw.LocalAddr()),
		GossipAddr: advertise(g.GossipAdvertise, g.GossipAddr, raw.LocalAddr()),
	}
	out, err := exchange(conn, r)
	switch {
	case err != nil:
		return Welcome{}, ErrUnreachable.at(addr, err)
	case out.Error != nil && advice[out.Error.Code] == "": // An unknown code comes from a later version.
		return Welcome{}, ErrOld
	case out.Error != nil:
		return Welcome{}, out.Error
	case len(out.Grant.Seeds) == 0:
		return Welcome{}, ErrNotNow
	}

	// The node finds the cluster by gossip, which has a port of its own.
	if err := reach(ctx, out.Grant.Seeds[0]); err != nil {
		return Welcome{}, ErrUnreachable.at(out.Grant.Seeds[0], err)
	}
	return Welcome{Grant: out.Grant, PeerAdvertise: r.PeerAddr, GossipAdvertise: r.GossipAddr}, nil
}

func exchange(conn io.ReadWriter, r Request) (out response, err error) {
	if err := json.NewEncoder(conn).Encode(r); err != nil {
		return out, err
	}
	err = json.NewDecoder(io.LimitReader(conn, maxMessage)).Decode(&out)
	return out, err
}

// advertise returns the address that the members should dial. That is given, if it is set. Otherwise it is bound, with
// a wildcard host replaced by the host of local. For example, "0.0.0.0:7000" may become "192.168.1.5:7000".
func advertise(given, bound string, local net.Addr) string {
	if given != "" {
		return given
	}
	host, port, _ := net.SplitHostPort(bound) // Redeem has already listened on bound, so it is valid.
	// The wildcard hosts are "", "0.0.0.0" and "::".
	if strings.Trim(host, "0.:") == "" {
		host, _, _ = net.SplitHostPort(local.String())
	}
	return net.JoinHostPort(host, port)
}
