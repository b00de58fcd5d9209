package ui

import "time"

// Letter describes the photo of a note's letter.
type Letter struct {
	Path            string    // of its page, and with ".jpg" of the image; "" unless MayOpen or MayAdd
	IsStored        bool      // the note has a photo
	DeletedOn       time.Time // zero unless the note had a photo
	MayOpen, MayAdd bool
}

// NotePhoto is the page that shows the photo of a note's letter, or takes one.
type NotePhoto struct {
	Inputs
	Name string // of the note's person
	Back string
	Note Note

	Letter    Letter
	DeleteOn  time.Time // of a stored photo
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

// FamilyPhoto is a guardian's NotePhoto.
type FamilyPhoto struct{ NotePhoto }
