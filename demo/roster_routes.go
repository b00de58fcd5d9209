package demo

import (
	"context"
	"errors"
	"net/http"
)

// This file contains the HTTP routes with which the presenter resizes the demo's cluster. For example, POST
// /demo/servers starts a fourth node, and DELETE /demo/servers/n4 removes it again.

const serversPath = "/demo/servers"

// A running demo grows up to maxServers, and shrinks down to minServers.
const (
	minServers = 3
	maxServers = 5
)

// refusal is the reason why the servers cannot be changed now.
type refusal struct{ code, detail string }

// Error implements error.
func (r *refusal) Error() string { return r.detail }

var (
	errBusy     = &refusal{"busy", "Another server is joining or leaving, or the demo is starting."}
	errTooMany  = &refusal{"too_many", "The demo grows up to five servers."}
	errTooFew   = &refusal{"too_few", "At least three servers must remain."}
	errNoQuorum = &refusal{"no_quorum", "Too few servers are in contact. Start or reconnect the others first."}
	errFixed    = &refusal{"fixed", "The demo in containers cannot add or remove a server."}
)

// resizer adds and removes the nodes of a demo. After a *refusal or admin.ErrUnknownNode, nothing has changed. token is
// the sign-in of an administrator.
type resizer interface {
	// checkAdd and checkRemove return an error if the current list of nodes rules out the change. They do not contact
	// the cluster, so add and remove may still refuse.
	checkAdd() error
	checkRemove(id string) error
	// add starts a new node, which is then joining.
	add(ctx context.Context, token string) error
	// remove makes a node leave. It returns nil for a node that is already leaving.
	remove(ctx context.Context, token, id string) error
}

// fixedSize is the resizer of the demo in containers, whose nodes belong to Compose.
type fixedSize struct{}

func (fixedSize) checkAdd() error                              { return errFixed }
func (fixedSize) checkRemove(string) error                     { return errFixed }
func (fixedSize) add(context.Context, string) error            { return errFixed }
func (fixedSize) remove(context.Context, string, string) error { return errFixed }

// Server is a node that the demo runs.
type Server struct {
	ID    string      `json:"id"`
	State ServerState `json:"state"`
}

// serversOf returns a list that is not nil.
func serversOf(nodes []InfoNode) []Server {
	servers := []Server{}
	for _, n := range nodes {
		servers = append(servers, Server{ID: n.ID, State: n.State})
	}
	return servers
}

// serverList is the response of all routes under serversPath.
type serverList struct {
	Servers   []Server `json:"servers"`
	CanAdd    bool     `json:"can_add"`
	Removable []string `json:"removable"`
}

// serverRoutes lists, adds and removes servers. It does not check permissions.
type serverRoutes struct {
	nodes func() []InfoNode
	sizer resizer
}

func (s serverRoutes) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+serversPath, func(w http.ResponseWriter, _ *http.Request) { s.respond(w, nil) })
	mux.HandleFunc("POST "+serversPath, func(w http.ResponseWriter, r *http.Request) {
		s.respond(w, s.sizer.add(r.Context(), tokenOf(r)))
	})
	mux.HandleFunc("DELETE "+serversPath+"/{node}", func(w http.ResponseWriter, r *http.Request) {
		// The change is completed even if the browser leaves the page.
		s.respond(w, s.sizer.remove(context.WithoutCancel(r.Context()), tokenOf(r), r.PathValue("node")))
	})
	return mux
}

// respond sends the error of a change, or else the current servers.
func (s serverRoutes) respond(w http.ResponseWriter, err error) {
	if r, ok := errors.AsType[*refusal](err); ok {
		writeProblem(w, http.StatusConflict, r.code, r.detail+" Nothing was changed.")
		return
	}
	if err != nil {
		writeActionError(w, err)
		return
	}

	list := serverList{Servers: serversOf(s.nodes()), CanAdd: s.sizer.checkAdd() == nil, Removable: []string{}}
	for _, server := range list.Servers {
		if s.sizer.checkRemove(server.ID) == nil {
			list.Removable = append(list.Removable, server.ID)
		}
	}
	writeJSON(w, list)
}
