package ui

// Gateway is the page that configures the gateway for messages to guardians.
type Gateway struct {
	Inputs
	Origin     string // of the stored gateway; "" for none
	Enabled    bool
	HasToken   bool
	NeedsTrial bool   // a test message must show how the gateway reports a success
	Sealed     bool   // the settings are encrypted with another cluster key
	DemoURL    string // of the page with the messages, if the gateway is that of a demo

	HasGate        bool
	IsCloudAPI     bool
	SendsPlainText bool // to the Cloud API, which usually drops it

	Presets       []string // keys
	Preset        string   // the key that has filled the form, or ""
	Placeholders  []string // of the texts
	SendsTemplate bool     // so the texts are unused

	// The messages about one morning's arrivals: to the guardians who have chosen them, and if all guardians did.
	Chosen, All Messages

	// These describe a test message that has failed.
	Phone  string
	Fault  string // selects the text gatewayfault.FAULT
	Detail string

	Shape  string // digest of the gateway's response, while the page asks whether the test message has arrived
	IsLost bool   // the user has answered that the test message has not arrived
}

// Messages is a number of messages, with the approximate time that sending them takes.
type Messages struct{ Count, Minutes int }
