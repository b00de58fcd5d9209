package ui

import (
	"net/url"
	"strings"
)

// ChatURL returns the URL that opens WhatsApp with a text. Without the digits of a number, the user picks the chat.
func ChatURL(digits, text string) string {
	chat := url.URL{Scheme: "https", Host: "wa.me", Path: "/" + digits}
	if text != "" { // Some readers of a URL do not take "+" for a space.
		chat.RawQuery = "text=" + strings.ReplaceAll(url.QueryEscape(text), "+", "%20")
	}
	return chat.String()
}

// shareButton is the link that opens an overview.DayMessage.
type shareButton struct {
	// Path is the path of that message.
	Path   string
	Return string // path of the page with the button
	// Title is the title of the dialog.
	Title string
	// IsMain makes it the highlighted button of the page.
	IsMain bool
}

func newShareButton(path, back, title string, isMain bool) shareButton {
	return shareButton{Path: path, Return: back, Title: title, IsMain: isMain}
}
