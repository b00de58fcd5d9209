package attendance

import "testing"

func TestRemoteness(t *testing.T) {
	user, code := Principal{Kind: UserPrincipal, ID: 3}, Proof{GateCode: true}
	for name, c := range map[string]struct {
		Evidence
		want Remoteness
	}{
		"on the Wi-Fi":             {Evidence{By: user}, 0},
		"through the tunnel":       {Evidence{By: user, FromOutside: true}, OverInternet},
		"near the area":            {Evidence{By: user, FromOutside: true, Place: Uncertain}, OverInternet},
		"far from the area":        {Evidence{By: user, FromOutside: true, Place: Outside}, OverInternet},
		"in the area":              {Evidence{By: user, FromOutside: true, Place: Inside}, 0},
		"with the code":            {Evidence{By: user, FromOutside: true, Proof: code}, 0},
		"with the code, misplaced": {Evidence{By: user, FromOutside: true, Proof: code, Place: Outside}, 0},
		"far from a public server": {Evidence{By: user, Place: Outside}, OutsideArea},
		"a reader on a trip":       {Evidence{By: Principal{Kind: DevicePrincipal}, Place: Outside}, 0},
	} {
		if got := c.Remoteness(); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
