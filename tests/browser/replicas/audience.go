package replicas

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/tests/browser/chromium"
)

// AudienceLink returns the link that the page shows beside the QR code.
func (p Page) AudienceLink(ctx context.Context) (string, error) {
	if err := perform(ctx, p.Page, see(".invitation", "Scan")); err != nil {
		return "", err
	}
	address, err := p.Text(".invitation b")
	return "http://" + address, err
}

// JoinAudience makes a phone the first of the demo's audience. The phone checks in twice through any node, and
// checks out through the last node. All rows must appear in every column, and in the counts.
func (p Page) JoinAudience(ctx context.Context, phone *chromium.Page) error {
	link, err := p.AudienceLink(ctx)
	if err != nil {
		return err
	}
	v, err := p.awaitHealthy(ctx)
	if err != nil {
		return err
	}
	isReady := until("document.querySelector('.clock small')?.innerText")
	stored := fmt.Sprintf("Stored on %d servers", len(v.Columns))
	if err := perform(ctx, phone,
		visit(link+"?lang=en"), see("nav.via [aria-current]", "Any"), isReady, click("[data-kind=in] button"),
		see("#receipt[data-look=accepted]", ""), see(".proof", stored), until("!document.querySelector('.rail, .me')"),
	); err != nil {
		return fmt.Errorf("first check-in: %w", err)
	}
	heading, err := phone.Text("header .name")
	if err != nil {
		return err
	}

	node := v.Columns[len(v.Columns)-1].Node
	if err := perform(ctx, phone,
		click("#repeat"), see("#receipt[data-look=duplicate]", "Already recorded"),
		click(fmt.Sprintf("nav.via a[href*=%q]", node)), see("nav.via [aria-current]", node),
		see("header .name", heading), isReady,
		click("[data-kind=out] button"), see("#receipt[data-look=accepted]", "via "+node),
	); err != nil {
		return fmt.Errorf("further check-ins: %w", err)
	}

	name, _, _ := strings.Cut(heading, ",")
	_, err = p.await(ctx, "three rows of "+name, func(v view) bool {
		return v.all(func(c column) bool {
			own := slices.DeleteFunc(c.own(), func(r row) bool { return r.Name != name })
			return len(own) == 3 && own[0].Node == node && own[1].Decision == "Duplicate"
		})
	})
	if err != nil {
		return err
	}
	err = perform(ctx, p.Page, see(".counts", "1 phone"), see(".counts", "2 accepted"), see(".counts", "1 duplicate"))
	return errors.Join(err, scriptErrors(p.Page))
}
