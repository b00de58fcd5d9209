package ui

import "time"

// Audit is the list of events, newest first.
type Audit struct {
	Inputs
	List
	Person, Type, Node string // filter, as entered
	FromHome           bool   // only sign-ins and downloads from home
	Types, Nodes       []string
	People             []Link // people that match Person, if there are several
	Rows               []Event
	Sparse             bool
	At                 uint64 // event that is shown open; 0 for none
	Seq                uint64 // last event on this node
	Chain              string // hash over all events up to Seq
}

// Event is one event.
type Event struct {
	Seq       uint64
	Type      string
	Tone      string // good, same, warn, bad or plain
	At        time.Time
	Node      string
	Person    string // name of the person that it concerns; "" for none
	What      string // the browser or the file of a use from home
	User      uint64 // id of that person
	Principal string // caller, such as user:7
	Via       string // name of the API token that acted for the caller; "" for none
	Asked     string // name of the caller; "" if the caller is not a person
	Raw       string // JSON
}

// Journal has the requests that one node refused or answered again.
type Journal struct {
	Node          string
	Rows          []JournalRow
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
