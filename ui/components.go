package ui

import (
	"maps"
	"slices"
	"time"
)

// Components is a page that shows every UI component in every state, with sample data.
type Components struct {
	Icons   []string
	Members []Member // one person for each attendance code, such as present or sick
	Cards   []Card   // summaries of a class's attendance
	Fresh   Live     // the status of a live page whose data is up to date
	Stale   Live     // the status of a live page whose data may be old
}

// NewComponents returns the page with its sample data.
func NewComponents() Components {
	at := time.Date(2026, time.November, 23, 6, 55, 0, 0, time.UTC)
	codes := []Code{Present, Late, Sick, Excused, OnDuty, Absent, Unknown, NotYet, NoSchool}
	c := Components{
		Icons: slices.Sorted(maps.Keys(icons)),
		Cards: []Card{
			{ID: 1, Name: "X-1", Count: Count{Left: 2, Requests: 1}, Cells: slices.Repeat(codes, 4), IsSample: true},
			{ID: 2, Name: "X-2", Cells: slices.Repeat([]Code{Present}, 32), IsSample: true},
			{ID: 3, Name: "X-3", IsSample: true},
		},
		Fresh: Live{Now: at, AsOf: at},
		Stale: Live{Now: at, AsOf: at, Stale: true},
	}
	for i, card := range c.Cards {
		for _, code := range card.Cells {
			c.Cards[i].Add(code)
		}
	}
	for _, code := range codes {
		c.Members = append(c.Members, Member{Name: "Ayu Lestari", Code: code})
	}
	// The first three members are present, late and sick. Give them times and remarks.
	c.Members[0].In = at
	c.Members[1].In, c.Members[1].Late = at.Add(16*time.Minute), 11
	c.Members[1].Flags = []string{"left_early", "no_check_out", "came_although_excused", "offline", "corrected", "claim_pending"}
	c.Members[2].Flags = []string{"on_leave", "sent_home"}
	c.Members[0].Flags, c.Members[0].NotInClass = []string{"not_in_class"}, at.Add(25*time.Minute)
	return c
}
