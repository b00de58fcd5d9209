package chromium

import (
	"errors"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/page"
)

// Freeze hides the page and stops its JavaScript, as a phone does with a background tab. [Eval] still works for an
// expression that needs no timer or event.
func (p *Page) Freeze() error {
	return errors.Join(
		call(p, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{}),
		call(p, page.SetWebLifecycleState, page.SetWebLifecycleStateParams{State: "frozen"}),
	)
}

// Wake resumes a frozen page, and makes it visible.
func (p *Page) Wake() error {
	return errors.Join(
		call(p, page.SetWebLifecycleState, page.SetWebLifecycleStateParams{State: "active"}),
		call(p, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: true}),
	)
}
