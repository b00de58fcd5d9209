package sheet

// byteSet is a set of bytes. For the short texts of cells, it is several times faster than strings.ContainsAny.
type byteSet [256]bool

func newByteSet(members string) *byteSet {
	var set byteSet
	for _, b := range []byte(members) {
		set[b] = true
	}
	return &set
}

// occursIn reports whether a text contains a member of the set.
func (set *byteSet) occursIn(text string) bool {
	for i := range len(text) {
		if set[text[i]] {
			return true
		}
	}
	return false
}
