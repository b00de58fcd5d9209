package acme

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/libdns/cloudflare"
	"github.com/libdns/libdns"
	rfc8555 "github.com/mholt/acmez/v3/acme"
	"github.com/miekg/dns"
	"golang.org/x/net/publicsuffix"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/school/site/domain"
)

// A DNS-01 challenge proves control of a domain: the client publishes a TXT record that the CA then looks up. This file
// publishes that record at DuckDNS, at Cloudflare, or on a name server that accepts dynamic updates.

var (
	errProvider = errors.New("cannot change the DNS record")
	errRefused  = errors.New("the DNS provider refuses the secret for this domain")
)

const (
	// propagation is how long to wait for a record to reach all name servers. Polling them would be faster, but many
	// networks answer DNS queries from a cache.
	propagation     = time.Minute
	providerTimeout = 30 * time.Second
	recordTTL       = time.Minute
)

// provider adds or removes a TXT record.
type provider func(ctx context.Context, name, text string, add bool) error

func (c *Client) provider() provider {
	return map[domain.Method]provider{
		domain.DuckDNS: c.setAtDuckDNS, domain.Cloudflare: c.setAtCloudflare, domain.RFC2136: c.setByUpdate,
	}[c.Settings.Method]
}

// solver answers a DNS-01 challenge.
type solver struct {
	*Client
	provider provider
}

func (s *solver) Present(ctx context.Context, c rfc8555.Challenge) error { return s.set(ctx, c, true) }
func (s *solver) CleanUp(ctx context.Context, c rfc8555.Challenge) error { return s.set(ctx, c, false) }

func (s *solver) set(ctx context.Context, c rfc8555.Challenge, add bool) error {
	ctx, cancel := context.WithTimeout(ctx, providerTimeout)
	defer cancel()
	if err := s.provider(ctx, c.DNS01TXTRecordName(), c.DNS01KeyAuthorization(), add); err != nil {
		return fmt.Errorf("%w: %w", errProvider, err)
	}
	return nil
}

// Wait waits for the record to propagate, unless the CA runs on this machine.
func (s *solver) Wait(ctx context.Context, _ rfc8555.Challenge) error {
	if u, err := url.Parse(s.Settings.Directory); err == nil && isLoopback(u.Hostname()) {
		return nil
	}
	return clock.Sleep(ctx, s.Items.Clock, propagation, nil)
}

// Do sends a request to the API of a provider. It implements cloudflare.HTTPClient.
func (c *Client) Do(r *http.Request) (*http.Response, error) {
	if c.api != "" {
		r.URL.Scheme, r.URL.Host = "http", c.api
	}
	resp, err := (&http.Transport{Proxy: c.Guard.proxy, DisableKeepAlives: true}).RoundTrip(r)
	if err != nil {
		return nil, err
	}
	// These statuses mean a wrong secret. Cloudflare answers a malformed token with 400.
	switch status := resp.StatusCode; {
	case status == http.StatusUnauthorized, status == http.StatusForbidden,
		status == http.StatusBadRequest && r.Method == http.MethodGet:
		return nil, errors.Join(fmt.Errorf("%w: %s", errRefused, resp.Status), resp.Body.Close())
	}
	return resp, nil
}

func (c *Client) setAtCloudflare(ctx context.Context, name, text string, add bool) error {
	zone, err := publicsuffix.EffectiveTLDPlusOne(c.Settings.Domain)
	if err != nil {
		return err
	}
	api := cloudflare.Provider{APIToken: c.Settings.Secret, HTTPClient: c}
	change := api.DeleteRecords
	if add {
		change = api.AppendRecords
	}
	record := libdns.TXT{Name: libdns.RelativeName(name, zone), Text: text, TTL: recordTTL}
	_, err = change(ctx, zone, []libdns.Record{record})
	if err != nil && strings.Contains(err.Error(), "expected 1 zone, got 0") { // the library has no sentinel
		return fmt.Errorf("%w: %w", errRefused, err)
	}
	return err
}

func (c *Client) setAtDuckDNS(ctx context.Context, _, text string, add bool) error {
	query := url.Values{"txt": {text}}
	if !add {
		query.Set("clear", "true")
	}
	return c.updateDuckDNS(ctx, query)
}

