package api

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
)

// CheckEncryption returns an error if the client would send its credentials over a network in plain HTTP, although the
// server requires HTTPS. It asks the server without credentials. Plain HTTP passes if the server itself accepts it, as
// a node behind a proxy and the demo do.
func (c Client) CheckEncryption(ctx context.Context) error {
	base, err := url.Parse(c.Base)
	if err != nil {
		return err
	}
	if base.Scheme != "http" || isLoopback(base.Hostname()) {
		return nil
	}

	direct := *c.HTTP
	direct.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	r, err := Client{HTTP: &direct, Base: c.Base}.Do(ctx, http.MethodGet, "/api/v1/session", "", nil)
	if err != nil {
		return err
	}
	if to, err := url.Parse(r.Header.Get("Location")); err == nil && to.Scheme == "https" {
		return fmt.Errorf("%s accepts no password or token in plain HTTP: use https://%s", c.Base, to.Host)
	}
	if r.Status == http.StatusBadRequest { // A port that serves only TLS responds like that.
		return fmt.Errorf("%s refuses plain HTTP: use https://%s", c.Base, base.Host)
	}
	return nil
}

func isLoopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.IsLoopback()
}
