package system_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/cluster/faults"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/export/gateway/gatewaytest"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/system/harness"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// Pupils of a morning, counted from 0: the absent ones come first, then those at the kiosk, then those in a queue.
// Together they are less than a quarter of the class, so the gate has worked.
const (
	morningPupils = 300
	absentUntil   = 27
	kioskUntil    = absentUntil + 20
	queuedUntil   = kioskUntil + 10
)

// morning is a cluster whose clock a test sets to times of tomorrow, with a kiosk and a gateway.
type morning struct {
	*harness.Cluster
	t       *testing.T
	gateway *gatewaytest.Server
	kiosk   api.Client
	faults  string
	day     time.Time // its midnight
}

func pupilID(n int) int       { return harness.FirstStudent + n }
func pupilPhone(n int) string { return fmt.Sprintf("62810%08d", pupilID(n)) }
func pupilCard(n int) string  { return fmt.Sprintf("%010d", 563_530_000+n) }

func newMorning(t *testing.T) *morning {
	jakarta := time.FixedZone("WIB", 7*3600)
	year, month, day := time.Now().In(jakarta).Date()
	m := &morning{
		t: t, gateway: gatewaytest.New(t), faults: filepath.Join(t.TempDir(), "faults.json"),
		day: time.Date(year, month, day+1, 0, 0, 0, 0, jakarta),
	}
	m.setClock(6, 30)
	m.Cluster = newCluster(t, harness.Options{Prefix: "w", Students: morningPupils, Args: []string{"--demo"}})
	for _, n := range m.Nodes {
		n.SetProgram(bin, "HADIR_DEMO_FAULTS="+m.faults)
	}
	must(t, m.Up(within(t, longTimeout)))

	today, e := m.day.Format(time.DateOnly), m.gateway.Endpoint
	const hours = `[{"start":"07:00","absent_from":"08:00","end":"14:00"}]`
	m.call("PUT /gateway", map[string]any{
		"enabled": true, "url": e.URL, "body": e.Body, "private": true, "pause_seconds": 1, "language": "en",
	})
	m.call("POST /special-days", fmt.Sprintf(`{"name":"A","first":%q,"kind":"hours","sessions":%s}`, today, hours))
	for n := range morningPupils {
		m.call("POST /guardians", map[string]any{"user_id": pupilID(n), "name": "Ibu", "phone": "+" + pupilPhone(n)})
	}
	for n := absentUntil; n < kioskUntil; n++ {
		m.call(fmt.Sprintf("PUT /users/%d/identifiers/card", pupilID(n)), map[string]string{"value": pupilCard(n)})
	}
	m.pairKiosk()
	return m
}

func (m *morning) at(hour, minute int) time.Time {
	return m.day.Add(time.Duration(hour)*time.Hour + time.Duration(minute)*time.Minute)
}

func (m *morning) setClock(hour, minute int) {
	must(m.t, faults.Save(m.faults, faults.State{ClockSeconds: int64(time.Until(m.at(hour, minute)).Seconds()) + 1}))
}

// passTo moves the clocks ahead in steps that count as drift. After a jump, the nodes would hold the messages until an
// administrator has confirmed the times of the morning.
func (m *morning) passTo(hour, minute int) {
	m.t.Helper()
	const step = 8 * time.Minute
	var next time.Time
	m.await(func() error {
		r, err := m.running().Do(m.t.Context(), "GET", "/healthz", "", nil)
		if err != nil {
			return err
		}
		now, err := http.ParseTime(r.Header.Get("Date"))
		if err != nil || !now.Before(m.at(hour, minute)) {
			return err
		}
		if !now.Before(next) {
			next = now.Add(min(step, m.at(hour, minute).Sub(now))).In(m.day.Location()).Truncate(time.Minute)
			m.setClock(next.Hour(), next.Minute())
		}
		return fmt.Errorf("it is %s", now)
	})
}

// running returns the administrator's client at a node that runs.
func (m *morning) running() api.Client {
	for _, n := range m.Nodes {
		if !n.Down() {
			return m.At(n)
		}
	}
	return m.Admin
}

func (m *morning) await(f func() error) {
	m.t.Helper()
	must(m.t, api.Await(within(m.t, 5*time.Minute), f))
}

