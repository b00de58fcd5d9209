package devices

import "github.com/hadir-school/hadir/ui"

// MachineFile is the preview or the result of importing the log file of an attendance machine, such as a fingerprint
// reader without a network. The file has one line for each check-in, and arrives on a USB stick.
type MachineFile struct {
	ui.Inputs
	// Href is the URL of this page, and Machine is the URL of the machine's page.
	Href, Machine string
	// Done reports whether the file has been processed. With DryRun, the page is a preview, and nothing is stored.
	Done, DryRun bool
	// Failure is the error of a failed import, in English.
	Failure string
	// Accepted, Known, Waiting and Unreadable count the file's lines: those that count as check-ins, that were stored
	// before, that wait for a decision, and that cannot be read. Older counts the lines that an earlier start date
	// would accept.
	Accepted, Known, Waiting, Older, Unreadable int
	// Unshifted and Ambiguous count lines that are not stored. If the machine's clock was wrong, an import can correct
	// the times. It then stores only the lines that it accepts, and Unshifted counts the others. Ambiguous counts the
	// lines whose PIN matches several people, because their PINs differ only by zeros.
	Unshifted, Ambiguous int
	// First and Last are the times of the first and the last accepted line.
	First, Last string
	// PINs lists the PINs in the file that belong to no person. A PIN is a person's number on the machine.
	PINs   []string
	Faults []FileFault
}

// FileFault is an unreadable line of a file.
type FileFault struct {
	Line   int
	Text   string
	Reason ui.Reason
}
