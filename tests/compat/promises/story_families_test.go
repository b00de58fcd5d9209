package promises_test

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"image/draw"
	"image/png"
	"net/http"
	"net/url"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/export/gateway/gatewaytest"
	"github.com/hadir-school/hadir/tests/needs"
)

// families is what the homes of the pupils get from a school. It is zero before 0.3.0.
type families struct {
	gateway        *gatewaytest.Server
	link           string // path and query of a guardian's link
	guardiansPhone string // cookie of a phone that has opened it
	printedCard    string // its code
}

// Pupils of the harness. The first three are absent today.
const (
	told      = 13 // the guardian gets the message from the release, and has a link
	spared    = 15 // the message is discarded
	toldLater = 16 // the message stays held until the current binary runs
	cardOwner = 14
)

const gatewayToken = "tokenofthegateway"

// phoneOf returns the number of a pupil's guardian, as a gateway gets it.
func phoneOf(n int) string { return fmt.Sprintf("628123456%04d", 7000+n) }

// addGuardians enters the guardians, and switches the messages on. That is hours after the cut-off, so all are held.
func (s *school) addGuardians() {
	if !since(s.release, "0.3.0") {
		return
	}
	guardian := func(n int) object {
		return object{"user_id": pupil(n), "relation": "mother", "name": "Ibu", "phone": "+" + phoneOf(n)}
	}
	s.fact("/guardians", guardian(told), object{"name": "Ibu Siti"}, guardian(0))
	s.do("a second guardian", "POST /guardians", guardian(spared))
	s.do("a third guardian", "POST /guardians", guardian(toldLater))
	s.keep("/guardians")

	// The mock reports only the number and the text, so the text carries the token.
	s.gateway = gatewaytest.New(s.t)
	settings := object{
		"url": s.gateway.Endpoint.URL, "body": "target={phone}&message={token}{text}", "token": gatewayToken,
		"private": true, "pause_seconds": 0, "absent_text": "{name} belum hadir.",
	}
	s.do("describe a gateway", "PUT /gateway", settings)
	s.do("try the gateway", "POST /gateway/trial", object{"phone": "+" + phoneOf(0)})
	s.do("remove the gateway", "DELETE /gateway", nil)
	settings["enabled"] = true
	s.do("switch messages on", "PUT /gateway", settings)
	s.do("read the gateway", "GET /gateway", nil)
	s.keep("/gateway")
}

func (s *site) noticesOf(n int) string {
	return fmt.Sprintf("/notices?date=%s&user_id=%d", s.now().Format(time.DateOnly), pupil(n))
}

// awaitState waits until the one notice about a pupil has a state, and returns its id.
func (s *site) awaitState(n int, state string) (id any) {
	s.t.Helper()
	s.await("a notice that is "+state, func() error {
		notices := list(s.read(nil, s.noticesOf(n)), "items")
		if len(notices) != 1 || text(notices[0], "state") != state {
			return fmt.Errorf("notices: %v", notices)
		}
		id = field(notices[0], "id")
		return nil
	})
	return id
}

// releaseNotices lifts the hold of one message, and discards another.
func (s *school) releaseNotices() {
	if s.gateway == nil {
		return
	}
	s.awaitState(toldLater, "held")
	s.do("discard a notice", "POST /notices/discard", object{"ids": []any{s.awaitState(spared, "held")}})
	s.do("send a notice", "POST /notices/send", object{"ids": []any{s.awaitState(told, "held")}})
	s.look("GET /notices", nil)
}

// awaitNotice waits until the released message is sent.
func (s *school) awaitNotice() {
	if s.gateway == nil {
		return
	}
	s.awaitState(told, "sent")
	s.do("a sent notice", "GET "+s.noticesOf(told), nil)
	s.keep(s.noticesOf(told), s.noticesOf(spared))

	taken := s.gateway.Taken()
	last := taken[len(taken)-1]
	s.stored.messages = len(taken)
	s.observe("messages at the gateway", float64(len(taken)))
	s.observe("the message to a guardian", last.Phone+" "+last.Text)
}

