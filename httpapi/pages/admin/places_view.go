package admin

import "github.com/hadir-school/hadir/ui"

// Places is the page on which an administrator draws the school's areas. The location of a check-in from a phone is
// compared with them, to tell whether the person is at school.
type Places struct {
	ui.Inputs
	Places []Place
	Days   string // for how many days the coordinates of check-ins are kept; "" until an administrator chooses
	// IsPublic reports whether the server is on the internet, and so refuses a check-in without proof of its place.
	IsPublic bool
}

// Place is one area of the school: a circle or a polygon.
type Place struct {
	ID   uint64
	Name string
	// Points contains the centre of a circle or the corners of a polygon, each as a latitude and a longitude.
	Points []string
	Radius int // metres; 0 for a polygon
	// Outline contains the corners of a polygon within Box, in the format of SVG.
	Outline string
	Box
}

// Box is a rectangle in metres, with north at the top.
type Box struct{ Left, Top, Width, Height int }
