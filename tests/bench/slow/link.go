package slow

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"time"
)

const (
	device     = "slow0"
	routeTable = "table 10"
	mtu        = 1500
	// maxInFlight limits the delayed packets. Further packets wait in the device's queue.
	maxInFlight = 1 << 14
)

// Link delays and drops the TCP and UDP packets from and to some ports of 127.0.0.1, including those of open
// connections. It routes them through a TUN device, because the kernels of many virtual machines lack tc-netem(8).
type Link struct {
	tun                 *os.File
	running             sync.WaitGroup
	errReceive, errSend error
}

type packet struct {
	data []byte
	due  time.Time
}

// NewLink adds roundTrip to the traffic of the given host:port addresses, and drops each packet with probability loss.
// The process must have called IsolateNetwork, and can have one link at a time.
func NewLink(addresses []string, roundTrip time.Duration, loss float64) (*Link, error) {
	return newLink(addresses, shape{delay: roundTrip / 2, loss: loss})
}

// NewThinLink makes all traffic of the given addresses share one queue, which sends bitsPerSecond. The queue drops
// nothing, like a router with a large buffer. The requirements are those of NewLink.
func NewThinLink(addresses []string, bitsPerSecond int) (*Link, error) {
	return newLink(addresses, shape{perByte: 8 * time.Second / time.Duration(bitsPerSecond)})
}

// shape describes what a link does to each packet.
type shape struct {
	delay   time.Duration
	perByte time.Duration // for which a packet occupies the link
	loss    float64
}

func newLink(addresses []string, s shape) (*Link, error) {
	if !isIsolated() {
		return nil, errors.New("cannot create a slow link outside a private network namespace")
	}
	tun, err := openTUN(device)
	if err != nil {
		return nil, fmt.Errorf("cannot create a slow link: %w", err)
	}

	l := &Link{tun: tun}
	inFlight := make(chan packet, maxInFlight)
	l.running.Go(func() { l.errReceive = l.receive(inFlight, s) })
	l.running.Go(func() { l.errSend = l.send(inFlight) })
	if err := divert(addresses); err != nil {
		return nil, errors.Join(fmt.Errorf("cannot create a slow link: %w", err), l.Close())
	}
	return l, nil
}

// Close restores the direct route, and returns the errors that occurred while packets were forwarded.
func (l *Link) Close() error {
	err := errors.Join(ip("rule flush "+routeTable), l.tun.Close())
	l.running.Wait()
	return errors.Join(err, l.errReceive, l.errSend)
}

// divert routes the packets of the addresses to the device.
func divert(addresses []string) error {
	// By default, the kernel drops packets with a loopback address on any other device.
	for setting, value := range map[string]string{
		device + "/route_localnet": "1", device + "/accept_local": "1",
		device + "/rp_filter": "0", "all/rp_filter": "0",
	} {
		if err := os.WriteFile("/proc/sys/net/ipv4/conf/"+setting, []byte(value), 0); err != nil {
			return err
		}
	}

	commands := []string{fmt.Sprintf("link set %s mtu %d up", device, mtu)}
	for _, address := range addresses {
		_, port, err := net.SplitHostPort(address)
		if err != nil {
			return err
		}
		// "iif lo" matches a packet when a process sends it, but not when it returns from the device.
		const rule = "rule add priority 10 iif lo " + routeTable
		commands = append(commands, rule+" sport "+port, rule+" dport "+port)
	}
	return ip(append(commands, "route add 127.0.0.1 dev "+device+" src 127.0.0.1 "+routeTable)...)
}

func (l *Link) receive(inFlight chan<- packet, s shape) error {
	defer close(inFlight)
	var busyUntil time.Time
	for {
		data := make([]byte, mtu)
		n, err := l.tun.Read(data)
		if errors.Is(err, os.ErrClosed) {
			return nil
		}
		if err != nil {
			return err
		}
		busyUntil = time.Now().Add(max(0, time.Until(busyUntil)) + time.Duration(n)*s.perByte)
		if rand.Float64() >= s.loss {
			inFlight <- packet{data[:n], busyUntil.Add(s.delay)}
		}
	}
}

// send returns each packet to the kernel when it is due. It continues after an error, so that receive never blocks.
func (l *Link) send(inFlight <-chan packet) (lastErr error) {
	for p := range inFlight {
		time.Sleep(time.Until(p.due))
		if _, err := l.tun.Write(p.data); err != nil && !errors.Is(err, os.ErrClosed) {
			lastErr = err
		}
	}
	return lastErr
}