// call repeats a request of the administrator under one key until it succeeds.
func (m *morning) call(request string, body any) {
	m.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	key := api.NewKey()
	must(m.t, api.Await(within(m.t, longTimeout), func() error {
		return m.running().Call(m.t.Context(), method, "/api/v1"+path, key, body, nil)
	}))
}

func (m *morning) pairKiosk() {
	var token struct {
		Code string `json:"pairing_code"`
	}
	body := `{"name":"Front gate","scope":"kiosk"}`
	must(m.t, m.Admin.Call(m.t.Context(), "POST", "/api/v1/tokens", api.NewKey(), body, &token))
	jar, err := cookiejar.New(nil)
	must(m.t, err)
	m.kiosk = api.Client{HTTP: &http.Client{Jar: jar, Timeout: longTimeout}, Base: m.Admin.Base}
	resp, err := m.kiosk.HTTP.PostForm(m.kiosk.Base+"/kiosk", url.Values{"code": {token.Code}})
	must(m.t, err)
	must(m.t, errors.Join(resp.Body.Close(), m.kiosk.Get(m.t.Context(), "/kiosk/state", nil)))
}

// connectKiosk makes the kiosk read its state from one node after another, until the test ends.
func (m *morning) connectKiosk() {
	ctx, cancel := context.WithCancel(m.t.Context())
	var polling sync.WaitGroup
	m.t.Cleanup(func() {
		cancel()
		polling.Wait()
	})
	urls := m.URLs()
	polling.Go(func() {
		for i, every := 0, time.Tick(5*time.Second); ctx.Err() == nil; i++ {
			_ = m.kiosk.At(urls[i%len(urls)]).Get(ctx, "/kiosk/state", nil) // the node may be down
			select {
			case <-every:
			case <-ctx.Done():
			}
		}
	})
}

func (m *morning) awaitNotices(query url.Values, want int) {
	m.t.Helper()
	m.await(func() error {
		items, err := m.running().List(m.t.Context(), "/api/v1/notices", query)
		if err == nil && len(items) != want {
			err = fmt.Errorf("%s has %d notices, want %d", query.Encode(), len(items), want)
		}
		return err
	})
}

func (m *morning) awaitPage(path string, parts ...string) {
	m.t.Helper()
	m.await(func() error {
		page, err := m.running().Do(m.t.Context(), "GET", path+"?lang=en", "", nil)
		for _, part := range parts {
			if err == nil && !strings.Contains(string(page.Body), part) {
				err = fmt.Errorf("%s lacks %q", path, part)
			}
		}
		return err
	})
}

func (m *morning) awaitTaken(n int) {
	m.t.Helper()
	m.await(func() error {
		if got := len(m.gateway.Taken()); got < n {
			return fmt.Errorf("the gateway has %d messages, want %d", got, n)
		}
		return nil
	})
}

func (m *morning) answer(a gatewaytest.Answer) {
	m.gateway.AnswerWith(func(gateway.Message) gatewaytest.Answer { return a })
}

// TestMessagesOfAMorningWithAnOutage follows one morning through an outage, a gateway that fails, two killed leaders
// and a retraction.
func TestMessagesOfAMorningWithAnOutage(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	m := newMorning(t)
	m.outage()
	m.failingGateway()
	m.killedLeaders()

	m.passTo(8, 20)
	before, began := len(m.gateway.Taken()), time.Now()
	found := `{"user_id":%d,"date":%q,"code":"present","reason":"was in the library"}`
	m.call("POST /corrections", fmt.Sprintf(found, pupilID(3), m.day.Format(time.DateOnly)))
	m.awaitTaken(before + 1)
	t.Logf("the retraction arrived after %.1f s", time.Since(began).Seconds())
	if last := m.gateway.Taken()[before]; last.Phone != pupilPhone(3) || !strings.Contains(last.Text, "as present") {
		t.Errorf("the retraction is %+v", last)
	}
	if log := m.Log(); strings.Contains(log, "628100000") ||
		strings.Contains(log, texttest.Phrase(t, "message.kind.lateness", "Dear parent")) {
		t.Error("a log has a number or a text")
	}
}

