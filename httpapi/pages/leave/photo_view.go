package leave

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// NotePhoto is the page that shows the photo of a note's letter, or takes one.
type NotePhoto struct {
	ui.Inputs
	// Name names the person whom the note is about.
	Name string
	Back string
	Note schoolday.Note

	Letter schoolday.Letter
	// DeleteOn is the day on which a stored photo will be deleted.
	DeleteOn  time.Time
	MayRemove bool
	Obstacle  string // code of the problem that would refuse a photo; "" for none
}

// Refusal returns the code of the problem to show: that of the last attempt, or else the Obstacle.
func (p NotePhoto) Refusal() string {
	if p.Form.Problem != "" {
		return p.Form.Problem
	}
	return p.Obstacle
}

// FamilyPhoto is the NotePhoto page as a guardian sees it.
type FamilyPhoto struct{ NotePhoto }
