package ui

import "time"

// Letter describes the photo of a letter, such as a doctor's, that supports an entry of leave (a note).
type Letter struct {
	// Path is the path of the photo's page. Path + ".jpg" is the image. It is "" unless MayOpen or MayAdd is set.
	Path     string
	IsStored bool // the note has a photo
	// DeletedOn is when the photo was deleted. It is zero unless the note had a photo.
	DeletedOn       time.Time
	MayOpen, MayAdd bool
}

// NotePhoto is the page that shows the photo of a note's letter, or takes one.
type NotePhoto struct {
	Inputs
	// Name names the person whom the note is about.
	Name string
	Back string
	Note Note

	Letter Letter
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
