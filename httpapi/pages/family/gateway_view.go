package family

import "github.com/hadir-school/hadir/ui"

// Gateway is the page that configures the gateway for messages to guardians. The gateway is an external service that
// delivers the messages, such as WhatsApp's Cloud API.
type Gateway struct {
	ui.Inputs
	// Origin is the scheme and host of the stored gateway's URL. It is "" if no gateway is stored.
	Origin     string
	Enabled    bool
	HasToken   bool
	NeedsTrial bool // a test message must show how the gateway reports a success
	Sealed     bool // the settings are encrypted with another cluster key
	// DemoURL is the URL of the page that shows the sent messages, if the gateway is a demo's simulated one.
	DemoURL string

	// HasGate reports whether pupils check in at the school's gate.
	HasGate    bool
	IsCloudAPI bool
	// SendsPlainText reports whether the gateway sends plain text to the Cloud API, which usually drops it.
	SendsPlainText bool

	// Presets contains the keys of the ready-made settings that can fill the form.
	Presets []string
	Preset  string // the key that has filled the form, or ""
	// Placeholders lists what the texts of the messages may contain, such as {name}.
	Placeholders []string
	// SendsTemplate reports whether the gateway sends WhatsApp templates, so that the school's own texts are unused.
	SendsTemplate bool

	// Guardians can choose to get a message when their child arrives. Chosen counts these messages for one morning. All
	// counts them as if every guardian had chosen them.
	Chosen, All Messages

	// NeedsPrivate reports whether no message can be sent, because the stored address is not public.
	NeedsPrivate bool

	// Phone, Fault and Detail describe a test message that has failed.
	Phone  string
	Fault  string // selects the text gatewayfault.FAULT
	Detail string

	// Shape is a digest of the gateway's response to a test message. It is set while the page asks whether the message
	// has arrived.
	Shape  string
	IsLost bool // the user has answered that the test message has not arrived
}

// Messages is a number of messages, with the approximate time that sending them takes.
type Messages struct{ Count, Minutes int }
