package servers

import (
	"context"
	"errors"
	"net/netip"
	"net/url"
	"regexp"
	"strings"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/transport"
)

// Finder looks for members at new addresses; *cluster.Node implements it and documents the method.
type Finder interface {
	Find(ctx context.Context, host string) (name string, err error)
}

// ErrNoAddress means that a text is neither an IP address, a host name nor a URL.
var ErrNoAddress = errors.New("not the address of a server")

// Find contacts a member of the cluster at a new address, and returns its name. It helps after a server's IP address
// has changed, and so needs no quorum. typed is an IP address, a host name or a URL. [MissOf] classifies the error.
func Find(ctx context.Context, node Finder, typed string) (name string, err error) {
	host, err := hostOf(typed)
	if err != nil {
		return "", err
	}
	return node.Find(ctx, host)
}

// hostName matches a host name whose last label begins with a letter. A mistyped IP address therefore does not match.
var hostName = regexp.MustCompile(`^([\w-]{1,63}\.){0,8}[A-Za-z][\w-]{0,62}$`)

// hostOf returns the host in a text. It ignores a port, which would be the port of the web pages, not of the cluster.
func hostOf(typed string) (string, error) {
	host := strings.TrimSpace(typed)
	if _, err := netip.ParseAddr(host); err != nil {
		if !strings.Contains(host, "://") {
			host = "//" + host
		}
		u, err := url.Parse(host)
		if err != nil {
			return "", ErrNoAddress
		}
		host = strings.TrimSuffix(u.Hostname(), ".")
	}

	ip, err := netip.ParseAddr(host)
	switch {
	case err != nil && hostName.MatchString(host):
		return host, nil
	case ip.IsGlobalUnicast(), ip.IsLoopback():
		return ip.Unmap().String(), nil
	}
	return "", ErrNoAddress
}

// Miss is the reason why Find found no member.
type Miss string

// These are the reasons why Find fails.
const (
	Mistyped     Miss = "mistyped"
	NotMember    Miss = "not_member" // this server waits for its admission
	OtherSchool  Miss = "other_school"
	Outdated     Miss = "outdated" // one of the two servers has missed a recovery, or runs on old data
	OtherVersion Miss = "other_version"
	OwnAddress   Miss = "own_address"
	Silent       Miss = "silent"
)

// MissOf returns the most telling reason in an error of Find.
func MissOf(err error) Miss {
	switch {
	case errors.Is(err, ErrNoAddress):
		return Mistyped
	case errors.Is(err, cluster.ErrNotMember):
		return NotMember
	case errors.Is(err, transport.ErrWrongEpoch), errors.Is(err, transport.ErrStaleGeneration):
		return Outdated
	case errors.Is(err, transport.ErrVersion):
		return OtherVersion
	case errors.Is(err, cluster.ErrOwnAddress):
		return OwnAddress
	case errors.Is(err, transport.ErrWrongKey), errors.Is(err, transport.ErrWrongCluster):
		return OtherSchool
	}
	return Silent
}
