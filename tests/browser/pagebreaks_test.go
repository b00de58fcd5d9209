package browser_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// withEveryLength replaces a sheet by copies whose rows take 100 to 260 mm, so that a page ends at each place near the
// signatures. A few high rows print much faster than many. It marks the heading, the column titles and the rows.
const withEveryLength = `(() => {
	const sheet = document.querySelector(".recap");
	sheet.querySelector("h2").append(" HEADING");
	sheet.querySelector("th:is(.name, .remarks, .words)").textContent = "TITLES";
	const column = sheet.querySelector("th:is(.name, .remarks, .words)").cellIndex;
	const row = sheet.querySelector("tbody tr");
	row.cells[column].textContent = "ROW";
	const rows = 6;
	for (let height = 100; height <= 260; height += 5) {
		row.style.height = height / rows + "mm";
		const copy = sheet.cloneNode(true);
		copy.querySelector("tbody").replaceChildren(...Array.from({ length: rows }, () => row.cloneNode(true)));
		sheet.before(copy);
	}
	sheet.remove();
})()`

// atEveryHeight replaces a page by copies of the element with a selector. Each copy starts a little lower on its page.
const atEveryHeight = `(() => {
	const element = document.querySelector(%q);
	const copies = Array.from({ length: 36 }, (_, i) => {
		const page = document.createElement("div"), above = document.createElement("div");
		page.style.breakBefore = "page";
		above.style.height = 90 + 5 * i + "mm";
		above.textContent = "ABOVE";
		page.append(above, element.cloneNode(true));
		return page;
	});
	document.querySelector("main").replaceChildren(...copies);
})()`

func TestPrintedPagesKeepTogetherWhatBelongsTogether(t *testing.T) {
	t.Parallel()
	requireBrowser(t)
	needs.Programs(t, "pdftotext", "pdftotext")
	demo := startDemo(t, harness.DemoOptions{Nodes: 1, History: 30}) // The overview's chart needs several weeks.
	t.Cleanup(demo.Close)
	v := visitor{openWindow(t, "chromium"), t, demo.Client.Base}
	v.signIn(demo.account(t, "admin"))
	printed := func(path, selector, change string) []string {
		v.open(path)
		v.awaitText(selector, "")
		v.eval(change, nil)
		pdf, err := v.PDF()
		must(t, err)
		return pagesOf(t, pdf)
	}

	v.open("/me?lang=en")
	for _, path := range []string{
		"/recap?group_id=1", "/recap?group_id=1&view=totals", "/timesheets?user_id=1055", "/groups/1/class-list",
	} {
		for i, page := range printed(path, ".recap", withEveryLength) {
			if !strings.Contains(page, "HEADING") || !strings.Contains(page, "TITLES") ||
				!strings.Contains(page, "ROW") {
				t.Errorf("%s: page %d lacks the heading, the titles or a row: %s", path, i+1, page)
			}
		}
	}

	pupils := printed("/at-risk?all=true", ".pupils", `document.querySelector(".pupils h2").prepend("HEADING ")`)
	for i, page := range pupils {
		if len(pupils) < 2 || !strings.Contains(page, "HEADING") {
			t.Errorf("the table of pupils: page %d of %d repeats no heading: %s", i+1, len(pupils), page)
		}
	}

	signer := texttest.English(t, "duty.front_desk")
	for i, page := range printed("/desk/report", ".report", fmt.Sprintf(atEveryHeight, ".report")) {
		if page == signer {
			t.Errorf("page %d of the desk's report has only the signature", i+1)
		}
	}

	const chart = "section:has(> .trend)"
	for i, page := range printed("/dashboard", chart, fmt.Sprintf(atEveryHeight, chart)) {
		if strings.Contains(page, "Attendance by week") != strings.Contains(page, "100%") {
			t.Errorf("page %d of the overview has only the heading or the chart: %s", i+1, page)
		}
	}
}
