package promises_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/httpapi/zkteco/machinetest"
)

const (
	card   = "0563537489"
	serial = "CKJF192960123"
	pin    = "11"
)

// cards enrols a card, pairs the three kinds of screens, and checks in at them.
func (s *school) cards() {
	if !s.api.has("PUT /users/{}/identifiers/{}") {
		return
	}
	identifier := func(n int, kind string) string { return fmt.Sprintf("/users/%d/identifiers/%s", pupil(n), kind) }
	s.do("enrol a card", "PUT "+identifier(7, "card"), object{"value": card})
	s.do("set a PIN", "PUT "+identifier(11, "machine_pin"), object{"value": pin})
	s.do("set a NIS", "PUT "+identifier(0, "nis"), object{"value": "0042"})
	s.do("set a NISN", "PUT "+identifier(0, "nisn"), object{"value": "0012345678"})
	s.do("delete a NISN", "DELETE "+identifier(0, "nisn"), nil)
	s.checkIn("card", s.device, object{"card": card})
	s.checkIn("unknown card", s.device, object{"card": "0563537490"})

	s.screens = map[string]string{}
	for _, screen := range [][2]string{{"display", "/wall"}, {"kiosk", "/kiosk"}, {"gate", "/gate"}} {
		scope, path := screen[0], screen[1]
		token := s.do("create a "+scope, "POST /tokens", object{"name": scope, "scope": scope})
		code := text(token.body, "pairing_code")
		s.screens[path] = cookiesOf(s.do("pair a "+scope, "POST "+path, url.Values{"code": {code}}, atPage("")))
	}
	s.do("state of a kiosk", "GET /kiosk/state", nil, atPage(s.screens["/kiosk"]))
	s.do("card at a kiosk", "POST /kiosk/cards", object{"type": "out", "card": card}, atPage(s.screens["/kiosk"]))

	gate := s.do("state of a gate screen", "GET /gate/state", nil, atPage(s.screens["/gate"]))
	key := api.NewKey()
	s.checkIn("gate code", s.teacherSignIn, object{"type": "out"}, withKey(key), withHeader(s.proofs(gate.body, key)))
}

// proofs returns the headers with which a phone proves that it has scanned a gate screen.
func (s *school) proofs(screen any, idempotencyKey string) map[string]string {
	secret, err := base64.StdEncoding.DecodeString(text(screen, "key"))
	must(s.t, err)
	code := fmt.Sprintf("%.0f.%d", number(screen, "screen"), s.now().UnixMilli()/15_000)
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte(code))
	code += "." + base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:12])

	phone, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(s.t, err)
	public, err := phone.PublicKey.Bytes()
	must(s.t, err)
	digest := sha256.Sum256([]byte("hadir-check-in-1 " + idempotencyKey + " " + code))
	a, b, err := ecdsa.Sign(rand.Reader, phone, digest[:])
	must(s.t, err)
	signature := slices.Concat(public, a.FillBytes(make([]byte, 32)), b.FillBytes(make([]byte, 32)))

	return map[string]string{
		"Hadir-Gate-Code":        code,
		"Hadir-Device-Signature": base64.RawURLEncoding.EncodeToString(signature),
	}
}

// machine uploads lines of today and old ones. Some of those are accepted, and one stays in the bundle.
func (s *school) machine() {
	if !s.api.has("GET /machines") {
		return
	}
	id := s.do("add a machine", "POST /tokens", object{"name": "Machine", "scope": "machine", "serial": serial}).id()
	m := &machinetest.Machine{URL: s.Nodes[0].MachineURL, Serial: serial}
	s.await("the handshake of the machine", func() error { return m.Handshake(s.t.Context()) })

	// The two binaries reach this step at different moments, so the times of day are fixed. 07:25 is the last minute in
	// which a pupil is on time.
	year, month, today := m.Wall.Date()
	for _, touch := range []struct{ daysAgo, minute int }{{15, 25}, {12, 25}, {0, 26}} {
		m.Wall = time.Date(year, month, today-touch.daysAgo, 7, touch.minute, 30, 0, m.Wall.Location())
		m.Touch(pin)
	}
	s.await("the upload of the machine", func() error { return m.Upload(s.t.Context()) })
	s.stored.machine = m

	s.job("bundle", fmt.Sprintf("POST /machines/%d/bundle", id), object{"decision": "accept", "since": s.date(-13)})
	s.look("GET /machines", nil)
	s.stored.bundles = s.bundles()
}

// machineByStick adds a machine without a network, and uploads its file.
func (s *school) machineByStick() {
	if !s.api.has("POST /machines/{}/files") {
		return
	}
	added := s.do("add a second machine", "POST /tokens", object{"name": "Hall", "scope": "machine", "serial": "HALL1"})
	path := fmt.Sprint("/machines/", added.id())
	s.do("bind a machine", "PUT "+path+"/address", object{"address": "127.0.0.1"})
	s.do("read a machine again", "POST "+path+"/read-again", nil)
	s.job("file of a machine", "POST "+path+"/files", fmt.Sprintf("%s\t%s 06:58:14\t1\t0\t1\t0\n", pin, s.date(-3)))
	s.stored.bundles = s.bundles()
}

// bundles returns the machines without their last contact, which a node has only in memory.
func (s *site) bundles() (machines []any) {
	for _, m := range list(s.read(nil, "/machines"), "items") {
		machines = append(machines, without(fields(m), "contact"))
	}
	return machines
}

// compareMachine checks that the machine continues at its stamp, and that lines which it repeats change nothing.
func (g *guard) compareMachine() {
	s, m := g.school, g.school.stored.machine
	if m == nil {
		return
	}
	g.addAll(storage, "upgrade: GET /machines", changed(s.stored.bundles, s.bundles(), "", everything))
	s.await("the handshake of the machine", func() error { return m.Handshake(g.t.Context()) })
	if m.Unsent() > 0 {
		g.add(storage, "upgrade: the stamp of the machine is lost")
	}

	before := len(s.events())
	m.Rewind()
	s.await("the upload of the machine", func() error { return m.Upload(g.t.Context()) })
	if added := s.events()[before:]; len(added) > 0 {
		g.add(storage, "upgrade: lines that a machine repeats are decided again: %s", brief(added))
	}
}

// compareScreens checks that the screens are still paired, and that the gate screen has its key.
func (g *guard) compareScreens() {
	s := g.school
	if s.screens == nil {
		return
	}
	for screen, path := range map[string]string{"/wall": "/wall/counts", "/kiosk": "/kiosk/state"} {
		if r := s.call(newRequest("GET "+path, nil, atPage(s.screens[screen]))); !r.ok() {
			g.add(storage, "upgrade: %s is not paired: %s", screen, r)
		}
	}
	was := without(fields(s.responses["state of a gate screen"].body), "now")
	is := s.call(newRequest("GET /gate/state", nil, atPage(s.screens["/gate"])))
	g.addAll(storage, "upgrade: GET /gate/state", changed(was, is.body, "", everything))
}
