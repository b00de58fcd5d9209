package pages

// DemoGateway is the page of a demo's simulated messaging gateway. It shows the messages that a real gateway would
// deliver to the guardians' phones.
type DemoGateway struct {
	Mode     string // selects the text gatewaymode.MODE
	Modes    []string
	Messages []DemoMessage
}

// DemoMessages is the part of DemoGateway that refreshes itself.
type DemoMessages DemoGateway

// DemoMessage is a message that the gateway has accepted.
type DemoMessage struct {
	Number      int
	Phone, Text string
}
