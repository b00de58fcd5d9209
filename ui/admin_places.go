package ui

// Places is the page with the school's areas.
type Places struct {
	Inputs
	Places []Place
	Days   string // how many days coordinates are kept; "" until an administrator chooses
}

// Place is a circle or a polygon.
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
