package ui

// Gate is the screen that shows gate codes. Its JavaScript computes them.
type Gate struct{}
