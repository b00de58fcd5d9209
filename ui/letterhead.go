package ui

import "time"

// LogoPrefix begins the asset name of the school's logo. The logo is served as an asset, because a kiosk caches assets
// for use without a connection.
const LogoPrefix = "logo."

// LogoURL returns the URL of the logo with a tag, or "" for no tag.
func LogoURL(tag string) string {
	if tag == "" {
		return ""
	}
	return "/assets/" + LogoPrefix + tag
}

// Letterhead is the school's logo with the lines around its name.
type Letterhead struct {
	Logo string // URL; "" for none
	// Above contains the lines above the school's name, such as the province. Address contains the lines of the
	// address.
	Above, Address []string
	// Place is the place, such as the town, at which the school signs its papers.
	Place string
	// Phone is the school's phone number as people read it, and Dial is the same number for dialling.
	Phone, Dial string
}

// IsSet reports whether printed pages begin with more than the name of the school.
func (l Letterhead) IsSet() bool { return l.Logo != "" || len(l.Above)+len(l.Address) > 0 }

// Stationery contains what is printed around a table.
type Stationery struct {
	School     string
	Letterhead Letterhead
	Date       time.Time // the day next to a signature
}
