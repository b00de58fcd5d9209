package setup

import (
	"errors"
	"net/http"
	"net/url"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/node/choices"
)

// Each setup mode (new school, join, restore) ends in the same way: it stores the node's configuration in the data
// directory, and hands the port over to the node. This file does that, and explains failures to the user.

// outcome is the configuration that a setup mode has produced.
type outcome struct {
	choices choices.Choices
	key     string       // cluster key
	first   *FirstSignIn // signs the new administrator in once; nil if no account was created
}

// finish stores the outcome, ends the setup, and redirects the browser to the final page. If it returns an error, it
// has sent no response, and the caller shows its form again with [Server.obstacle].
func (s *Server) finish(r *web.Request, o outcome) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	free, err := datadir.Free(s.Dir)
	if err != nil {
		return err
	}
	if free < s.MinFree {
		return datadir.ErrNoSpace
	}
	err = choices.Create(s.Dir, o.choices, o.key)
	if errors.Is(err, choices.ErrSetUp) {
		// The setup has already ended. Unless this is the same administrator again, show that another browser was
		// faster.
		if !s.first.isSame(o.first) {
			return r.Redirect(latePath)
		}
		// The button was pressed twice, and the browser has dropped the first response.
	} else if err != nil {
		return err
	} else {
		s.first = o.first
		// The next request must reach the node: this server would drop it while it shuts down.
		if err := s.own.Close(); err != nil {
			s.Log.Warn("cannot stop accepting connections for the setup", "error", err)
		}
		r.Header().Set("Connection", "close")
		close(s.ended)
	}
	s.first.offer(r)
	return r.Redirect(donePath)
}

// obstacle logs an error from [Server.propose] or [Server.finish], and returns the message and the HTTP status for the
// page.
func (s *Server) obstacle(err error) (*pages.SetupObstacle, int) {
	s.Log.Error("cannot finish the setup", "error", err)
	// On a machine that hosts many schools, only its operator can fix the problem.
	if h := s.Proxies.Hosting; h.IsOn() {
		return &pages.SetupObstacle{Kind: "operator", Detail: h.Operator}, http.StatusInternalServerError
	}
	if port, ok := errors.AsType[*choices.PortError](err); ok {
		return &pages.SetupObstacle{Kind: "port", Detail: port.Addr}, http.StatusConflict
	}
	if errors.Is(err, datadir.ErrNoSpace) {
		return &pages.SetupObstacle{Kind: "space", Detail: s.MinFree >> 20}, http.StatusInsufficientStorage
	}
	return &pages.SetupObstacle{Kind: "other", Detail: err.Error()}, http.StatusInternalServerError
}

// readForm reads the fields of a form without files.
func readForm(r *web.Request) (url.Values, error) {
	body, err := r.ReadBody("application/x-www-form-urlencoded")
	if err != nil {
		return nil, err
	}
	form, err := url.ParseQuery(string(body))
	if err != nil {
		return nil, web.BodyProblem(err)
	}
	return form, nil
}
