package ui

// ByClass shortens a long list of people. The first people get a row each, and ByClass contains the rest. It shows only
// their names, on one line for each class, such as "7A: Ayu, Budi". The page therefore grows by only one element per
// class. The zero value shows nothing.
type ByClass struct {
	Lines []ClassLine
	// IsExpanded reports whether the user has opened one of the lines, so that the list's rows show that line's people.
	IsExpanded bool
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
