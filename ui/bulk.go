package ui

// Progress is the progress of a job. Of is 0 while the total is unknown.
type Progress struct{ Done, Of int }

// Percent returns the share that is done, rounded down.
func (p Progress) Percent() int { return 100 * p.Done / max(p.Of, 1) }

// BulkJob is the progress page of a school-wide change.
type BulkJob struct {
	Kind string // selects the heading
	Progress
}

// PrintParts links to the parts of a long printout or roll call. A single part shows no links.
type PrintParts struct {
	All []PrintPart
	// Number is the number of the part that is shown, counted from 1.
	Number     int
	HasChanged bool // the parts have changed since the user's link was created
}

// PrintPart links to one part of a printout.
type PrintPart struct {
	Number      int
	Href        string
	First, Last string // names of its first and last class or person
}

// IsDivided reports whether the page shows only a part of the printout.
func (p PrintParts) IsDivided() bool { return len(p.All) > 1 }

// Shown returns the part that the page shows. It requires IsDivided.
func (p PrintParts) Shown() PrintPart { return p.All[p.Number-1] }

// Next returns the URL of the next part, or "" for the last part.
func (p PrintParts) Next() string {
	if p.Number >= len(p.All) {
		return ""
	}
	return p.All[p.Number].Href // Number counts from 1, so this is the part after the one shown.
}
