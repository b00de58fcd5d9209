package home

import (
	"cmp"
	"context"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// Choice is what an administrator sets on the page From home.
type Choice struct {
	Way           Way
	AdmitsMembers bool
	CheckIns      CheckIns // "" keeps the choice of a tunnel that stays open to members, and is otherwise AtSchool
}

// OffersCheckIns reports whether an administrator can choose where members may check in.
func OffersCheckIns(tx *store.ReadTx) bool { return tx.Meta().Level >= attendance.AtSchoolLevel }

// Choose stores a choice. Another way needs a new check.
//
// Below attendance.OutsideLevel a tunnel returns cluster.ErrUpgrading: its check-ins would look like those at school,
// and its wrong digits would lock a link at school. So does AtSchool until [OffersCheckIns]. A tunnel that opens before
// that admits remote check-ins, and the administrator is asked after the upgrade.
func Choose(ctx context.Context, c *access.Caller, choice Choice) error {
	way := choice.Way
	if way != Closed && way != Tunnel && way != Direct {
		return invalid.New("way", invalid.Unknown)
	}
	if !slices.Contains([]CheckIns{"", AtSchool, Anywhere}, choice.CheckIns) {
		return invalid.New("check_ins", invalid.Unknown)
	}

	w := items.For(c)
	var isOffered bool
	err := w.View(ctx, func(tx *store.ReadTx) error {
		isOffered = OffersCheckIns(tx)
		needsOffer := choice.AdmitsMembers && choice.CheckIns == AtSchool
		if way == Tunnel && (tx.Meta().Level < attendance.OutsideLevel || (needsOffer && !isOffered)) {
			return cluster.ErrUpgrading
		}
		return nil
	})
	if err != nil {
		return err
	}

	if err := guardPasswords(ctx, c, way, choice.AdmitsMembers); err != nil {
		return err
	}
	return Item.Update(ctx, w, func(s *Settings) error {
		*s = s.with(choice)
		if !isOffered {
			s.CheckIns = ""
		}
		return nil
	})
}

// with returns the settings after a choice. Remote check-ins end when the tunnel closes to members, so a school that
// opens it again has to choose them again.
func (s Settings) with(c Choice) Settings {
	next := s
	next.NeedsCheck = s.Address != "" && (s.NeedsCheck || c.Way != s.Way())
	next.IsOpen, next.IsDirect = c.Way == Tunnel, c.Way == Direct
	next.AdmitsMembers = c.AdmitsMembers

	switch {
	case !next.IsOpenToMembers():
		next.CheckIns = AtSchool
	case s.IsOpenToMembers():
		next.CheckIns = cmp.Or(c.CheckIns, s.CheckIns)
	default:
		next.CheckIns = cmp.Or(c.CheckIns, AtSchool)
	}
	return next
}

var errOtherWay = problem.New(problem.CodeNotNow, "The way from home is closed, or was changed during the check.")

// SetAddress checks an address that a person has typed, and stores it if it leads to this school. Otherwise it returns
// the fault, and the stored address stays.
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

// hostPattern matches a name in ASCII, or an IP address. Its length leaves room for the code on a slip.
var hostPattern = regexp.MustCompile(`^[a-z0-9][a-z0-9.:-]{0,99}$`)

// parseOrigin returns an address as "https://host", with a port unless that is 443. The scheme may be missing.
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
