package gateway

import (
	"encoding/json"
	"strings"
)

// Most schools send messages through a third-party gateway. This file handles the alternative, Meta's own WhatsApp
// Cloud API, which needs approved templates and has its own error codes.

// cloudTemplate matches a request body for WhatsApp's Cloud API that sends a template, a text that WhatsApp has
// approved. The API also responds to plain text with 200, but drops it unless the recipient has written to the school
// in the last 24 hours.
var cloudTemplate = words(`(?s)"messaging_product".*"template"\s*:|"template"\s*:.*"messaging_product"`)

// IsCloudAPI reports whether the endpoint is WhatsApp's Cloud API. That API reports many failures only to a webhook, so
// a success means only that it has accepted the message.
func (e Endpoint) IsCloudAPI() bool { return strings.Contains(e.Body, `"messaging_product"`) }

// SendsPlainText reports whether the endpoint sends plain text to the Cloud API instead of a template. The API may drop
// such a message silently, so neither a response nor a test message proves that messages arrive.
func (e Endpoint) SendsPlainText() bool {
	return strings.Contains(e.Body, "messaging_product") && !strings.Contains(e.Body, "template")
}

// SendsTemplate reports whether the endpoint sends only the parameters of a template that WhatsApp stores. The school's
// own message texts are then unused.
func (e Endpoint) SendsTemplate() bool { return strings.Contains(e.Body, parametersPlaceholder) }

// cloudParameters returns the parameters of a message as the Cloud API takes them: a JSON list.
func (m Message) cloudParameters() string {
	all := make([]map[string]string, len(m.Params))
	for i, p := range m.Params {
		all[i] = map[string]string{"type": "text", "parameter_name": p.Name, "text": m.param(p.Name)}
	}
	list, _ := json.Marshal(all) // Strings always encode.
	return string(list)
}

// cloudErrors maps the Cloud API's error codes to causes. Meta asks clients to rely on these codes, not on the HTTP
// status or the text. A response with any other code is classified by its status alone.
var cloudErrors = []reason{
	{words(`^error\.code=(0|3|10|190|2\d\d|131005)$`), WrongToken},
	{words(`^error\.error_subcode=33$`), WrongURL}, // The id of the phone number is wrong.
	{words(`^error\.code=(4|80007|130429|131056)$`), RateLimited},
	{words(`^error\.code=131042$`), NoQuota},
	{words(`^error\.code=(131037|131045|133010)$`), Disconnected}, // The school's number is not registered.
	{words(`^error\.code=(131016|131057|133004)$`), Unreachable},
	{words(`^error\.code=(368|130497|131031|131048)$`), Restricted},
	{words(`^error\.code=(131021|131026|131030)$`), WrongNumber},
	{words(`^error\.code=(131047|1320\d\d)$`), WrongTemplate},
	{words(`^error\.code=(1|2|131000)$`), Unclear},
}

var cloudError = words(`^error\.code=\d+$`)

// cloudFault returns the cause of a Cloud API error, or "" for any other response.
func (e Endpoint) cloudFault(a answer) Fault {
	if !e.IsCloudAPI() || !a.has(cloudError) {
		return ""
	}
	for _, r := range cloudErrors {
		if a.has(r.words) {
			return r.fault
		}
	}
	if fault := faultOfStatus(a.status); fault != "" {
		return fault
	}
	return Other
}