// openLink issues a guardian's link. The guardian mistypes, opens it, and requests leave.
func (s *school) openLink() {
	if !since(s.release, "0.3.0") {
		return
	}
	path := fmt.Sprintf("/users/%d/guardian-link", pupil(told))
	s.do("issue a link", "POST "+path, nil)
	address, err := url.Parse(text(s.do("read a link", "GET "+path, nil).body, "url"))
	must(s.t, err)
	s.link = address.RequestURI()

	s.observe("status of wrong digits", float64(s.enterDigits(s.link, "0000").status))
	s.do("unlock a link", "DELETE "+path+"/lock", nil)
	s.guardiansPhone = cookiesOf(s.enterDigits(s.link, lastDigits(told)))
	if !s.showsChild(s.link, s.guardiansPhone) {
		s.t.Fatalf("the new link %s does not open", s.link)
	}
	page := fmt.Sprint("/family/", pupil(told))
	form := url.Values{"first": {s.date(3)}, "last": {s.date(4)}, "code": {"sick"}, "text": {"operasi"}}
	// Releases up to 0.4.0 have the form only on the child's page.
	if s.call(newRequest("GET "+page+"/report", nil, atPage(s.guardiansPhone))).status == http.StatusOK {
		page += "/report"
		form.Set("form", "leave")
		form.Set("when", "span")
	}
	s.submit(page, s.guardiansPhone, form)
	s.catchUp()
}

// tellParents waits for the confirmation of the guardian's request. Then a teacher records that she has told the
// parents of an absent pupil.
func (s *school) tellParents() {
	if !since(s.release, "0.4.0") {
		return
	}
	s.await("the confirmation of a request", func() error {
		isSent := func(e any) bool {
			return text(e, "data", "kind") == "bulletin" && text(e, "data", "fact", "state") == "sent"
		}
		if !slices.ContainsFunc(s.events(), isSent) {
			return errors.New("no bulletin is sent")
		}
		return nil
	})
	var phones []string
	for _, m := range s.gateway.Taken()[s.stored.messages:] {
		phones = append(phones, m.Phone)
	}
	s.stored.messages += len(phones)
	s.expect("receivers of the confirmation", strings.Join(phones, " "), phoneOf(told))

	absent, own := s.room.pupils[4], as(s.teacherSignIn)
	s.do("tell the parents", "POST /notices/answer", object{"user_id": absent, "date": s.date(0), "act": "told"}, own)
	s.look("GET /notices/pupils", nil, own)
	path := fmt.Sprintf("/notices?date=%s&user_id=%d", s.date(0), absent)
	var states []string
	for _, notice := range list(s.read(nil, path), "items") {
		states = append(states, text(notice, "state"))
	}
	s.expect("notices after an answer", strings.Join(states, " "), "told")
	s.keep(path)
}

func lastDigits(n int) string { return phoneOf(n)[len(phoneOf(n))-4:] }

// enterDigits opens a link on a new phone, and enters the last digits of a number.
func (s *site) enterDigits(link, digits string) response {
	address, err := url.Parse(link)
	must(s.t, err)
	form := address.Query()
	form.Set("digits", digits)
	return s.call(newRequest("POST "+address.Path, form, atPage("")))
}

// showsChild reports whether a link leads a phone to the page of the pupil.
func (s *site) showsChild(link, cookie string) bool {
	r, root := s.open(link, cookie)
	return r.ok() && slices.Contains(wordsOf(root), fmt.Sprint("Student ", told))
}

// printCards prints the cards of the class, and checks in with one.
func (s *school) printCards() {
	if !since(s.release, "0.3.0") {
		return
	}
	path, admin := fmt.Sprintf("/admin/cards/%d/print", s.class), s.browsers["admin"]
	s.submit(path, admin, url.Values{})
	s.catchUp()
	sheet, _ := s.open(fmt.Sprint(path, "?user_id=", pupil(cardOwner)), admin)
	s.printedCard = s.scan(sheet)
	r := s.checkIn("printed card", s.device, object{"card": s.printedCard})
	if r.status != http.StatusCreated && s.isRelease() {
		s.t.Fatalf("the release refuses its printed card: %s", r)
	}
}

// darkModules matches a rectangle of a QR code in SVG.
var darkModules = regexp.MustCompile(`M(\d+) (\d+)h(\d+)v1h-\d+z`)

