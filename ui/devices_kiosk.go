package ui

// Kiosk is the page at the gate. It is the same for all kiosks; its script reads the rest.
type Kiosk struct{}

// Gate is the screen that shows gate codes. Its script computes them.
type Gate struct{}
