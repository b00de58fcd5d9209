package browser_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/system/harness"
)

func TestSharedTextFollowsTheRollCallAndCanBeCopied(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	s := startDemo(t, harness.DemoOptions{Nodes: 1})
	defer s.Close()
	c := newLetterClass(t, s, b, 1)
	p := c.teacher

	// The test reads the link, and never opens it.
	const sent = `new URL(document.querySelector("#share-chat")?.href ?? location.href).searchParams.get("text")`
	p.open(fmt.Sprint("/groups/", c.id))
	p.click(`[data-sheet$="/share/sheet"]`)
	p.await(sent + `?.includes("IV S")`)
	p.click("#share-names")
	p.await(`document.querySelector("dialog[open] #share-names[aria-current]")`)

	today := time.Now().In(zone).Format(time.DateOnly)
	s.call(t, http.MethodPost, "/notes", map[string]any{"user_id": c.absent[0], "code": "sick", "first": today}, nil)
	s.call(t, http.MethodPost, "/roll-calls", map[string]any{
		"group_id": c.id, "date": today, "all_present": true, "missing": c.absent,
	}, nil)
	p.await(sent + `?.includes(": Surat A")`)

	p.await(`document.oncopy = () => { window.copied = String(getSelection()) }`)
	p.click("#share-copy")
	p.await(`window.copied?.includes(": Surat A") && window.copied.startsWith(` + sent + `.split("\n")[0] + "\n")`)
}
