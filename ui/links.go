package ui

// GuardianLinks is the page from which the links of a group's guardians are printed.
type GuardianLinks struct {
	Inputs
	ID     uint64
	Name   string
	Only   uint64 // the pupil whose slip is shown alone; 0 for all
	Sheets [][]LinkSlip

	Missing int        // pupils without a link
	NoPhone []string   // names of the pupils without a guardian's number
	Locked  []LinkSlip // without Address and Code

	Origin  string // of the links
	IsLocal bool   // Origin is unlikely to work at home
}

// LinkSlip is the link of one pupil on a sheet.
type LinkSlip struct {
	User    uint64
	Name    string
	Address string
	Code    QR
}
