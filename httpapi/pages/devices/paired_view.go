package devices

// Pairing is the form for the pairing code of a display or a kiosk.
type Pairing struct {
	Path  string
	Error string // key of the error text; "" for none
}
