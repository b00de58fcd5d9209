package setup

import (
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"net/http"
	"strings"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/problem"
)

const firstPath = "/setup"

// mode is one way to set up this machine: as a new school, by joining a school, or by restoring a backup.
type mode struct {
	name    string // last element of its path, and of the keys of its translated texts
	maxBody int64  // bytes
	// serve handles GET, HEAD and POST.
	serve func(*Server, *web.Request) error
}

// modes lists the setup modes in the order in which the first page shows them.
var modes = []mode{
	{"new", maxForm, (*Server).newSchool},
	{"join", maxForm, (*Server).joinSchool},
	{"restore", maxBackup, (*Server).restoreSchool},
}

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) { s.serve(w, r, s.route) }

// route serves a machine that awaits its setup. Probes, API clients and static files need no setup link. Any other path
// leads to the setup pages.
func (s *Server) route(r *web.Request) error {
	select {
	case <-s.ended: // the request is for the node, which a new connection reaches
		r.Header().Set("Connection", "close")
		r.Header().Set("Location", "/"+strings.TrimLeft(r.HTTP.URL.EscapedPath(), "/"))
		return r.SendText(http.StatusTemporaryRedirect, "")
	default:
	}
	switch path := r.HTTP.URL.Path; {
	case strings.HasSuffix(path, "/healthz"):
		return r.SendText(http.StatusOK, "ok\n")
	case strings.HasSuffix(path, "/readyz"):
		return r.SendText(http.StatusServiceUnavailable, "[-]node waits for its setup: run hadir setup-link\n")
	case strings.HasPrefix(path, web.Prefix+"/"), path == "/metrics", auth.IsPairedPath(path):
		// These paths are for the API and for paired devices. A kiosk (a check-in terminal) treats this as an outage,
		// and keeps taking cards until the backup is restored.
		p := problem.New(problem.CodeNotReady, "This node waits for its setup. Run hadir setup-link on its machine.")
		r.Fail(p, p)
		r.SendProblem(p)
		return nil
	case strings.HasPrefix(path, "/assets/"):
		return s.pages.SendAsset(r, strings.TrimPrefix(path, "/assets/"))
	case pages.IsGuide(path):
		return s.pages.SendGuide(r)
	case path == "/manifest.webmanifest":
		return s.pages.SendManifest(r)
	case path == firstPath, strings.HasPrefix(path, firstPath+"/"):
		return s.guard(r)
	}
	return r.Redirect(firstPath)
}

// guard serves the setup pages only to a browser that has opened the setup link. It moves the link's secret into a
// cookie, and checks that cookie on later requests.
func (s *Server) guard(r *web.Request) error {
	if query := r.HTTP.URL.Query(); query.Has("key") && isRead(r) {
		// A link that was typed may be in lower case.
		if !isSame(strings.ToUpper(query.Get("key")), s.pass.Secret) {
			return s.pages.Send(r, http.StatusForbidden, pages.SetupLocked{Wrong: true})
		}
		r.SetCookie(http.Cookie{Name: cookieName(s.pass.Secret), Value: s.pass.Secret, Path: firstPath})
		return r.Redirect(firstPath)
	}
	cookie, err := r.HTTP.Cookie(cookieName(s.pass.Secret))
	if err != nil || !isSame(cookie.Value, s.pass.Secret) {
		return s.pages.Send(r, http.StatusForbidden, pages.SetupLocked{})
	}
	if new(http.CrossOriginProtection).Check(r.HTTP) != nil {
		return problem.New(problem.CodeCrossOrigin, "")
	}
	if !isRead(r) && r.HTTP.Method != http.MethodPost {
		r.Header().Set("Allow", "GET, HEAD, POST")
		return problem.New(problem.CodeMethod, "")
	}
	return s.admitted(r)
}

// admitted serves a mode's page, or the first page, to a browser that guard has admitted.
func (s *Server) admitted(r *web.Request) error {
	first := pages.Setup{Lost: s.lost}
	for _, m := range modes {
		if m.name == "join" && s.Proxies.Hosting.IsOn() { // On a shared host, only its operator adds servers.
			continue
		}
		if r.HTTP.URL.Path == firstPath+"/"+m.name {
			r.Match(nil, m.maxBody) // sets the limit of the body's size
			return m.serve(s, r)
		}
		first.Ways = append(first.Ways, m.name)
	}
	if r.HTTP.URL.Path != firstPath || !isRead(r) {
		return r.Redirect(firstPath)
	}
	return s.pages.Send(r, http.StatusOK, first)
}

// cookieName derives a cookie's name from its secret. Browsers share cookies among all ports of a host, so two nodes on
// one machine need different names.
func cookieName(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return "hadir_setup_" + hex.EncodeToString(sum[:4])
}

func isSame(given, secret string) bool {
	return subtle.ConstantTimeCompare([]byte(given), []byte(secret)) == 1
}