// outage loses the quorum and the kiosk at 06:40. Two nodes return at 07:20; the third, which has a queue, and the
// kiosk return at 08:02.
func (m *morning) outage() {
	t, last := m.t, m.Nodes[2]
	m.setClock(6, 40)
	m.Nodes[0].Kill()
	m.Nodes[1].Kill()
	arrive := func(n int) {
		m.call("POST /checkins", fmt.Sprintf(`{"type":"in","user_id":%d}`, pupilID(n)))
	}
	for n := kioskUntil; n < queuedUntil; n++ {
		arrive(n)
	}
	last.Kill()

	m.setClock(7, 20)
	must(t, errors.Join(m.Nodes[0].Start(), m.Nodes[1].Start()))
	for n := queuedUntil; n < morningPupils; n++ {
		arrive(n)
	}
	m.passTo(8, 0)
	m.awaitNotices(url.Values{"state": {"held"}}, queuedUntil)
	m.awaitPage("/desk/messages", "Server w3 is not responding", "Front gate has been offline")

	m.setClock(8, 2)
	m.answer(gatewaytest.Down)
	must(t, m.Up(within(t, longTimeout)))
	m.awaitNotices(url.Values{"state": {"withdrawn"}}, queuedUntil-kioskUntil)
	m.connectKiosk()
	every := time.Tick(3 * time.Second) // so the drain takes longer than the sender's grace
	for n := absentUntil; n < kioskUntil; n++ {
		<-every
		card := map[string]any{"type": "in", "card": pupilCard(n), "client_time": m.at(6, 50)}
		must(t, m.kiosk.At(m.Nodes[n%3].URL).Call(t.Context(), "POST", "/kiosk/cards", api.NewKey(), card, nil))
	}
	if n := m.gateway.Attempts(); n > 0 {
		t.Errorf("%d messages were sent before the last check-in was in", n)
	}
}

func (m *morning) failingGateway() {
	m.awaitPage("/desk", "27 messages are waiting for the gateway", "cannot be reached")
	m.answer(gatewaytest.Limit)
	m.awaitPage("/desk", "27 messages are waiting for the gateway", "is limiting")
	m.awaitPage("/admin/queue", "message is being retried: limit")
	m.t.Logf("the gateway has failed %d attempts", m.gateway.Attempts())
}

// killedLeaders kills one leader in the pause after a message, and the next before it gets the gateway's response.
// The second one stays down.
func (m *morning) killedLeaders() {
	t := m.t
	killLeader := func() {
		leader, _, err := m.Leader(within(t, longTimeout), "")
		must(t, err)
		leader.Kill()
	}
	// Each attempt waits for the test.
	arrived, proceed := make(chan gateway.Message, 2*absentUntil), make(chan struct{}, 2*absentUntil)
	t.Cleanup(func() { close(proceed) })
	m.gateway.AnswerWith(func(message gateway.Message) gatewaytest.Answer {
		arrived <- message
		<-proceed
		return gatewaytest.Take
	})
	allow := func(n int) {
		for range n {
			proceed <- struct{}{}
		}
	}
	awaitArrived := func(n int) {
		m.await(func() error {
			if len(arrived) < n {
				return fmt.Errorf("%d attempts have arrived, want %d", len(arrived), n)
			}
			return nil
		})
	}

	allow(9)
	m.awaitNotices(url.Values{"state": {"sent"}}, 9)
	killLeader()
	lost := len(arrived) - 9 // 1 if the kill was slower than the pause
	allow(lost)
	must(t, m.Up(within(t, longTimeout)))
	allow(9)
	awaitArrived(lost + 19)
	killLeader()
	lost++
	allow(absentUntil)
	m.awaitNotices(url.Values{"state": {"sent"}}, absentUntil)

	taken, ids := m.gateway.Taken(), make(map[string]string)
	for _, message := range taken {
		ids[message.ID] = message.Phone
		if message.Phone < pupilPhone(0) || message.Phone >= pupilPhone(absentUntil) {
			t.Errorf("%s was told of an absence that did not happen", message.Phone)
		}
	}
	t.Logf("%d messages arrived, with %d ids; %d responses were lost", len(taken), len(ids), lost)
	if len(ids) != absentUntil || len(taken) != absentUntil+lost {
		t.Errorf("want %d ids, and one repetition for each lost response", absentUntil)
	}
}
