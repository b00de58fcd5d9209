package ui

// ByClass is the rest of a list that is too long for a row for each entry. It shows only the names, on one line for
// each class, so the page grows by one element per class. The zero value shows nothing.
type ByClass struct {
	Lines      []ClassLine
	IsExpanded bool // the rows of the list are those of a line that the user has opened
}

// ClassLine contains the entries of one class, or a part of them.
type ClassLine struct {
	Class       string // "" for entries without a class
	First, Last int    // positions within the class, from 1; zero if the line contains the whole class
	Names       []string
	Href        string // shows the rows of these entries; "" for no link
}

// Len returns the number of entries.
func (b ByClass) Len() (n int) {
	for _, line := range b.Lines {
		n += len(line.Names)
	}
	return n
}

// With returns the length of the whole list: the given number of rows, plus the entries of b.
func (b ByClass) With(rows int) int { return rows + b.Len() }
