package gateway

import (
	"regexp"
	"slices"
)

// Preset is the ready-made endpoint of a known gateway, without the token. A gateway is a service that sends WhatsApp
// messages for a school, such as Fonnte, Wablas or WAHA. A preset also knows the gateway's sign of success, because
// status 200 alone does not prove that a message was accepted.
type Preset struct {
	Key string
	Endpoint

	// request matches the URL or the body of an endpoint that a school has made from the preset.
	request *regexp.Regexp
	// sign matches a field, as path=value, that every successful response of this gateway contains.
	sign *regexp.Regexp
}

// presets lists the key, the endpoint, the request pattern and the sign of each known gateway.
var presets = []Preset{
	// The country code 0 keeps a foreign number as it is.
	{"fonnte", Endpoint{
		URL: "https://api.fonnte.com/send", Headers: "Authorization: {token}",
		Body: "target={phone}&message={text}&countryCode=0",
	}, words(`^https://api\.fonnte\.com/|^target=\{phone}&message=\{text}&countryCode=`), words(`^status=true$`)},

	// An account has its own server, such as solo.wablas.com. Its token is TOKEN.SECRET_KEY.
	{"wablas", Endpoint{
		URL: "https://wablas.com/api/send-message", Headers: "Authorization: {token}",
		Body: "phone={phone}&message={text}",
	}, words(`^https://([\w-]+\.)?wablas\.com/|/api/send-message\nphone=\{phone}&message=\{text}$`),
		words(`^status=true$`)},

	// The response of WAHA depends on its WhatsApp engine. One release responded with 201 and no body.
	{"waha", Endpoint{
		URL: "http://localhost:3000/api/sendText", Headers: "X-Api-Key: {token}",
		Body: `{"session": "default", "chatId": "{phone}@c.us", "text": "{text}"}`, Private: true,
	}, words(`/api/sendText$|^\{"session": "[^"]*", "chatId": "\{phone}@c\.us", "text": "\{text}"}$`),
		words(`^((_data\.)?(id|key)\.)?id=|^status=pending$|^empty=201$`)},

	// Check refuses the URL until the school has replaced the placeholder.
	{"whatsapp", Endpoint{
		URL: "https://graph.facebook.com/v24.0/{PHONE_NUMBER_ID}/messages", Headers: "Authorization: Bearer {token}",
		Body: `{"messaging_product": "whatsapp", "to": "{phone}", "type": "template", "template": {` +
			`"name": "hadir_{kind}", "language": {"code": "{language}"}, ` +
			`"components": [{"type": "body", "parameters": {parameters}}]}}`,
	}, cloudTemplate, words(`^messages\.id=`)},
}

// Presets returns the gateways that Indonesian schools use most, and WhatsApp's own Cloud API.
func Presets() []Preset { return slices.Clone(presets) }

// PresetOf returns the endpoint of the preset with a key.
func PresetOf(key string) (e Endpoint, ok bool) {
	for _, p := range presets {
		if p.Key == key {
			return p.Endpoint, true
		}
	}
	return Endpoint{}, false
}

// presetSign returns the success pattern of the preset that the endpoint was made from, or nil.
func (e Endpoint) presetSign() *regexp.Regexp {
	for _, p := range presets {
		if p.request.MatchString(e.URL + "\n" + e.Body) {
			return p.sign
		}
	}
	return nil
}
