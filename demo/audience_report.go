package demo

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/httpapi/pages/page"
)

// The audience is the people at a presentation of the demo, who check in with their own phones, each as a sample pupil.
// This file serves what the presenter's page shows about them: the QR code to join, and the counts of their check-ins.

const audiencePath = "/demo/audience"

// These commands start a demo with an audience: on the local machine, and in containers.
const (
	audienceCommand        = `make demo DEMO=--audience`
	composeAudienceCommand = `HADIR_DEMO_AUDIENCE=192.0.2.15:8200 docker compose up`
)

// AudienceReport is the response to GET /demo/audience.
type AudienceReport struct {
	// Link is the URL at which phones join. If the demo has no audience, Link is "", and Command is the shell command
	// that starts a demo with an audience.
	Link    string `json:"link"`
	Command string `json:"command,omitempty"`

	// QRSize is the width of the link's QR code, and QRPath is its SVG path.
	QRSize int    `json:"qr_size"`
	QRPath string `json:"qr_path"`

	Pupils    []uint64 `json:"pupils,omitempty"` // ids of the pupils who are reserved for the phones
	Phones    int      `json:"phones"`           // number of phones that have a pupil
	Accepted  int      `json:"accepted"`
	Duplicate int      `json:"duplicate"`
}

// audienceCounts counts the decisions about the audience's check-ins.
type audienceCounts struct {
	seq                 uint64 // sequence number of the last event that was read
	accepted, duplicate int
}

// audienceReporter handles GET /demo/audience. It does not check permissions.
type audienceReporter struct {
	audience *audience // nil if the demo has no audience
	command  string    // the shell command that starts a demo with an audience
}

// ServeHTTP implements http.Handler.
func (h audienceReporter) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodGet {
		w.Header().Set("Allow", http.MethodGet)
		writeProblem(w, http.StatusMethodNotAllowed, "method_not_allowed", "Use GET.")
		return
	}
	a := h.audience
	if a == nil {
		writeJSON(w, AudienceReport{Command: h.command})
		return
	}

	// Read the events through the load balancer, with the sign-in of the caller.
	caller := a.balancer
	caller.Token = tokenOf(r)
	if err := a.count(r.Context(), caller); err != nil {
		writeProblem(w, http.StatusBadGateway, "no_node", "The check-ins cannot be counted: "+err.Error())
		return
	}
	code, err := page.LinkCode(a.link())
	if err != nil {
		writeProblem(w, http.StatusInternalServerError, "internal", "The QR code cannot be drawn: "+err.Error())
		return
	}

	report := a.report()
	report.QRSize, report.QRPath = code.Size, code.Path
	writeJSON(w, report)
}

// count reads the cluster's new events, and adds the decisions about the audience's pupils to the counts. Counting the
// responses to the phones would be wrong: it would miss queued check-ins that are decided later, and count retries.
func (a *audience) count(ctx context.Context, admin api.Client) error {
	a.mu.Lock()
	after, phones := a.counts.seq, len(a.seats)
	a.mu.Unlock()
	if phones == 0 {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, tryTimeout)
	defer cancel()
	events, err := admin.Events(ctx, after)
	if err != nil {
		return err
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	isSeated := make(map[uint64]bool) // the pupils that a phone uses
	for _, s := range a.seats {
		isSeated[s.pupil.ID] = true
	}
	for _, e := range events {
		if e.Seq <= a.counts.seq { // A concurrent call has counted it.
			continue
		}
		a.counts.seq = e.Seq
		var data struct {
			CopyOf uint64 `json:"copy_of"` // set if the check-in is counted already
		}
		if err := json.Unmarshal(e.Data, &data); err != nil {
			return fmt.Errorf("invalid event %d: %w", e.Seq, err)
		}
		if !isSeated[e.UserID] || data.CopyOf != 0 {
			continue
		}
		switch e.Type {
		case attendance.TapAccepted.String():
			a.counts.accepted++
		case attendance.TapDuplicate.String():
			a.counts.duplicate++
		}
	}
	return nil
}

// report returns the report without its QR code.
func (a *audience) report() AudienceReport {
	a.mu.Lock()
	defer a.mu.Unlock()
	return AudienceReport{
		Link: a.link(), Pupils: a.pupils, Phones: len(a.seats),
		Accepted: a.counts.accepted, Duplicate: a.counts.duplicate,
	}
}
