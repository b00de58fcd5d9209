package demo

import (
	"net/http"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/node/sample"
)

const (
	gatewayPath = "/demo/gateway"
	maxMessages = 500      // number of messages that the gateway keeps
	maxRequest  = 64 << 10 // bytes
)

// gatewayModes are the ways in which the gateway can respond, and gatewayStatus has the status of each.
var (
	gatewayModes  = []string{"working", "down", "limited"}
	gatewayStatus = map[string]int{
		"working": http.StatusOK, "down": http.StatusServiceUnavailable, "limited": http.StatusTooManyRequests,
	}
)

// gateway is a fake of the WhatsApp service through which a school sends messages to parents. It sends nothing, and
// shows the messages on a page. There the presenter can also switch its mode, to show how hadir handles an outage or a
// rate limit.
type gateway struct {
	mu       sync.Mutex
	mode     string              // one of gatewayModes
	taken    int                 // number of accepted messages, including those that are no longer kept
	messages []pages.DemoMessage // the newest first
}

// newGateway returns the handler of gatewayPath and the paths below it.
func newGateway(site *site) http.Handler {
	g := &gateway{mode: gatewayModes[0]}
	routes := http.NewServeMux()
	routes.HandleFunc("POST "+gatewayPath, g.take)
	routes.HandleFunc("POST "+gatewayPath+"/mode", g.setMode)
	routes.HandleFunc("GET "+gatewayPath, func(w http.ResponseWriter, r *http.Request) {
		site.show(w, r, http.StatusOK, g.page())
	})
	routes.HandleFunc("GET "+gatewayPath+"/messages", func(w http.ResponseWriter, r *http.Request) {
		site.show(w, r, http.StatusOK, pages.DemoMessages(g.page()))
	})
	return http.NewCrossOriginProtection().Handler(http.MaxBytesHandler(routes, maxRequest))
}

// take accepts a message from a node, unless the request is invalid or the mode simulates a failure.
func (g *gateway) take(w http.ResponseWriter, r *http.Request) {
	phone, text := attendance.PhoneNumber(r.FormValue("target")), r.FormValue("message")
	g.mu.Lock()
	defer g.mu.Unlock()
	switch status := gatewayStatus[g.mode]; {
	case r.Header.Get("Authorization") != sample.GatewayToken:
		w.WriteHeader(http.StatusUnauthorized)
	case phone == "" || text == "":
		w.WriteHeader(http.StatusBadRequest)
	case status != http.StatusOK:
		w.WriteHeader(status)
	default:
		g.taken++
		m := pages.DemoMessage{Number: g.taken, Phone: phone.Display(), Text: text}
		g.messages = slices.Insert(g.messages[:min(len(g.messages), maxMessages-1)], 0, m)
		writeJSON(w, map[string]bool{"status": true})
	}
}

func (g *gateway) setMode(w http.ResponseWriter, r *http.Request) {
	mode := r.FormValue("mode")
	if !slices.Contains(gatewayModes, mode) {
		writeProblem(w, http.StatusBadRequest, "invalid_body", "The mode is not known.")
		return
	}
	g.mu.Lock()
	g.mode = mode
	g.mu.Unlock()
	http.Redirect(w, r, gatewayPath, http.StatusSeeOther)
}

func (g *gateway) page() pages.DemoGateway {
	g.mu.Lock()
	defer g.mu.Unlock()
	return pages.DemoGateway{Mode: g.mode, Modes: gatewayModes, Messages: slices.Clone(g.messages)}
}
