package ui

// GuardianLinks is the page from which the links of guardians are printed.
type GuardianLinks struct {
	Inputs
	Printout
	Picked Picked // zero unless the people were selected in the list
	Sheets []CutSheet[LinkSlip]

	NoPhone []string   // names of the pupils without a guardian's number
	Locked  []LinkSlip // without Address and Code

	Origin  string // of the links
	IsLocal bool   // the school has no checked address that works from home
}

// LinkSlip is the link of one pupil on a sheet.
type LinkSlip struct {
	Group   uint64
	User    uint64
	Name    string
	Class   string
	Address string
	Code    QR
}
