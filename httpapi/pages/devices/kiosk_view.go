package devices

// Kiosk is the page on the tablet at the school's gate, at which people scan their cards to check in. It is the same
// for all tablets; its JavaScript fetches the data of the device.
type Kiosk struct{}