// scan returns the text of the one QR code on a page, as a scanner reads it.
func (s *site) scan(page response) string {
	needs.Programs(s.t, "zbarimg", "zbarimg")

	const pixels, maxModules = 4, 64
	paper := image.NewGray(image.Rect(0, 0, pixels*maxModules, pixels*maxModules))
	draw.Draw(paper, paper.Rect, image.White, image.Point{}, draw.Src)
	for _, m := range darkModules.FindAllStringSubmatch(string(page.raw), -1) {
		x, err := strconv.Atoi(m[1])
		must(s.t, err)
		y, err := strconv.Atoi(m[2])
		must(s.t, err)
		width, err := strconv.Atoi(m[3])
		must(s.t, err)
		dark := image.Rect(pixels*x, pixels*y, pixels*(x+width), pixels*(y+1))
		draw.Draw(paper, dark, image.Black, image.Point{}, draw.Src)
	}
	var file bytes.Buffer
	must(s.t, png.Encode(&file, paper))

	scanner := exec.CommandContext(within(s.t), "zbarimg", "--quiet", "--raw", "--nodbus", "png:-")
	scanner.Stdin = &file
	code, err := scanner.Output()
	if err != nil {
		s.t.Fatalf("cannot scan the printed card: %v: %s", err, page)
	}
	return strings.TrimSpace(string(code))
}

// compareGuardiansPhone checks that a phone which has opened a link need not enter the digits again.
func (g *guard) compareGuardiansPhone() {
	s := g.school
	if s.link != "" && !s.showsChild(s.link, s.guardiansPhone) {
		g.add(storage, "upgrade: a guardian's phone has lost its link")
	}
}

// compareFamilies checks the link, the printed card and the messages of the release.
func (g *guard) compareFamilies(when string, at *site) {
	s := g.school
	if !since(g.release, "0.3.0") {
		return
	}
	if !at.showsChild(s.link, cookiesOf(at.enterDigits(s.link, lastDigits(told)))) {
		g.add(storage, "%s: a guardian's link does not open on a new phone", when)
	}

	r := at.call(newRequest("POST /checkins", object{"type": "out", "card": s.printedCard}, as(s.device)))
	if r.status != http.StatusCreated || int(number(r.body, "attendance", "user_id")) != pupil(cardOwner) {
		g.add(storage, "%s: a printed card gets %s", when, r)
	}
	g.compareNotices(when, at)
}

// confirmAbsence records the absence behind the held message again. A restore has made it unknown, which withdraws
// the message until a person confirms the absence.
func (g *guard) confirmAbsence(at *site) {
	if !since(g.release, "0.3.0") {
		return
	}
	at.awaitState(toldLater, "withdrawn")
	correction := object{
		"user_id": pupil(toldLater), "date": at.now().Format(time.DateOnly), "code": "absent", "reason": "confirmed",
	}
	if r := at.call(newRequest("POST /corrections", correction)); !r.ok() {
		g.add(storage, "restore: an absence cannot be confirmed: %s", r)
	}
}

// compareNotices lifts the hold of all notices. Only the message that the release has held may then be sent.
func (g *guard) compareNotices(when string, at *site) {
	s := g.school
	at.awaitState(toldLater, "held")
	var ids []any
	for _, notice := range list(at.read(nil, "/notices"), "items") {
		ids = append(ids, field(notice, "id"))
	}
	r := at.call(newRequest("POST /notices/send", object{"ids": ids}))
	if !r.ok() {
		g.add(storage, "%s: the notices cannot be sent: %s", when, r)
		return
	}

	at.await("the end of all notices", func() error {
		for _, notice := range list(at.read(nil, "/notices"), "items") {
			if slices.Contains([]string{"held", "waiting", "sending"}, text(notice, "state")) {
				return fmt.Errorf("open: %v", notice)
			}
		}
		return nil
	})
	var got []string
	for _, m := range s.gateway.Taken()[s.stored.messages:] {
		got = append(got, m.Phone+" "+m.Text)
	}
	s.stored.messages += len(got)
	want := fmt.Sprintf("%s %sStudent %d belum hadir.", phoneOf(toldLater), gatewayToken, toldLater)
	if !slices.Equal(got, []string{want}) {
		g.add(storage, "%s: the gateway gets %q, want only %q", when, got, want)
	}
}
