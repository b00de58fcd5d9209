package ui_test

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// setupPages returns the pages of the setup in every state.
func setupPages() map[string]any {
	wrong := ui.Form{Wrong: []string{"school", "zone", "name", "email", "password", "again"}}
	all := map[string]any{
		"setup":         ui.Setup{Ways: []string{"new", "join", "restore"}, Lost: true},
		"setup locked":  ui.SetupLocked{Wrong: true},
		"outage":        ui.DemoOutage{Form: "/<Ani>", Dead: []string{"n1"}},
		"outage shell":  ui.DemoOutage{Commands: []string{"docker compose start n1"}},
		"outage of n1":  ui.DemoOutage{Node: "n1", Path: "/check-in", Others: []string{"n2"}},
		"outage frozen": ui.DemoOutage{Frozen: []string{"n1"}},
		"audience full": ui.AudienceNotice{Reason: "full", MaxPhones: 150, HasJoined: true},
		"starting":      ui.Starting{},
		"setup wrong":   ui.SetupNew{Inputs: ui.Inputs{Form: wrong, Values: map[string][]string{"name": {"<Ani>"}}}},
		"setup done":    ui.SetupDone{URL: "https://<Ani>", Late: true, Warning: true},
		"restored copy": ui.Restored{IsCopy: true, Until: time.Unix(1, 0)},
	}
	for _, kind := range []string{"port", "space", "other"} {
		all["setup "+kind] = ui.SetupNew{Obstacle: &ui.SetupObstacle{Kind: kind, Detail: "<Ani>"}}
	}
	return all
}
