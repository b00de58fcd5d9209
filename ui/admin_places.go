package ui

// Places is the page with the school's areas.
type Places struct {
	Inputs
	Places []Place
	Days   string // how many days coordinates are kept; "" until an administrator chooses
}

// Place is a circle or a polygon.
type Place struct {
	ID      uint64
	Name    string
	Points  []string // latitude and longitude
	Radius  int      // metres; 0 for a polygon
	Outline string   // corners of a polygon within Box, as SVG has them
	Box
}

// Box is a rectangle in metres, with north at the top.
type Box struct{ Left, Top, Width, Height int }
