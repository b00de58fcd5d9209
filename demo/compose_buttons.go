package demo

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/hadir-school/hadir/client/chaos/target"
	"github.com/hadir-school/hadir/school/site/admin"
)

// The demo's pages have buttons that kill, freeze or start a node. Under Docker Compose, that needs the socket of the
// container engine. Only the optional buttons service gets that socket, and the demo service sends it requests such as
// POST /node-1/kill.

// buttonTimeout bounds an action on a container. It exceeds the time that Compose gives a node to shut down.
const buttonTimeout = 20 * time.Second

// ButtonsConfig is what RunButtons needs.
type ButtonsConfig struct {
	Socket  string // path of the container engine's socket
	Project string // name of the Compose project
	Token   string // bearer token that each request must carry
	Log     *slog.Logger
}

// RunButtons runs the buttons service of the Compose demo until ctx ends. The service kills, stops, pauses and starts
// the nodes of its project, and touches no other container.
func RunButtons(ctx context.Context, cfg ButtonsConfig) error {
	l, err := net.Listen("tcp", httpPort)
	if err != nil {
		return err
	}
	var servers httpServers
	servers.start(l, buttonRoutes(target.NewContainers(cfg.Socket, cfg.Project, composeNodes), cfg.Token), cfg.Log)
	<-ctx.Done()
	return servers.close()
}

// buttonRoutes handles POST /{node}/{action}, which [Parent.Act] sends. It responds after the action is done.
func buttonRoutes(nodes *target.Containers, token string) http.Handler {
	actions := map[string]func(context.Context, string) error{
		Kill: nodes.Kill, Stop: nodes.Stop, Freeze: nodes.Pause, Thaw: nodes.Resume, Start: nodes.Resume,
	}
	mux := healthRoutes()
	for action, act := range actions {
		mux.HandleFunc("POST /{node}/"+action, func(w http.ResponseWriter, r *http.Request) {
			if !hasToken(r, token) {
				http.Error(w, "forbidden", http.StatusForbidden)
				return
			}
			err := act(r.Context(), r.PathValue("node"))
			if errors.Is(err, target.ErrUnknown) {
				err = admin.ErrUnknownNode
			}
			writeOutcome(w, err)
		})
	}
	return mux
}
