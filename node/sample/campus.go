package sample

import (
	"crypto/sha256"
	"math"
	"math/rand/v2"

	"github.com/hadir-school/hadir/attendance"
)

// This file gives the demo's sample school a location, so that the demo can show where check-ins were made. The campus
// is a circle of 150 m in Jakarta. Most people tap a card at the gate. The others use a phone, and get a made-up
// position.

// GateToken is the device token of the card reader at the gate. It is public, like the passwords.
const GateToken = "hd1.hadir-demo-gate"

// gate is the card reader, as the sender of commands. It is the school's first device, so its id is 1.
var gate = attendance.Principal{Kind: attendance.DevicePrincipal, ID: 1}

// campus is the area of the school. Coordinates are in units of 1e-7 degrees.
var campus = attendance.Place{
	Name: "Sekolah", Points: []attendance.Point{{LatE7: -62_000_000, LonE7: 1_068_000_000}}, RadiusM: 150,
}

// addCampus adds the commands that store the area, and the gate's token, which may only send check-ins.
func (b *builder) addCampus() {
	hash := sha256.Sum256([]byte(GateToken))
	b.addInitial("area", attendance.PutFact{Content: campus})
	b.addInitial("gate", attendance.PutToken{Name: "Gerbang utama", Hash: hash[:], Scope: attendance.CheckInScope})
}

// UsesPhone reports whether a person checks in by phone instead of at the gate. One person in five does.
func UsesPhone(user uint64) bool { return user%5 == 0 }

// PhoneLocation returns the location that a person's phone reports. The same arguments return the same location.
//
// Of 100 phones, 62 are near the entrance, 28 are elsewhere on the campus, 3 are in the streets around it, 2 are
// kilometres away, and 5 decline to share their location.
func PhoneLocation(user uint64, day attendance.Day, kind attendance.Kind) attendance.Location {
	random := rand.New(rand.NewPCG(user<<8|uint64(kind), uint64(day)))
	bearing := 2 * math.Pi * random.Float64()
	between := func(low, high float64) float64 { return low + (high-low)*random.Float64() }

	var at offset
	switch share := random.IntN(100); {
	case share < 62:
		at = entrance.move(bearing, min(22*math.Sqrt(2*random.ExpFloat64()), 55)) // a bell curve around it
	case share < 90:
		at = at.move(bearing, 125*math.Sqrt(random.Float64())) // evenly over the area
	case share < 93:
		at = at.move(bearing, between(190, 450))
	case share < 95:
		at = at.move(bearing, between(1_000, 6_000))
	default:
		return attendance.Location{Error: attendance.LocationDenied}
	}
	// The reported accuracy is 5 to 21 m.
	return at.location(5 + random.Uint32N(9) + random.Uint32N(9))
}

// offset is a position in metres from the centre of the campus.
type offset struct{ east, north float64 }

var entrance = offset{east: -42, north: -56}

// move returns the position at a distance in metres. The bearing is in radians, clockwise from north.
func (o offset) move(bearing, distance float64) offset {
	return offset{o.east + distance*math.Sin(bearing), o.north + distance*math.Cos(bearing)}
}

// location converts the offset to coordinates, with an accuracy in metres.
func (o offset) location(accuracyM uint32) attendance.Location {
	const unitsPerMetre = 1e7 / 111_195 // A degree of latitude is 111 195 m.
	centre := campus.Points[0]
	// A degree of longitude gets shorter with the distance from the equator.
	narrowing := math.Cos(float64(centre.LatE7) / 1e7 * math.Pi / 180)
	return attendance.Location{
		Known:      true,
		LatE7:      centre.LatE7 + int32(o.north*unitsPerMetre),
		LonE7:      centre.LonE7 + int32(o.east*unitsPerMetre/narrowing),
		AccuracyCM: 100 * accuracyM,
	}
}
