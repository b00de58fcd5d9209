// Package acmetest runs an ACME certificate authority (Pebble) and its DNS server on loopback for tests.
package acmetest

import (
	"net"
	"sync"
	"testing"
	"time"

	"github.com/miekg/dns"

	"github.com/hadir-school/hadir/school/site/domain"
)

// Zone is the only zone that the test server serves, and Name is a host in it. Every name in Zone resolves to
// 127.0.0.1.
const (
	Zone = "sekolah.test"
	Name = "absen." + Zone
)

const keyName, keySecret = "hadir.", "c2VjcmV0IG9mIGEgdGVzdA=="

// DNS is a name server that accepts signed updates. It never queries other servers.
type DNS struct {
	Addr string

	mu    sync.Mutex
	texts map[string][]string // TXT records, by name
}

// NewDNS starts a server, which ends with the test.
func NewDNS(t testing.TB) *DNS {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	d := &DNS{Addr: l.Addr().String(), texts: make(map[string][]string)}
	started, ended := make(chan struct{}), make(chan error, 1)
	server := &dns.Server{
		Listener: l, Handler: d, TsigSecret: map[string]string{keyName: keySecret},
		MsgAcceptFunc:     func(dns.Header) dns.MsgAcceptAction { return dns.MsgAccept },
		NotifyStartedFunc: func() { close(started) },
	}
	go func() { ended <- server.ActivateAndServe() }()
	<-started
	t.Cleanup(func() {
		if err := server.Shutdown(); err != nil {
			t.Error(err)
		} else if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return d
}

// Settings returns domain settings for Name that send updates to this server, signed with its key.
func (d *DNS) Settings() domain.Settings {
	return domain.Settings{
		Domain: Name, Method: domain.RFC2136, Server: d.Addr,
		KeyName: keyName, Algorithm: "hmac-sha256", Secret: keySecret,
	}
}

// Texts returns the TXT records of a name.
func (d *DNS) Texts(name string) []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.texts[dns.Fqdn(name)]
}

// ServeDNS implements dns.Handler.
func (d *DNS) ServeDNS(w dns.ResponseWriter, r *dns.Msg) {
	m, q := new(dns.Msg).SetReply(r), r.Question[0]
	header := dns.RR_Header{Name: q.Name, Rrtype: q.Qtype, Class: dns.ClassINET}
	switch {
	// Refuse an update that is unsigned, wrongly signed, or for another zone.
	case r.Opcode == dns.OpcodeUpdate && (r.IsTsig() == nil || w.TsigStatus() != nil || q.Name != Zone+"."):
		m.Rcode = dns.RcodeNotAuth
	case r.Opcode == dns.OpcodeUpdate:
		d.update(r.Ns)
		m.SetTsig(keyName, dns.HmacSHA256, 300, time.Now().Unix())
	case !dns.IsSubDomain(Zone+".", q.Name):
		m.Rcode = dns.RcodeNameError
	case q.Qtype == dns.TypeSOA:
		header.Name = Zone + "."
		m.Ns = append(m.Ns, &dns.SOA{Hdr: header, Ns: header.Name, Mbox: header.Name})
	case q.Qtype == dns.TypeA:
		m.Answer = append(m.Answer, &dns.A{Hdr: header, A: net.IPv4(127, 0, 0, 1)})
	case q.Qtype == dns.TypeTXT && d.Texts(q.Name) != nil:
		m.Answer = append(m.Answer, &dns.TXT{Hdr: header, Txt: d.Texts(q.Name)})
	}
	w.WriteMsg(m) //nolint:errcheck // the client reports a missing answer
}

// update applies a dynamic update. A TXT record of class INET is added, and any other record is a deletion (RFC 2136).
func (d *DNS) update(records []dns.RR) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, record := range records {
		if txt, ok := record.(*dns.TXT); ok && txt.Hdr.Class == dns.ClassINET {
			d.texts[txt.Hdr.Name] = txt.Txt
		} else {
			delete(d.texts, record.Header().Name)
		}
	}
}
