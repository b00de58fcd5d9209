package checkin

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/input"
)

// This file parses the JSON body of a check-in. It comes from a phone, a card reader, or a kiosk, which is a browser
// with a reader. The body names a user or a card, the direction (in or out), and optionally a time and a location.

// anyAccuracy is a generous bound for the accuracy in a request, in centimetres. readLocation clamps the value
// afterwards.
const anyAccuracy = 1e15

// ReadCheckIn reads a check-in. UserID is 0 if the body names no user.
func ReadCheckIn(in *input.Body) (attendance.CheckIn, error) {
	req, err := readCheckIn(in, false)
	if err != nil {
		return attendance.CheckIn{}, err
	}
	return req.Body, nil
}

// ReadKioskCard reads a kiosk's request, without its Key, Received and Proofs. A kiosk may omit the field type, and
// Body.Kind is then 0.
func ReadKioskCard(in *input.Body) (Request, error) { return readCheckIn(in, true) }

// readCheckIn reads the fields of a check-in. It collects all invalid fields in the returned error.
func readCheckIn(in *input.Body, isKiosk bool) (req Request, err error) {
	b := &req.Body
	if !isKiosk || in.Has("type") {
		b.Kind = readKind(in)
	}
	// Read who checks in: a user or a card, but not both.
	b.UserID = in.ID("user_id")
	text, format, card, notCard := readCard(in)
	if notCard == nil {
		b.Badge = card
	}
	if isKiosk && text != "" { // A kiosk's text need not be a card: it may be a barcode.
		req.Scan, req.Format = text, format
	} else {
		in.Check(notCard)
	}
	if b.UserID != 0 && text != "" {
		in.Wrong("card", invalid.Conflict, "user_id")
	}
	// Read when and where. An offline check-in is delivered late, so it needs the client's time.
	b.ClientTime = in.Time("client_time")
	b.Offline = in.Flag("offline")
	if b.Offline {
		in.Require("client_time", b.ClientTime != 0)
	}
	b.Location = readLocation(in)
	if isKiosk {
		// A kiosk resends the scans that a restore from a backup has lost.
		req.IsResent, req.Holder = in.Flag("resent"), in.ID("holder_id")
	}
	return req, in.Done()
}

func readKind(in *input.Body) attendance.Kind {
	kind, ok := attendance.ParseKind(in.RequiredText("type", 16))
	if !ok && !in.IsWrong("type") {
		in.Wrong("type", invalid.Choice, "in, out")
	}
	return kind
}

// readCard returns the fields card and card_format, and the card that they denote. err is set if the text is not a
// valid card. All results are zero if both fields are absent.
func readCard(in *input.Body) (text string, format attendance.CardFormat, card attendance.Identifier, err error) {
	text, hasCard := in.Text("card", attendance.MaxIdentifier)
	name, hasFormat := in.Text("card_format", attendance.MaxName)
	if !hasCard && !hasFormat {
		return "", "", attendance.Identifier{}, nil
	}

	format = attendance.CardFormat(name)
	switch {
	case hasFormat && !format.IsKnown():
		in.Wrong("card_format", invalid.Unknown)
	case !hasCard:
		in.Wrong("card_format", invalid.Requires, "card")
	case attendance.IsPrintedCode(attendance.BareCard(text)): // a code that hadir has printed, in any card_format
		card = attendance.Identifier{Kind: attendance.PrintedCard, Value: attendance.BareCard(text)}
	case hasFormat:
		card, err = format.Parse(text)
	default:
		card, err = attendance.ParseIdentifier(attendance.Card, text)
	}
	return text, format, card, err
}

// ReadPoint reads the fields latitude and longitude, and reports for each whether it is present and valid.
func ReadPoint(in *input.Body) (p attendance.Point, hasLat, hasLon bool) {
	lat, hasLat := in.Scaled("latitude", DegreePlaces, -attendance.MaxLatE7, attendance.MaxLatE7)
	lon, hasLon := in.Scaled("longitude", DegreePlaces, -attendance.MaxLonE7, attendance.MaxLonE7)
	return attendance.Point{LatE7: int32(lat), LonE7: int32(lon)}, hasLat, hasLon
}

// readLocation reads either the phone's coordinates with their accuracy, or the reason why it has none.
func readLocation(in *input.Body) attendance.Location {
	point, hasLat, hasLon := ReadPoint(in)
	accuracy, hasAccuracy := in.Scaled("accuracy_m", AccuracyPlaces, 0, anyAccuracy)
	text, hasError := in.Text("location_error", 32)
	why, known := attendance.ParseLocationError(text)
	// An invalid coordinate already has an error, and must not also be reported as missing.
	degreesWrong := in.IsWrong("latitude") || in.IsWrong("longitude")
	switch {
	case hasError && (!known || why == attendance.NoLocationError):
		in.Wrong("location_error", invalid.Choice, "denied, unavailable, timeout")
	case hasLat != hasLon && !degreesWrong:
		in.Wrong("latitude", invalid.Requires, "longitude")
	case hasError && hasLat:
		in.Wrong("location_error", invalid.Conflict, "latitude")
	case hasAccuracy && !hasLat && !degreesWrong:
		in.Wrong("accuracy_m", invalid.Requires, "latitude")
	}
	if !hasLat || !hasLon {
		return attendance.Location{Error: why}
	}
	return attendance.Location{
		Known: true, LatE7: point.LatE7, LonE7: point.LonE7,
		// A phone with an error of more than 100 km may check in as well.
		AccuracyCM: uint32(min(accuracy, attendance.MaxAccuracyCM)),
	}
}

// The numbers of decimal places to which degrees and the accuracy in metres are stored.
const (
	DegreePlaces   = 7
	AccuracyPlaces = 2
)
