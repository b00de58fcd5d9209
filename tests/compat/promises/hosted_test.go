package promises_test

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/export/gateway/gatewaytest"
)

// hostedOrigin is the public address of the hosted school. It appears in messages, and no request is sent to it.
const hostedOrigin = "https://smp1.school.example"

// keyLink matches a guardian's key in a message. Its group is the path with the query.
var keyLink = regexp.MustCompile(regexp.QuoteMeta(hostedOrigin) + `(/family/key\?k=[\w-]+)`)

// followKeys upgrades a school that has sent two guardians' keys: links that open a child's page once. One of the keys
// is used before the upgrade. Keys need a public address, which only a hosted school gets without the internet.
func (g *guard) followKeys(zone *time.Location) {
	const when = "upgrade of a hosted school"
	p := openSetup(g.t, zone, g.old, 0)
	p.found()
	p.restartHosted(g.old)
	gateway := p.enableKeys()

	used := p.requestKey(gateway)
	phone := cookiesOf(p.useKey(used))
	if !p.showsChild("/family", phone) {
		g.t.Fatalf("the release does not accept its key %s", used)
	}
	unused := p.requestKey(gateway)
	events := p.events()

	p.restartHosted(g.current)
	awaitUpkeep(p.site)
	kept := p.events()
	g.addAll(storage, when+": events", changed(events, kept[:min(len(kept), len(events))], "", everything))
	if !p.showsChild("/family", phone) {
		g.add(storage, "%s: a phone that has used a key is signed out", when)
	}
	if r := p.useKey(used); r.status != http.StatusNotFound {
		g.add(storage, "%s: a used key gets the status %d, want 404", when, r.status)
	}
	if !p.showsChild("/family", cookiesOf(p.useKey(unused))) {
		g.add(storage, "%s: an unused key does not open the child's page", when)
		return // The next request would count as answered by that key.
	}

	if !p.showsChild("/family", cookiesOf(p.useKey(p.requestKey(gateway)))) {
		g.add(storage, "%s: a new key does not open the child's page", when)
	}
	p.stop()
	if sent := len(gateway.Taken()); sent != 3 {
		g.add(storage, "%s: the gateway has received %d messages for 3 keys", when, sent)
	}
}

// restartHosted stops the node, and starts a binary as a hosted school. The clients take the place of its proxy.
func (p *pc) restartHosted(program string) {
	p.stop()
	name := text(p.choices(), "node") // --hosted has another default
	p.serve(program, 0, "--node-id", name, "--hosted", hostedOrigin, "--operator", "Pak Agus", "--private-gateway")
	p.Nodes[0].URL = "http://" + p.address
	p.Admin.Base = p.Nodes[0].URL
	p.signIn()
}

// enableKeys enters a pupil with a guardian, and turns messages on. A new school then offers keys.
func (p *pc) enableKeys() *gatewaytest.Server {
	do := func(line string, body object) response {
		r := p.call(newRequest(line, body))
		if !r.ok() {
			p.t.Fatalf("the release refuses %s: %s", line, r)
		}
		return r
	}
	child := object{"name": fmt.Sprint("Student ", told), "email": "child@school.example", "role": "student"}
	id := do("POST /users", child).id()
	do("POST /guardians", object{"user_id": id, "relation": "mother", "phone": "+" + phoneOf(told)})

	gateway := gatewaytest.New(p.t)
	do("PUT /gateway", object{
		"url": gateway.Endpoint.URL, "body": "target={phone}&message={text}",
		"private": true, "pause_seconds": 0, "enabled": true,
	})
	return gateway
}

// requestKey requests a key as the guardian, waits until it is stored as sent, and returns the link in its message.
func (p *pc) requestKey(gateway *gatewaytest.Server) *url.URL {
	before := len(p.events())
	r := p.call(newRequest("POST /family/ask", url.Values{"phone": {"+" + phoneOf(told)}}, atPage("")))
	if !r.ok() {
		p.t.Fatalf("cannot request a key: %s", r)
	}

	isSent := func(e any) bool {
		return text(e, "data", "fact", "topic") == "key" && text(e, "data", "fact", "state") == "sent"
	}
	p.await("a sent key", func() error {
		if events := p.events()[before:]; !slices.ContainsFunc(events, isSent) {
			return fmt.Errorf("new events: %v", events)
		}
		return nil
	})

	messages := gateway.Taken()
	found := keyLink.FindStringSubmatch(messages[len(messages)-1].Text)
	if found == nil {
		p.t.Fatalf("the last message contains no key: %v", messages)
	}
	link, err := url.Parse(found[1])
	must(p.t, err)
	return link
}

// useKey submits the form of a key from a new phone.
func (p *pc) useKey(link *url.URL) response {
	form := link.Query()
	form.Set("key", api.NewKey())
	return p.call(newRequest("POST "+link.Path, form, atPage("")))
}
