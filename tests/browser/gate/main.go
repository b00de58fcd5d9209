// Command gate measures kiosk latency in Chromium against a demo, from the last digit of a card number to the
// displayed result.
//
//	go run ./tests/browser/gate                                   four kiosks, 1 200 pupils in 8 minutes
//	go run ./tests/browser/gate -kiosks 1 -cards 40 -in 1m -kill  the leader is killed at half time
//	go run ./tests/browser/gate -kiosks 1 -cards 80 -in 2m -cut   the network is cut for the middle half
//	go run ./tests/browser/gate -uneven                           each kiosk has another kind of uneven reader
//
// The command fails unless every card scan produces a result and exactly one record.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

var (
	kiosks   = flag.Int("kiosks", 4, "number of kiosks")
	cards    = flag.Int("cards", 1200, "number of pupils, each with one card")
	duration = flag.Duration("in", 8*time.Minute, "time in which they arrive")
	kill     = flag.Bool("kill", false, "kill the leader at half time")
	uneven   = flag.Bool("uneven", false, "type with gaps, and end with two Enters, Tab, nothing or Enter")
	cut      = flag.Bool("cut", false, "cut the network of the kiosks for the middle half of the time")
)

const firstCard = 2_000_000_000

func main() {
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	ctx, cancel := context.WithTimeout(ctx, *duration+3*time.Minute)
	dir, err := os.MkdirTemp("", "hadir-gate-")
	if err == nil {
		err = errors.Join(run(ctx, dir), os.RemoveAll(dir))
	}
	cancel()
	stop()
	if err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, dir string) error {
	bin, err := harness.Build(ctx, dir, false)
	if err != nil {
		return err
	}
	demo, err := harness.StartDemo(ctx, harness.DemoOptions{Bin: bin, Nodes: 3, Info: filepath.Join(dir, "info.json")})
	if demo != nil {
		defer demo.Close()
	}
	if err != nil {
		return err
	}
	admin, err := demo.SignIn(ctx, "admin")
	if err != nil {
		return err
	}
	pupils, err := addPupils(ctx, admin)
	if err != nil {
		return err
	}
	browser, err := chromium.Start()
	if err != nil {
		return err
	}
	defer browser.Close()
	pages := make([]*chromium.Page, *kiosks)
	for i := range pages {
		if pages[i], err = pair(ctx, browser, admin); err != nil {
			return err
		}
	}
	var group errgroup.Group
	for i, page := range pages {
		group.Go(func() error { return feed(ctx, page, i) })
	}
	if *kill {
		group.Go(func() error { return killLeader(ctx, demo, admin) })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	return errors.Join(api.Await(ctx, func() error { return checkRecords(ctx, admin, pupils) }), report(ctx, pages))
}

// addPupils creates the pupils in one group, so that each has an attendance code. It returns their ids.
func addPupils(ctx context.Context, admin api.Client) (ids []uint64, err error) {
	for i := range *cards {
		var created struct{ ID uint64 }
		card := map[string]string{"kind": "card", "value": fmt.Sprint(firstCard + i)}
		body := map[string]any{"name": fmt.Sprint("Siswa ", i), "role": "student", "identifiers": []any{card}}
		if err := admin.Call(ctx, http.MethodPost, "/api/v1/users", api.NewKey(), body, &created); err != nil {
			return nil, err
		}
		ids = append(ids, created.ID)
	}
	body := map[string]any{"name": "Gerbang", "kind": "class", "members": ids}
	return ids, admin.Call(ctx, http.MethodPost, "/api/v1/groups", api.NewKey(), body, nil)
}

// watch makes a page list, for each card, the milliseconds until the frame with its first result and with its decision.
const watch = `{
	const result = document.querySelector("#result");
	window.cards = [];
	let digits = 0;
	addEventListener("keydown", (event) => {
		if (event.key.length === 1 && ++digits % 10 === 0) cards.push({ read: event.timeStamp });
	}, true);
	new MutationObserver(() => {
		const [card, { look }] = [cards.at(-1), result.dataset];
		if (look) requestAnimationFrame(() => {
			card.shown ??= performance.now() - card.read;
			if (look !== "stored") card.decided ??= performance.now() - card.read;
		});
	}).observe(result, { attributes: true });
	true
}`

func pair(ctx context.Context, b *chromium.Browser, admin api.Client) (*chromium.Page, error) {
	var token struct {
		Code string `json:"pairing_code"`
	}
	body := map[string]string{"name": "Gate", "scope": "kiosk"}
	if err := admin.Call(ctx, http.MethodPost, "/api/v1/tokens", api.NewKey(), body, &token); err != nil {
		return nil, err
	}
	device, err := b.Device(chromium.Spec{Width: 1280, Height: 800})
	if err != nil {
		return nil, err
	}
	p, err := device.Page()
	if err != nil {
		return nil, err
	}
	if _, err := p.Open(admin.Base + "/kiosk"); err != nil {
		return nil, err
	}
	if err := errors.Join(
		p.Type("#code", token.Code), p.Click("button.main"), p.Click(`a[href="/kiosk"]`),
		p.Await(ctx, "document.querySelector('#name')?.innerText"),
	); err != nil {
		return nil, err
	}
	_, err = chromium.Eval[bool](p, watch)
	return p, err
}

// feed holds the cards of one kiosk to its reader, at fixed times.
func feed(ctx context.Context, p *chromium.Page, kiosk int) error {
	began := time.Now()
	for i := kiosk; i < *cards; i += *kiosks {
		due := began.Add(*duration * time.Duration(i) / time.Duration(*cards))
		err := clock.Sleep(ctx, clock.System{}, time.Until(due), nil)
		if *cut {
			err = errors.Join(err, p.SetOffline(i >= *cards/4 && i < *cards*3/4))
		}
		if err := errors.Join(err, read(p, kiosk, fmt.Sprint(firstCard+i))); err != nil {
			return err
		}
	}
	return nil
}

// read types a card as the reader of a kiosk does.
func read(p *chromium.Page, kiosk int, card string) error {
	if !*uneven {
		return p.ReadCard(card)
	}
	const ms = time.Millisecond
	endings := [][]string{{"Enter", "Enter"}, {"Tab"}, nil, {"Enter"}}
	return p.ReadUnevenly(card, endings[kiosk%len(endings)], 8*ms, 5*ms, 60*ms, 30*ms, 120*ms)
}

// killLeader ends the leader just before a card.
func killLeader(ctx context.Context, demo *harness.Demo, admin api.Client) error {
	cluster, err := admin.Cluster(ctx)
	if err := errors.Join(err, clock.Sleep(ctx, clock.System{}, *duration/2-20*time.Millisecond, nil)); err != nil {
		return err
	}
	return demo.Control(ctx, admin, cluster.LeaderID, "kill")
}

func checkRecords(ctx context.Context, admin api.Client, pupils []uint64) error {
	items, err := admin.List(ctx, "/api/v1/attendances", map[string][]string{"consistency": {"strong"}})
	records := make(map[uint64]int)
	for _, item := range items {
		var r api.Attendance
		err = errors.Join(err, json.Unmarshal(item, &r))
		records[r.UserID]++
	}
	if i := slices.IndexFunc(pupils, func(id uint64) bool { return records[id] != 1 }); i >= 0 {
		return errors.Join(err, fmt.Errorf("user %d has %d records", pupils[i], records[pupils[i]]))
	}
	fmt.Printf("%d cards, one record each\n", len(pupils))
	return err
}

func report(ctx context.Context, pages []*chromium.Page) error {
	var shown, decided []float64
	for _, p := range pages {
		errLast := p.Await(ctx, "cards.at(-1).shown")
		first, errFirst := chromium.Eval[[]float64](p, "cards.flatMap((card) => card.shown ?? [])")
		final, err := chromium.Eval[[]float64](p, "cards.flatMap((card) => card.decided ?? [])")
		if err := errors.Join(errLast, errFirst, err); err != nil {
			return err
		}
		shown, decided = append(shown, first...), append(decided, final...)
	}
	if len(shown) != *cards || len(decided) == 0 {
		return fmt.Errorf("%d cards had a result, %d a decision", len(shown), len(decided))
	}
	for i, ms := range [][]float64{shown, decided} {
		slices.Sort(ms)
		fmt.Printf("%d %s on the screen: median %.0f ms, p99 %.0f ms, slowest %.0f ms\n",
			len(ms), []string{"results", "decisions"}[i], harness.Median(ms), ms[len(ms)*99/100], slices.Max(ms))
	}
	return nil
}
