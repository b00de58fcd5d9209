package ui

// Records has attendance records of many people, newest day first.
type Records struct {
	Inputs
	List
	Downloads // of the whole list

	Filter RecordFilter
	Person string // name of the only person; "" for all people
	Days   []Day
	Sparse bool // the page is not full, because the search stopped at its limit
}

// RecordFilter is the filter of the records, as entered.
type RecordFilter struct {
	Date, From, To, Name, Kind, Node string
	User                             uint64 // 0 for all people
}

// Online is the list of people who are connected.
type Online struct {
	Inputs
	People      int // also those beyond Rows
	Connections int
	Rows        []OnlinePerson
	More        bool // there are more people than these
}

// OnlinePerson is a person with at least one open stream.
type OnlinePerson struct {
	ID    uint64
	Name  string
	Nodes []string
	Times int // number of connections
}
