package texts

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/httpapi/openapi"
	"github.com/hadir-school/hadir/httpapi/pages/account"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/ui"
	"github.com/hadir-school/hadir/ui/guide"
	"github.com/hadir-school/hadir/ui/texts"
)

// addTrialLanguage adds the file xx.txt for the time of a test. It has the English texts, with ë for each e outside
// their placeholders, and formats of its own.
func addTrialLanguage(t *testing.T) {
	t.Helper()
	folder := make(fstest.MapFS)
	for _, name := range []string{"id.txt", "en.txt"} {
		content, err := os.ReadFile("../../ui/texts/" + name)
		if err != nil {
			t.Fatal(err)
		}
		folder[name] = &fstest.MapFile{Data: content}
	}

	own := map[string]string{
		"language.name": "Trial", "language.guide": "id",
		"format.long_date": "{3} {2} {1} ({0})", "separator.clock": "h",
	}
	letterOrPlaceholder := regexp.MustCompile(`e|\{\w+\}`)
	var file strings.Builder
	for key, text := range texts.Of("en").Texts() {
		text = letterOrPlaceholder.ReplaceAllStringFunc(text, func(found string) string {
			if found == "e" {
				return "ë"
			}
			return found
		})
		if own[key] != "" {
			text = own[key]
		}
		file.WriteString(key + " = " + strings.ReplaceAll(text, "\n", `\n`) + "\n")
	}
	folder["xx.txt"] = &fstest.MapFile{Data: []byte(file.String())}

	all, err := texts.Read(folder)
	if err != nil {
		t.Fatal(err)
	}
	before := texts.All
	texts.All = all
	t.Cleanup(func() { texts.All = before })
}

func TestThirdLanguageIsOneFile(t *testing.T) {
	addTrialLanguage(t)
	pages, err := ui.New(account.Templates, os.DirFS("../../httpapi/pages"))
	if err != nil {
		t.Fatal(err)
	}
	text := func(content []byte, err error) string {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return string(content)
	}
	want := func(what, got string, parts ...string) {
		t.Helper()
		for _, part := range parts {
			if !strings.Contains(got, part) {
				t.Errorf("%s lacks %q:\n%s", what, part, got)
			}
		}
	}

	lang := ui.PreferredLang("fr, xx-XX;q=0.8, en;q=0.5")
	want("the sign-in", text(pages.Render("SignIn", ui.Frame{Lang: lang}, account.SignIn{})),
		`<html lang="xx">`, "Skip to contënt", `?lang=id" hreflang="id">Bahasa Indonesia</a> <a`, `>English</a>`)
	want("the switch", text(pages.Render("SignIn", ui.Frame{Lang: ui.English}, account.SignIn{})),
		`?lang=xx" hreflang="xx">Trial</a>`)
	want("a report", text(sheet.Encode(sheet.CSV, recap.BlankList("X-1", []string{"Ani"}, lang))), "Namë")

	index, err := guide.Open(lang.Guide(), "")
	if err != nil {
		t.Fatal(err)
	}
	want("the guide", text(pages.Render("Guide", ui.Frame{Lang: lang}, ui.Guide{Page: index})), `<article lang="id">`)

	now := time.Date(2026, 8, 17, 6, 55, 0, 0, time.UTC)
	c := notices.Case{Name: "Ani", Class: "X-1", Now: attendance.MillisOf(now)}
	if c.Zone, err = attendance.SiteZone(time.UTC, now); err != nil {
		t.Fatal(err)
	}
	c.Day, _ = c.Zone.Day(c.Now)
	m := notices.Settings{Language: "xx"}.Message(gateway.Arrival, c)
	want("a message", m.Language+": "+m.Text, "xx: Ani (X-1) chëckëd in at school on 2026 August 17 (Monday) at 06h55.")

	description := text(openapi.JSON())
	if !strings.Contains(description, `["id","en","xx"]`) || strings.Contains(description, `"id","en"]`) {
		t.Error("an enum of languages in openapi.yaml lacks the third")
	}
}
