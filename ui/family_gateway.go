package ui

// Gateway is the page that configures the gateway for messages to guardians.
type Gateway struct {
	Inputs
	Origin     string // of the stored gateway; "" for none
	Enabled    bool
	HasToken   bool
	NeedsTrial bool   // to learn how the gateway reports a success
	Sealed     bool   // the settings belong to another cluster key
	DemoURL    string // of the page with the messages, if the gateway is that of a demo

	HasGate        bool
	IsCloudAPI     bool
	SendsPlainText bool // to the Cloud API, which usually drops it

	Presets       []string // keys
	Preset        string   // the key that has filled the form, or ""
	Placeholders  []string // of the texts
	SendsTemplate bool     // so the texts are unused

	// The arrivals of one morning: for the numbers that have chosen them, and if all did.
	Chosen, All Messages

	// After a trial that has failed:
	Phone  string
	Fault  string // selects the text gatewayfault.FAULT
	Detail string

	Shape  string // of the answer to a trial whose arrival the page asks about
	IsLost bool   // that trial has not arrived
}

// Messages is a number of messages, with the approximate time that sending them takes.
type Messages struct{ Count, Minutes int }
