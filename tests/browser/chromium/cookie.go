package chromium

import (
	"context"
	"fmt"
	"slices"

	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"
)

// ExpireCookie deletes a cookie of a site, as the browser does at the end of its life. restore sets it again.
func (p *Page) ExpireCookie(site, name string) (restore func() error, err error) {
	ctx, cancel := context.WithTimeout(p.ctx, actionTimeout)
	defer cancel()
	stored, err := chromedp.Call(ctx, network.GetCookies, network.GetCookiesParams{URLs: []string{site}})
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(stored.Cookies, func(c *network.Cookie) bool { return c.Name == name })
	if i < 0 {
		return nil, fmt.Errorf("%s has no cookie %s", site, name)
	}

	cookie := network.SetCookieParams{Name: name, Value: stored.Cookies[i].Value, URL: site, Path: "/"}
	restore = func() error { return call(p, network.SetCookie, cookie) }
	return restore, call(p, network.DeleteCookies, network.DeleteCookiesParams{Name: name, URL: site})
}
