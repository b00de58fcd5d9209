package ui

import (
	"strings"
	"testing"
)

func TestHostedWarningNamesNoCertificateOfTheSchool(t *testing.T) {
	restored := Warning{Key: "restored"}
	if text := restored.Text(English); !strings.Contains(text, "certificate") {
		t.Errorf("at a school's own server: %s", text)
	}
	if text := restored.HostedText(English); text == "" || strings.Contains(text, "certificate") {
		t.Errorf("at a hosted school: %s", text)
	}
	if w := (Warning{Key: "sheet"}); w.HostedText(English) == "" || w.HostedText(English) != w.Text(English) {
		t.Errorf("without a text of its own: %s", w.HostedText(English))
	}
}
