package devices

// Gate is the screen at the school's gate. It shows a changing QR code, which a phone scans to prove that it is at the
// gate. The page needs no data, because its JavaScript computes the codes.
type Gate struct{}
