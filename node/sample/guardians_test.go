package sample

import "testing"

func TestDemoGatewayNeedsNoTrial(t *testing.T) {
	s := School{GatewayURL: "http://127.0.0.1:8080/demo/gateway"}
	if s.Messages().Gateway.NeedsTrial() {
		t.Error("the demo asks its administrator to confirm a trial")
	}
}
