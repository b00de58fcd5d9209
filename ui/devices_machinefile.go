package ui

// MachineFile is the preview or the result of importing an attendance machine's log, which a USB stick has carried.
type MachineFile struct {
	Inputs
	Href, Machine                               string // addresses of this page, and of the machine's
	Done, DryRun                                bool
	Failure                                     string
	Accepted, Known, Waiting, Older, Unreadable int
	Unshifted, Ambiguous                        int    // not stored: see the texts usb.unshifted, usb.ambiguous
	First, Last                                 string // times of the accepted lines
	PINs                                        []string
	Faults                                      []FileFault
}

// FileFault is an unreadable line of a file.
type FileFault struct {
	Line   int
	Text   string
	Reason Reason
}
