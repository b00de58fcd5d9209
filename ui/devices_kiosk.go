package ui

// Kiosk is the page at the gate. It is the same for all kiosks; its JavaScript fetches the data of the device.
type Kiosk struct{}
