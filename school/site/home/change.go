package home

import (
	"cmp"
	"context"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/items"
)

// This file changes how people reach the school from the internet: not at all (Closed), through a proxy that forwards
// to a restricted port (Tunnel), or at a public server (Direct). Guardians may always use a tunnel. Teachers and
// pupils, called members, may use it only if the school allows that.

// Choice contains the remote-access settings that an administrator submits.
type Choice struct {
	Way           Way
	AdmitsMembers bool
	// CheckIns is where members may check in. If it is empty, a tunnel that stays open to members keeps its setting,
	// and any other configuration gets AtSchool.
	CheckIns CheckIns
}

// Choose saves the remote-access settings. After a change of mode, the public URL must be verified again.
func Choose(ctx context.Context, c *access.Caller, choice Choice) error {
	way := choice.Way
	if way != Closed && way != Tunnel && way != Direct {
		return invalid.New("way", invalid.Unknown)
	}
	if !slices.Contains([]CheckIns{"", AtSchool, Anywhere}, choice.CheckIns) {
		return invalid.New("check_ins", invalid.Unknown)
	}

	// At a public server, every request counts as from the internet, including those of the caller.
	if way == Direct && c.MayBeGuessed() {
		return ErrOwnPassword
	}
	return Item.Update(ctx, items.For(c), func(s *Settings) error {
		*s = s.with(choice)
		return nil
	})
}

// with returns the settings that result from c. Closing the tunnel to members also disables remote check-ins, so a
// school that reopens it must enable them again.
func (s Settings) with(c Choice) Settings {
	next := s
	next.NeedsCheck = s.Address != "" && (s.NeedsCheck || c.Way != s.Way())
	next.IsOpen, next.IsDirect = c.Way == Tunnel, c.Way == Direct
	next.AdmitsMembers = c.AdmitsMembers

	switch {
	case !next.IsOpenToMembers():
		next.CheckIns = AtSchool
	case s.IsOpenToMembers(): // The tunnel stays open to members.
		next.CheckIns = cmp.Or(c.CheckIns, s.CheckIns)
	default: // The tunnel opens to members.
		next.CheckIns = cmp.Or(c.CheckIns, AtSchool)
	}
	return next
}

var errOtherWay = problem.New(problem.CodeNotNow, "Remote access is disabled, or was changed during the check.")

// SetAddress verifies that a URL leads to this school, and saves it as the public URL. If the verification fails, it
// returns the cause as a Fault and keeps the previous URL.
func (c *Checker) SetAddress(ctx context.Context, caller *access.Caller, typed string) (Fault, error) {
	if strings.HasPrefix(strings.ToLower(typed), "http://") {
		return PlainHTTP, nil
	}
	origin, ok := parseOrigin(typed)
	if !ok {
		return "", invalid.New("public_address", invalid.Malformed)
	}
	w := items.For(caller)
	before, _, err := Item.Read(ctx, w)
	if err != nil {
		return "", err
	}
	if before.Way() == Closed {
		return "", errOtherWay
	}

	// A failure is stored for the health status only if it concerns the URL that is in use.
	fault, err := c.check(ctx, before.Way(), origin)
	if err != nil || fault != "" && origin != before.Origin() {
		return fault, err
	}
	if err := record(ctx, w, finding{Origin: origin, Fault: fault}); err != nil || fault != "" {
		return fault, err
	}
	return "", Item.Update(ctx, w, func(s *Settings) error {
		if s.Way() != before.Way() {
			return errOtherWay
		}
		s.Address, s.NeedsCheck = origin, false
		return nil
	})
}

// hostPattern matches an ASCII host name or an IP address. The length limit leaves room for the code on a slip, the
// printed note that hands out a link or a password.
var hostPattern = regexp.MustCompile(`^[a-z0-9][a-z0-9.:-]{0,99}$`)

// parseOrigin normalizes a URL to "https://host", or to "https://host:port" for a port other than 443. The input may
// omit the scheme.
func parseOrigin(typed string) (origin string, ok bool) {
	const scheme = "https://"
	host := strings.TrimRight(strings.TrimPrefix(strings.ToLower(typed), scheme), "/")
	u, err := url.Parse(scheme + host)
	if err != nil || u.Host != host || !hostPattern.MatchString(u.Hostname()) {
		return "", false
	}

	if strings.HasSuffix(host, ":"+u.Port()) {
		if port, err := strconv.ParseUint(u.Port(), 10, 16); err != nil || port == 0 {
			return "", false
		}
	}
	return scheme + strings.TrimSuffix(strings.TrimSuffix(host, ":443"), "."), true
}
