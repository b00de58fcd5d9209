package demo

import (
	"log/slog"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/demo/balancer"
	"github.com/hadir-school/hadir/demo/proc"
	"github.com/hadir-school/hadir/httpapi/pages"
)

const (
	// A browser whose form got no response is redirected to unansweredPath, followed by the path of the form's page.
	unansweredPath = "/demo/unanswered"
	resumePath     = "/demo/resume"
	assetsPath     = "/assets/"

	// A browser tries again after retrySeconds. It shows the notice about a form for noticeSeconds.
	retrySeconds  = "2"
	noticeSeconds = "5"
)

// outagePage is what a browser gets while no node responds, for example after the presenter has killed them all. It
// reloads itself, and lets an administrator start the nodes again. It needs no JavaScript and no node.
type outagePage struct {
	site    *site    // renders the page
	control *control // knows the states of the nodes, and starts them
	admins  *admins  // remembers which browsers belong to administrators
	log     *slog.Logger
	// repairs returns the commands that make all nodes run again. It is called only while the control cannot act.
	repairs func() []string
}

// fallback handles a request that no node has responded to. It serves assets and requests for HTML, and reports whether
// it has responded.
func (p *outagePage) fallback(w http.ResponseWriter, r *http.Request) bool {
	reads := r.Method == http.MethodGet || r.Method == http.MethodHead
	if name, isAsset := strings.CutPrefix(r.URL.Path, assetsPath); isAsset && reads {
		return p.site.sendAsset(w, r, name)
	}
	if !wantsPage(r) {
		return false
	}
	if !reads {
		// After a redirect, neither the retry nor the user's reload repeats the form.
		http.Redirect(w, r, unansweredPath+localAddress(r.Referer()), http.StatusSeeOther)
		return true
	}
	p.show(w, r, retrySeconds, "")
	return true
}

// unanswered shows that a form got no response, and leads back to its page when a node runs.
func (p *outagePage) unanswered(w http.ResponseWriter, r *http.Request) {
	back := localAddress(strings.TrimPrefix(r.URL.RequestURI(), unansweredPath))
	refresh := retrySeconds
	if len(p.nodes(proc.Running)) > 0 {
		refresh = noticeSeconds + "; url=" + back
	}
	p.show(w, r, refresh, back)
}

// show sends the page. refresh is the value of the Refresh header. form is the address of the page whose form got no
// response, or "".
func (p *outagePage) show(w http.ResponseWriter, r *http.Request, refresh, form string) {
	page := pages.DemoOutage{Form: form, Address: localAddress(r.URL.RequestURI())}
	if p.admins.remembers(r) {
		page.Dead, page.Frozen = p.nodes(proc.Dead), p.nodes(proc.Frozen)
		if p.control.canAct() != nil {
			page.Commands = p.repairs()
		}
	}
	// The request named one node, as in /n/n2/check-in. Offer the same page on the running nodes.
	if node, rest, ok := balancer.SplitNode(r.URL); ok {
		page.Node, page.Path = node, rest
		page.Others = slices.DeleteFunc(p.nodes(proc.Running), func(id string) bool { return id == node })
	}
	w.Header().Set("Retry-After", "1")
	w.Header().Set("Refresh", refresh)
	p.site.show(w, r, http.StatusBadGateway, page)
}

// resume thaws and starts all nodes for an administrator. It leads every browser back to the page that it came from,
// which shows the outcome.
func (p *outagePage) resume(w http.ResponseWriter, r *http.Request) {
	defer http.Redirect(w, r, localAddress(r.URL.Query().Get("back")), http.StatusSeeOther)
	role, err := p.admins.role(r)
	if err != nil || role != adminRole {
		return
	}
	for action, state := range map[string]proc.State{Thaw: proc.Frozen, Start: proc.Dead} {
		if err := p.control.doNow(action, p.nodes(state)...); err != nil {
			p.log.Warn("demo action failed", "action", action, "error", err)
		}
	}
}

// nodes returns the names of the nodes in a state.
func (p *outagePage) nodes(state proc.State) (names []string) {
	for name, s := range p.control.states() {
		if s == state {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// localAddress returns the path and the query of an address, in a form that leads to no other site.
func localAddress(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return "/"
	}
	local := url.URL{Path: path.Clean("/" + u.Path), RawQuery: u.Query().Encode()}
	return local.String()
}
