package auth

import (
	"net/netip"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
)

// The outside listener is a separate port, to which a tunnel forwards requests from the internet. Its clients are
// called visitors. This file defines which routes and accounts are available there, and limits the visitors' requests,
// so that a flood from the internet cannot delay the check-ins at school.

// Opening specifies who may use a route on the outside listener.
type Opening uint8

// The openings. A route is closed unless its row of the table opens it.
const (
	Closed        Opening = iota
	OpenToMembers         // teachers and pupils, if the school admits them
	OpenToAll             // all visitors, who include the guardians
)

// FromHome returns a copy of the route that teachers and pupils may use through the outside listener.
func (r Route) FromHome() Route {
	r.Outside = OpenToMembers
	return r
}

// FromAnywhere returns a copy of the route that every visitor may use through the outside listener. Its Access still
// applies.
func (r Route) FromAnywhere() Route {
	r.Outside = OpenToAll
	return r
}

// ErrSchoolOnly is the problem of a route that is closed outside.
var ErrSchoolOnly = problem.New(problem.CodeSchoolOnly, "Connect to the school's Wi-Fi, and use its address there.")

// IsOpenTo reports whether the route is available on the listener that received the request. It ignores who the caller
// is.
func (r *Route) IsOpenTo(req *web.Request) bool {
	switch {
	case !req.IsOutside:
		return true
	case r.Outside == OpenToMembers:
		return req.Home.IsOpenToMembers()
	}
	return r.Outside == OpenToAll && req.Home.IsOpen
}

// admitsUser reports whether a user may sign in or use a sign-in on the listener that received the request. The outside
// listener admits only teachers and pupils, and only after they have chosen their own password. All other users get the
// same responses as for a wrong password or an ended sign-in, so that their credentials cannot be tested from the
// internet.
func admitsUser(r *web.Request, u attendance.User, hasTemporaryPassword bool) bool {
	isMember := u.Role == attendance.Student || u.Role == attendance.Teacher
	return !r.IsOutside || r.Home.IsOpenToMembers() && isMember && !hasTemporaryPassword
}

// MayBeStranger reports whether the request may come from anyone on the internet. It returns true if the state cannot
// be read.
func (r *Request) MayBeStranger() (mayBe bool) {
	_, err := r.auth.Node.Read(r.Context(), cluster.Read{}, func(tx *store.ReadTx) (err error) {
		mayBe, err = home.MayBeStranger(tx, r.auth.Hosting, r.IsOutside)
		return err
	})
	if err != nil {
		r.auth.Log.Debug("cannot read whether the server is public", "request", r.ID, "error", err)
		return true
	}
	return mayBe
}

// visitor identifies a client for rate limiting. An IP address on the outside listener is counted separately from the
// same address at school.
type visitor struct {
	network netip.Prefix
	outside bool
}

func visitorOf(r *web.Request) visitor { return visitor{networkOf(r.Address()), r.IsOutside} }

// Rate limits for the outside listener. One visitor gets a tenth of the total rate. The bursts are small, because all
// requests of a burst run at once, and delay the check-ins at school.
var (
	requestsPerVisitor = limit{burst: 60, every: 50 * time.Millisecond} // 20 per second
	requestsOutside    = limit{burst: 120, every: 5 * time.Millisecond} // 200 per second
)

// maxRunningPerVisitor bounds the connections that one visitor can hold with slow requests.
const maxRunningPerVisitor = 48

// ErrOverShare is the problem of a request from outside that exceeds its share. Nothing has been read for it.
var ErrOverShare = problem.New(problem.CodeOverloaded, "Too many requests come from outside. Try again in a moment.")

// Share limits the requests from outside, so that the node can still serve the school during a flood. Its methods may
// be called concurrently.
type Share struct {
	rates *rateLimiter[netip.Prefix] // the zero key counts all visitors

	mu      sync.Mutex
	running map[netip.Prefix]int
}

// NewShare returns an unused share.
func NewShare() *Share {
	return &Share{rates: newRateLimiter[netip.Prefix](), running: make(map[netip.Prefix]int)}
}

// Do calls serve, or returns ErrOverShare at once. If the tunnel reports no client address, the request could be from
// any visitor, so only the total limit applies to it.
func (s *Share) Do(r *web.Request, serve func() error) error {
	if from := r.Address(); from.IsValid() {
		network := networkOf(from)
		running := s.addRunning(network, 1)
		defer s.addRunning(network, -1)
		if running > maxRunningPerVisitor || s.rates.take(r.Began, network, requestsPerVisitor) > 0 {
			return ErrOverShare
		}
	}

	if s.rates.take(r.Began, netip.Prefix{}, requestsOutside) > 0 {
		return ErrOverShare
	}
	return serve()
}

func (s *Share) addRunning(network netip.Prefix, n int) int {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.running[network] += n
	if s.running[network] == 0 {
		delete(s.running, network)
	}
	return s.running[network]
}
