package page

import (
	"encoding/json"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/outbound"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/ui"
)

// This file tells a page where to turn when its server fails. Package auth describes the credentials, and
// ui/src/lib/failover.ts is the browser's side.

// directoryJSON lists the servers that a page may use, with its credentials for them. A whole page contains it, and
// the responses that open pages poll repeat it in directoryHeader.
type directoryJSON struct {
	Servers []serverJSON `json:"servers,omitempty"`
	// Via is the name of the server that sends the directory.
	Via string `json:"via,omitempty"`
	// IsBalanced is set behind a load balancer, where a second request to the page's address reaches another server.
	IsBalanced bool `json:"is_balanced,omitempty"`
	// IsStale is set if this node may be cut off from the others, so that the page should look for a better server.
	IsStale bool   `json:"is_stale,omitempty"`
	Tag     string `json:"origin_tag,omitempty"`
	Token   string `json:"token,omitempty"`
}

const directoryHeader = "X-Hadir-Servers"

type serverJSON struct {
	Name string `json:"name"`
	// URL is an origin, or "" for the page's own origin. Behind a demo's load balancer, it is a path such as /n/n2.
	URL string `json:"url"`
}

// directory returns the servers for the page of a request, without credentials. Behind a load balancer or a tunnel, it
// contains no address.
func (s *Site) directory(r *auth.Request, status cluster.Status) directoryJSON {
	// The last server may still serve the pages of one that was removed.
	if HasOneServer(status) && !r.IsFailover() || r.IsOutside || s.Hosting.IsOn() {
		return directoryJSON{}
	}
	d := directoryJSON{Via: status.Node, IsStale: status.Fresh.Stale || status.Leader == ""}
	if chosen, all := s.ChosenNode(r); chosen != "" {
		for _, name := range all {
			d.Servers = append(d.Servers, serverJSON{Name: name, URL: "/n/" + name})
		}
		return d
	}
	own, isDirect := r.PageOrigin()
	if !isDirect {
		d.IsBalanced = r.IsProxied()
		return d
	}

	for _, n := range status.Nodes {
		origin, ok := web.OriginOf(n.HTTP)
		// The page may know its own server by another name than the advertised one.
		if origin == own || n.Name == status.Node && !r.IsFailover() {
			d.Servers = append(d.Servers, serverJSON{Name: n.Name})
		} else if ok && isWithinReach(origin, own, r.Address()) {
			d.Servers = append(d.Servers, serverJSON{Name: n.Name, URL: origin})
		}
	}
	return d
}

// isWithinReach reports whether a page at the origin own, in a browser at the address client, can use a server's
// origin. A client on the internet learns no address of the school's network.
func isWithinReach(origin, own string, client netip.Addr) bool {
	u, err := url.Parse(origin)
	if err != nil || u.Scheme == "http" && strings.HasPrefix(own, "https:") { // Browsers block mixed content.
		return false
	}
	host := u.Hostname()
	ip, err := netip.ParseAddr(host)
	if err != nil { // The host is a name.
		isLocal := !strings.Contains(host, ".") || domain.Settings{Domain: host}.IsReserved()
		return (host != "localhost" || client.IsLoopback()) && (!isLocal || !outbound.Public(client))
	}
	return (!ip.IsLoopback() || client.IsLoopback()) && (outbound.Public(ip) || !outbound.Public(client))
}

// origins returns the origins of the servers other than the page's own.
func (d directoryJSON) origins() (all []string) {
	for _, server := range d.Servers {
		if strings.HasPrefix(server.URL, "http") {
			all = append(all, server.URL)
		}
	}
	return all
}

// encodeFor returns the directory as JSON, with the caller's credentials for the other origins. A user gets none on the
// page of a paired device, where the browser would keep them after the user has signed out.
func (d directoryJSON) encodeFor(r *auth.Request) (string, error) {
	own, _ := r.PageOrigin()
	if r.Caller != nil && len(d.origins()) > 0 && r.HasSignIn() != auth.IsPairedPath(r.HTTP.URL.Path) {
		var err error
		if d.Tag, d.Token, err = r.NewFailoverToken(own); err != nil {
			return "", err
		}
	}
	text, err := json.Marshal(d)
	return string(text), err
}

// SendDirectory adds the directory to a response that an open page polls.
func (s *Site) SendDirectory(r *auth.Request, status cluster.Status) error {
	text, err := s.directory(r, status).encodeFor(r)
	if err != nil {
		return err
	}
	r.Header().Set(directoryHeader, text)
	return nil
}

// addDirectory adds the other servers to the frame of a whole page. A shell, which the browser caches, gets only their
// origins. So does an error page without a caller, because an unreadable state must not erase the browser's token.
func (s *Site) addDirectory(r *auth.Request, status cluster.Status, f *ui.Frame) (err error) {
	d := s.directory(r, status)
	f.OtherServers = d.origins()
	if isShell(r) || r.Caller == nil && r.Problem != "" {
		return nil
	}
	f.Directory, err = d.encodeFor(r)
	return err
}

// isShell reports whether a request is for a page that the service worker shows when no server responds.
func isShell(r *auth.Request) bool {
	return r.Route != nil && slices.Contains(strings.Split(r.Route.Path, "/"), "offline")
}

// AudienceHeader marks a request that a demo has received from a phone of its audience. It changes only the layout of
// the pages, and grants nothing.
const AudienceHeader = "X-Hadir-Audience"

func (s *Site) isAudience(r *auth.Request) bool {
	return r.HTTP.Header.Get(AudienceHeader) != "" && s.Operator.Demo != nil
}

// ChosenNode returns the name of this node, if the load balancer of a demo has received the request under /n/NODE/. For
// such a request, and for a phone of the audience, it also returns the nodes to choose from.
func (s *Site) ChosenNode(r *auth.Request) (chosen string, all []string) {
	if s.Operator.Demo != nil && r.HTTP.Header.Get("X-Forwarded-Prefix") != "" {
		chosen = s.Node.Name()
	}
	if chosen == "" && !s.isAudience(r) {
		return "", nil
	}

	for _, n := range s.Node.Status().Nodes {
		if n.Voter || n.Name == chosen { // A server that is still joining gets no check-ins.
			all = append(all, n.Name)
		}
	}
	slices.Sort(all)
	return chosen, all
}
