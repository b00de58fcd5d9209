package demo

import (
	"cmp"
	"net"
	"net/http"
	"net/url"
	"slices"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/demo/proc"
	"github.com/hadir-school/hadir/school/site/admin"
)

const (
	phonePath       = "/demo/phone"
	phoneSignInPath = phonePath + "/sign-in"

	loopbackName, loopbackIP = "localhost", "127.0.0.1"
)

// pupilPhone opens the check-in page as the sample pupil, while the presenter stays signed in as an administrator in
// the same browser. A browser keeps cookies and storage per host name. If the administrator uses localhost, the pupil
// therefore gets 127.0.0.1, and otherwise localhost.
type pupilPhone struct {
	accounts []admin.Account // of the sign-in page
	admins   *admins
	outage   *outagePage
}

// chooseHost redirects to the host name of the phone. That is localhost, unless an administrator is signed in there.
func (p pupilPhone) chooseHost(w http.ResponseWriter, r *http.Request) {
	here := url.URL{Host: r.Host}
	host := loopbackName
	if here.Hostname() == loopbackName {
		role, err := p.admins.role(r)
		if err != nil {
			p.outage.show(w, r, retrySeconds, "")
			return
		}
		if role == adminRole {
			host = loopbackIP
		}
	}

	host = net.JoinHostPort(host, cmp.Or(here.Port(), "80"))
	next := url.URL{Scheme: "http", Host: host, Path: phoneSignInPath, RawQuery: r.URL.RawQuery}
	http.Redirect(w, r, next.String(), http.StatusSeeOther)
}

// signIn signs the pupil in, and redirects to the check-in page of a node. It requires no permission, because the
// sign-in page offers the same account to every visitor.
func (p pupilPhone) signIn(w http.ResponseWriter, r *http.Request) {
	running := p.outage.nodes(proc.Running)
	if len(running) == 0 {
		p.outage.show(w, r, retrySeconds, "")
		return
	}
	node := cmp.Or(r.FormValue("node"), running[0])
	if p.outage.control.states()[node] == "" {
		writeActionError(w, admin.ErrUnknownNode)
		return
	}

	// The sample school always has an account for a pupil.
	pupil := p.accounts[slices.IndexFunc(p.accounts, func(a admin.Account) bool { return a.Role == "student" })]
	balancer := api.Client{HTTP: p.admins.client, Base: p.admins.balancer}
	signedIn, err := signIn(r.Context(), balancer, pupil.Email, pupil.Password)
	if err != nil {
		// A visitor may have changed the password. The sign-in page accepts the new one.
		p.outage.log.Warn("cannot sign in the sample pupil", "error", err)
		http.Redirect(w, r, "/", http.StatusSeeOther)
		return
	}
	p.outage.site.request(w, r).SetCookie(http.Cookie{Name: signInCookie, Value: signedIn.Token, Path: "/"})

	page := url.URL{Path: "/n/" + node + "/check-in"}
	if lang := r.FormValue("lang"); lang != "" {
		page.RawQuery = url.Values{"lang": {lang}}.Encode()
	}
	http.Redirect(w, r, page.String(), http.StatusSeeOther)
}
