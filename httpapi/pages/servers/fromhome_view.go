package servers

import "github.com/hadir-school/hadir/ui"

// FromHome is the page that configures access to the school from the internet.
type FromHome struct {
	ui.Inputs
	// Way is how the school is reached from the internet: "closed", "tunnel" or "direct". It selects the text
	// homeway.WAY.
	Way string
	// AdmitsMembers reports whether pupils and staff may sign in from the internet, and not only guardians.
	AdmitsMembers bool
	// CheckIns is where people may check in: "at_school" or "anywhere".
	CheckIns string

	// Local is the URL on this server to which a tunnel from the internet must forward its requests.
	Local       string
	IsPortTaken bool

	// Origin is the school's public address, or "". It is printed on the slips with new passwords, and in the links
	// with which parents see their child's attendance.
	Origin string
	Last   string // the last address that has passed a check; it may already be printed

	// Fault is why the check of Origin has failed. It selects the text homefault.KEY.
	Fault string
	// Refused is why the address that was just typed has failed its check. It selects the text homefault.KEY.
	Refused string
}

// TicksMembers reports whether the checkbox for AdmitsMembers is ticked. A refused form keeps the user's choice.
func (h FromHome) TicksMembers() bool {
	if h.Values.Has("way") {
		return h.Values.Has("members")
	}
	return h.AdmitsMembers
}