// PointDuckDNS sets the IP address to which a DuckDNS domain resolves. The error is an *Error.
func (c *Client) PointDuckDNS(ctx context.Context, ip string) error {
	ctx, cancel := context.WithTimeout(ctx, providerTimeout)
	defer cancel()
	if err := c.updateDuckDNS(ctx, url.Values{"ip": {ip}}); err != nil {
		return c.explain(fmt.Errorf("%w: %w", errProvider, err))
	}
	return nil
}

// updateDuckDNS follows https://www.duckdns.org/spec.jsp, which takes the token only in the URL.
func (c *Client) updateDuckDNS(ctx context.Context, query url.Values) error {
	// DuckDNS wants only the registered label: "smp1" for absen.smp1.duckdns.org.
	labels := strings.Split(strings.TrimSuffix(c.Settings.Domain, "."+domain.DuckDNSZone), ".")
	query.Set("domains", labels[len(labels)-1])
	query.Set("token", c.Settings.Secret)
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://www.duckdns.org/update?"+query.Encode(), nil)
	if err != nil {
		return err
	}
	resp, err := c.Do(r)
	if err != nil {
		return err
	}
	defer resp.Body.Close()

	var answer [2]byte
	if _, err := io.ReadFull(resp.Body, answer[:]); err != nil {
		return fmt.Errorf("cannot read the response of DuckDNS: %w", err)
	}
	switch string(answer[:]) {
	case "OK":
		return nil
	case "KO":
		return errRefused
	}
	return fmt.Errorf("unexpected response of DuckDNS: %s", resp.Status)
}

// setByUpdate asks the configured name server which zone contains name, and then sends a signed dynamic update for that
// zone (RFC 2136, RFC 8945).
func (c *Client) setByUpdate(ctx context.Context, name, text string, add bool) error {
	name = dns.Fqdn(name)
	answer, err := c.exchange(ctx, new(dns.Msg).SetQuestion(name, dns.TypeSOA))
	if err != nil {
		return err
	}
	update := new(dns.Msg)
	for _, record := range append(answer.Answer, answer.Ns...) {
		if soa, ok := record.(*dns.SOA); ok {
			update.SetUpdate(soa.Hdr.Name)
		}
	}
	if len(update.Question) == 0 {
		return fmt.Errorf("%s has no zone for %s", c.Settings.Server, name)
	}

	// Build and sign the update.
	header := dns.RR_Header{Name: name, Rrtype: dns.TypeTXT, Class: dns.ClassINET, Ttl: uint32(recordTTL.Seconds())}
	change := update.Remove
	if add {
		change = update.Insert
	}
	change([]dns.RR{&dns.TXT{Hdr: header, Txt: []string{text}}})
	const fudge = 300 // seconds by which the clocks may differ
	update.SetTsig(dns.Fqdn(c.Settings.KeyName), dns.Fqdn(c.Settings.Algorithm), fudge, c.Items.Clock.Now().Unix())

	// Valid with an error: the server does not sign a refusal, so exchange returns both that answer and an error.
	answer, err = c.exchange(ctx, update)
	switch {
	case answer != nil && (answer.Rcode == dns.RcodeNotAuth || answer.Rcode == dns.RcodeRefused):
		return fmt.Errorf("%w: %s", errRefused, dns.RcodeToString[answer.Rcode])
	case err == nil && answer.Rcode != dns.RcodeSuccess:
		return fmt.Errorf("%s returned %s", c.Settings.Server, dns.RcodeToString[answer.Rcode])
	}
	return err
}

func (c *Client) exchange(ctx context.Context, m *dns.Msg) (*dns.Msg, error) {
	host, _, err := net.SplitHostPort(c.Settings.Server)
	if err != nil {
		return nil, err
	}
	if err := c.Guard(host); err != nil {
		return nil, err
	}

	secrets := map[string]string{dns.Fqdn(c.Settings.KeyName): c.Settings.Secret}
	client := dns.Client{Net: "tcp", Timeout: providerTimeout, TsigSecret: secrets}
	answer, _, err := client.ExchangeContext(ctx, m, c.Settings.Server)
	return answer, err
}
