package pages

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/servers"
	"github.com/hadir-school/hadir/ui"
)

// setupPages returns the pages of the setup in every state.
func setupPages() map[string]any {
	wrong := ui.Form{Wrong: []string{"school", "zone", "name", "email", "password", "again"}}
	all := map[string]any{
		"setup":         Setup{Ways: []string{"new", "join", "restore"}, Lost: true},
		"setup locked":  SetupLocked{Wrong: true},
		"outage":        DemoOutage{Form: "/<Ani>", Dead: []string{"n1"}},
		"outage shell":  DemoOutage{Commands: []string{"docker compose start n1"}},
		"outage of n1":  DemoOutage{Node: "n1", Path: "/check-in", Others: []string{"n2"}},
		"outage frozen": DemoOutage{Frozen: []string{"n1"}},
		"audience full": AudienceNotice{Reason: "full", MaxPhones: 150, HasJoined: true},
		"starting":      Starting{},
		"setup wrong":   SetupNew{Inputs: ui.Inputs{Form: wrong, Values: map[string][]string{"name": {"<Ani>"}}}},
		"setup done":    SetupDone{URL: "https://<Ani>", Late: true, Warning: true},
		"restored copy": servers.Restored{IsCopy: true, Until: time.Unix(1, 0)},
	}
	for _, kind := range []string{"port", "space", "other"} {
		all["setup "+kind] = SetupNew{Obstacle: &SetupObstacle{Kind: kind, Detail: "<Ani>"}}
	}
	return all
}
