package demo

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/school/site/admin"
)

const nodesPath = "/demo/nodes/"

// nodeActions handles POST /demo/nodes/{names}/{action}, with which a presenter injects a fault. For example,
// /demo/nodes/n1,n2/kill kills two nodes. The request does not pass through a node, so the action cannot interrupt the
// response. The handler therefore acts first, and then responds with the current Report. It does not check permissions.
type nodeActions struct {
	control *control
	report  func() Report
}

// ServeHTTP implements http.Handler.
func (a nodeActions) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	names, action, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, nodesPath), "/")
	if !slices.Contains([]string{Kill, Freeze, Thaw, Start}, action) {
		writeProblem(w, http.StatusNotFound, "not_found", "The actions are kill, freeze, thaw and start.")
		return
	}
	if r.Method != http.MethodPost {
		w.Header().Set("Allow", http.MethodPost)
		writeProblem(w, http.StatusMethodNotAllowed, "method_not_allowed", "Use POST.")
		return
	}

	if err := a.control.doNow(action, strings.Split(names, ",")...); err != nil {
		writeActionError(w, err)
		return
	}
	writeJSON(w, a.report())
}

// writeActionError responds to a request whose action on a node has failed.
func writeActionError(w http.ResponseWriter, err error) {
	switch {
	case errors.Is(err, admin.ErrUnknownNode):
		writeProblem(w, http.StatusNotFound, "not_found", "There is no node with this name.")
	case errors.Is(err, admin.ErrNotNow):
		writeProblem(w, http.StatusConflict, "not_now", "The state of a node does not allow this. Nothing was done.")
	case errors.Is(err, errNoButtons):
		writeProblem(w, http.StatusConflict, "not_now", "Nothing was done: "+err.Error())
	default:
		writeProblem(w, http.StatusInternalServerError, "internal", "The action failed: "+err.Error())
	}
}
