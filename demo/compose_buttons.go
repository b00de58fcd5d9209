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

// buttonTimeout bounds an action on a container. It exceeds the time that Compose gives a node to shut down.
const buttonTimeout = 20 * time.Second

// ButtonsConfig is what RunButtons needs.
type ButtonsConfig struct {
	Socket  string // of the container engine
	Project string // of Compose
	Token   string // that each request must carry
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

// buttonRoutes handles the requests of Parent.Act. Unlike a control, it responds after the action.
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
