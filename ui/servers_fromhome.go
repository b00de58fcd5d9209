package ui

// FromHome is the page that configures access to the school from the internet.
type FromHome struct {
	Inputs
	Way           string // selects the text homeway.WAY
	AdmitsMembers bool
	CheckIns      string // selects the text homecheckins.CHOICE; "" hides the choice

	Local       string // the URL at which a tunnel points
	IsPortTaken bool

	Origin string // the public address that is printed on new password slips and guardian links; "" for none
	Last   string // the last address that has passed a check; it may already be printed

	// These select the text homefault.KEY.
	Fault   string // of Origin
	Refused string // of the address that was typed
}

// TicksMembers reports whether the checkbox for AdmitsMembers is ticked. A refused form keeps the user's choice.
func (h FromHome) TicksMembers() bool {
	if h.Values.Has("way") {
		return h.Values.Has("members")
	}
	return h.AdmitsMembers
}
