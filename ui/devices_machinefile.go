package ui

// MachineFile is the preview of a file from a USB stick, or its result.
type MachineFile struct {
	Inputs
	Href, Machine                               string // addresses of this page, and of the machine's
	Done, DryRun                                bool
	Failure                                     string
	Accepted, Known, Waiting, Older, Unreadable int
	Unshifted, Ambiguous                        int    // lines that are not stored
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
