package ui

import "time"

// Audit is the activity log, newest first.
type Audit struct {
	Inputs
	List
	Who, Kind  string // filter
	Period     uint64 // days up to today; 0 for all
	Type, Node string // filters that only an address sets
	Kinds      []string
	Periods    []uint64
	Days       LogDays[Act]
	StoppedAt  time.Time // how far back the search got; zero if it is complete or has filled the page
	Seq        uint64    // last event on this node
	Chain      string    // hash over all events up to Seq
}

// LogDays contains the rows of a log, grouped by day.
type LogDays[T any] []LogDay[T]

// LogDay contains the log rows of one day.
type LogDay[T any] struct {
	Date                 time.Time
	IsToday, IsYesterday bool
	Rows                 []T
}

// Add appends a row to the day of at, and starts a new day if necessary. at and now are local times.
func (all *LogDays[T]) Add(row T, at, now time.Time) {
	isOn := func(t time.Time) bool { return t.Year() == at.Year() && t.YearDay() == at.YearDay() }
	if n := len(*all); n == 0 || !isOn((*all)[n-1].Date) {
		*all = append(*all, LogDay[T]{Date: at, IsToday: isOn(now), IsYesterday: isOn(now.AddDate(0, 0, -1))})
	}
	day := &(*all)[len(*all)-1]
	day.Rows = append(day.Rows, row)
}

// Act is a row of the activity log.
type Act struct {
	Deed
	At            time.Time
	Actor         Avatar
	Tile          Tile // in place of Actor
	Before, After Code // "" for none
	Warning       string
	FromHome      bool
	IsOpen        bool

	Node        string
	Via         string // name of the API token that acted for the actor; "" for none
	User, Group uint64 // whom it is about; 0 for none
	Day         string // URL of that user's day; "" for none
	Parts       []Deed
	MoreParts   int
	NextPart    uint64 // seq of the first of those
	Raw         string // JSON of the event Seq
}

// Deed describes an event in words.
type Deed struct {
	Seq      uint64
	Sentence []Piece
	Details  []string
}

// Piece is a part of a sentence.
type Piece struct {
	Text   string
	IsName bool
}

// Journal lists the requests that one node refused, or answered with a replayed decision.
type Journal struct {
	Node          string
	Days          LogDays[JournalRow]
	Newest, Older string
	Others        []Link // journals of the other nodes
}

// JournalRow is one request, or a summary of Count requests.
type JournalRow struct {
	First, Last time.Time
	Count       uint64
	Why         string // error code, sign_in_failed or replayed
	Status      uint64
	From        string // network address
	Who         string // caller, such as user:7; "" if not signed in
	Name        string // name of the caller; "" if the caller is not a person
	Tried       string // login of a failed sign-in
	Action      string // method and path
	Key         string
	Request     string
}
