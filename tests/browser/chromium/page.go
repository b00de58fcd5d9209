package chromium

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/fetch"
	"github.com/chromedp/cdproto/heapprofiler"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/memory"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/hadir-school/hadir/client/api"
)

// Page is a tab in its own window, so that it counts as visible. It must be used by one goroutine.
type Page struct {
	ctx context.Context
	end context.CancelFunc

	mu     sync.Mutex
	faults []string
	held   chan *Held // nil unless responses are held
	events []uint64
	stream string // node of the latest event stream
}

// actionTimeout bounds one action on a page.
const actionTimeout = 20 * time.Second

func newPage(ctx context.Context, end context.CancelFunc, spec Spec) (*Page, error) {
	p := &Page{ctx: ctx, end: end}
	if err := chromedp.Listen(ctx, p.handleEvent); err != nil {
		return nil, err
	}
	return p, errors.Join(
		call(p, log.Enable, cdp.Empty{}),
		call(p, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: true}),
		p.SetDisplay(spec),
		p.BeforeScripts(holdFrames),
	)
}

// call sends a command of the DevTools protocol and ignores the result.
func call[P, R any](p *Page, cmd cdp.Command[P, R], params P) error {
	ctx, cancel := context.WithTimeout(p.ctx, actionTimeout)
	defer cancel()
	_, err := chromedp.Call(ctx, cmd, params)
	return err
}

// handleEvent records errors of the page, frames of its event stream, and held responses.
func (p *Page) handleEvent(event any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch e := event.(type) {
	case *runtime.EventExceptionThrown:
		text := e.ExceptionDetails.Text
		if thrown := e.ExceptionDetails.Exception; thrown != nil {
			text += " " + thrown.Description
		}
		p.faults = append(p.faults, "exception: "+text)
	case *log.EventEntryAdded:
		// Failed requests are expected. That includes one to a server that is starting, which allows no other origin.
		isBlocked := strings.Contains(e.Entry.Text, "Access-Control-Allow-Origin")
		if e.Entry.Level == log.EntryLevelError && e.Entry.Source != log.EntrySourceNetwork && !isBlocked {
			p.faults = append(p.faults, fmt.Sprintf("%s: %s %s", e.Entry.Source, e.Entry.Text, e.Entry.URL))
		}
	case *network.EventWebSocketFrameReceived:
		var frame struct {
			T, Node string
			Seq     uint64
		}
		switch err := json.Unmarshal(e.Response.PayloadData, &frame); {
		case err == nil && frame.T == "hello":
			p.stream = frame.Node
		case err == nil && frame.T == "event":
			p.events = append(p.events, frame.Seq)
		}
	case *fetch.EventRequestPaused:
		if p.held != nil {
			p.held <- &Held{page: p, id: e.RequestID}
		}
	}
}

// Faults returns the exceptions and policy violations of the page so far.
func (p *Page) Faults() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.faults)
}

// Stream returns the node that serves the latest event stream of the page, or "".
func (p *Page) Stream() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.stream
}

// Events returns the numbers of all events that the page has received, in that order.
func (p *Page) Events() []uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.events)
}

// SetDisplay changes the size and the colour scheme.
func (p *Page) SetDisplay(spec Spec) error {
	scheme := "light"
	if spec.Dark {
		scheme = "dark"
	}
	mobile := spec.Width < 600
	return errors.Join(
		call(p, emulation.SetDeviceMetricsOverride, emulation.SetDeviceMetricsOverrideParams{
			Width: spec.Width, Height: spec.Height, DeviceScaleFactor: cmp.Or(spec.Scale, 1), Mobile: mobile,
		}),
		call(p, emulation.SetTouchEmulationEnabled, emulation.SetTouchEmulationEnabledParams{Enabled: mobile}),
		call(p, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Media: spec.Media,
			Features: []*emulation.MediaFeature{
				{Name: "prefers-color-scheme", Value: scheme}, {Name: "prefers-reduced-motion", Value: "reduce"},
			},
		}),
	)
}

// SetLocation sets the location of the device; accuracy is in metres.
func (p *Page) SetLocation(latitude, longitude, accuracy float64) error {
	return call(p, emulation.SetGeolocationOverride, emulation.SetGeolocationOverrideParams{
		Latitude: &latitude, Longitude: &longitude, Accuracy: &accuracy,
	})
}

// SetTimeZone sets the time zone of the device, such as Asia/Jakarta.
func (p *Page) SetTimeZone(name string) error {
	return call(p, emulation.SetTimezoneOverride, emulation.SetTimezoneOverrideParams{TimezoneID: name})
}

// ShiftClock sets the clock of the device ahead of the real one, in this document and in later ones.
func (p *Page) ShiftClock(ahead time.Duration) error {
	const format = "{ window.realNow ??= Date.now; Date.now = () => realNow() + %d; true }"
	script := fmt.Sprintf(format, ahead.Milliseconds())
	if err := p.BeforeScripts(script); err != nil {
		return err
	}
	_, err := Eval[bool](p, script)
	return err
}

// ClearCache empties the HTTP cache of the browser. The caches of service workers stay.
func (p *Page) ClearCache() error { return call(p, network.ClearBrowserCache, cdp.Empty{}) }

// BeforeScripts runs JavaScript code in each later document, before the document's own JavaScript.
func (p *Page) BeforeScripts(script string) error {
	return call(p, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: script})
}

// Open navigates to an address and returns the status of the response, also of one from the service
// worker.
func (p *Page) Open(address string) (status int, err error) {
	ctx, cancel := context.WithTimeout(p.ctx, actionTimeout)
	defer cancel()
	resp, err := chromedp.Run(ctx, chromedp.NavigateResponse(address))
	if err != nil {
		return 0, fmt.Errorf("open %s: %w", address, err)
	}
	if resp == nil {
		return 0, nil
	}
	return int(resp.Status), nil
}

// Eval returns the value of a JavaScript expression. It waits for promises.
func Eval[T any](p *Page, expression string) (T, error) {
	return EvalWithin[T](p, actionTimeout, expression)
}

// EvalWithin evaluates a long-running JavaScript expression of the test.
func EvalWithin[T any](p *Page, timeout time.Duration, expression string) (T, error) {
	ctx, cancel := context.WithTimeout(p.ctx, timeout)
	defer cancel()
	return chromedp.Run(ctx, chromedp.Evaluate[T](expression, chromedp.EvalAwaitPromise))
}

// Await waits until the page is loaded and a JavaScript expression is true.
func (p *Page) Await(ctx context.Context, expression string) error {
	return api.Await(ctx, func() error {
		ok, err := Eval[bool](p, "document.readyState !== 'loading' && !!("+expression+")")
		if err != nil {
			return err // the page may be navigating
		}
		if !ok {
			return fmt.Errorf("not true: %s", expression)
		}
		return nil
	})
}

// clickPoint scrolls to an element and returns its centre, unless it is disabled or covered by
// another element. Its arguments are the selector, and statements to run if the element can be reached.
const clickPoint = `(() => {
	const el = document.querySelector(%q);
	if (!el || el.disabled) return [];
	el.scrollIntoView({ block: "center", behavior: "instant" });
	const box = el.getBoundingClientRect();
	const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
	if (!el.contains(document.elementFromPoint(x, y))) return [];
	%s
	return [x, y];
})()`

// guardClick records whether the next click hits the element el, and cancels a click that misses it. A live page may
// move before the click arrives. The click would then follow another link, or open a dialog that covers the element.
const guardClick = `window.pressed = false;
	removeEventListener("click", window.clickGuard, true);
	window.clickGuard = (event) => {
		window.pressed = event.composedPath().includes(el);
		if (window.pressed) return;
		event.preventDefault();
		event.stopImmediatePropagation();
	};
	addEventListener("click", window.clickGuard, { once: true, capture: true });`

// pressed is also true on the page that the click has opened.
const pressed = "window.pressed !== false"

// Click waits until an element can be clicked, and clicks it.
func (p *Page) Click(selector string) error {
	ctx, cancel := context.WithTimeout(p.ctx, actionTimeout)
	defer cancel()
	err := api.Await(ctx, func() error {
		at, err := Eval[[]float64](p, fmt.Sprintf(clickPoint, selector, guardClick))
		if err != nil {
			return err
		}
		if len(at) != 2 {
			return errors.New("it is missing, disabled or covered")
		}
		if err := chromedp.Do(ctx, chromedp.MouseClickXY(at[0], at[1])); err != nil {
			return err
		}
		// The page may have moved in the meantime.
		if hit, err := Eval[bool](p, pressed); err == nil && !hit {
			return errors.New("it has moved")
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("click %s: %w", selector, err)
	}
	return nil
}

// Hover moves the pointer to an element.
func (p *Page) Hover(selector string) error {
	at, err := Eval[[]float64](p, fmt.Sprintf(clickPoint, selector, ""))
	if err != nil {
		return err
	}
	if len(at) != 2 {
		return fmt.Errorf("%s is missing, disabled or covered", selector)
	}
	return call(p, input.DispatchMouseEvent, input.DispatchMouseEventParams{Type: "mouseMoved", X: at[0], Y: at[1]})
}

// takesFocus focuses an element, and reports whether that has worked. A hidden or disabled one takes no focus.
const takesFocus = `(() => {
	const el = document.querySelector(%q);
	el?.focus();
	return document.activeElement === el;
})()`

// Type waits for a field, and types text into it. It uses no node ids, which Chromium revokes when a page has loaded.
func (p *Page) Type(selector, text string) error {
	ctx, cancel := context.WithTimeout(p.ctx, actionTimeout)
	defer cancel()

	err := p.Await(ctx, fmt.Sprintf(takesFocus, selector))
	if err == nil {
		err = chromedp.Do(ctx, chromedp.KeyEvent(text))
	}
	if err != nil {
		return fmt.Errorf("type into %s: %w", selector, err)
	}
	return nil
}

// ReadCard types like a USB reader, wherever the focus is. The keys have times 5 ms apart, however slow the machine is.
func (p *Page) ReadCard(text string) error {
	return p.ReadUnevenly(text, []string{"Enter"}, 5*time.Millisecond)
}

// ReadUnevenly types a card like a reader, with other keys at the end, and with gaps between the keys that repeat. The
// last key is now.
func (p *Page) ReadUnevenly(text string, ending []string, gaps ...time.Duration) error {
	keys := append(strings.Split(text, ""), ending...)
	now := time.Now()
	for i := range keys {
		now = now.Add(-gaps[i%len(gaps)])
	}
	for i, key := range keys {
		now = now.Add(gaps[i%len(gaps)])
		at := input.TimeSinceEpoch(float64(now.UnixMilli()) / 1000)
		press := input.DispatchKeyEventParams{Type: "keyDown", Key: key, Timestamp: at}
		press.Text = strings.NewReplacer("Enter", "\r", "Tab", "").Replace(key)
		if err := call(p, input.DispatchKeyEvent, press); err != nil {
			return fmt.Errorf("read card %s: %w", text, err)
		}
	}
	return nil
}

// Text returns the visible text of an element, or "" if there is none.
func (p *Page) Text(selector string) (string, error) {
	text, err := Eval[string](p, fmt.Sprintf("document.querySelector(%q)?.innerText ?? ''", selector))
	return strings.TrimSpace(text), err
}

// Size collects garbage, and returns the number of DOM nodes, including detached ones, and the bytes of the JavaScript
// heap.
func (p *Page) Size() (nodes, heap int64, err error) {
	if err := call(p, heapprofiler.CollectGarbage, cdp.Empty{}); err != nil {
		return 0, 0, err
	}
	ctx, cancel := context.WithTimeout(p.ctx, actionTimeout)
	defer cancel()
	counters, errCounters := chromedp.Call(ctx, memory.GetDOMCounters, cdp.Empty{})
	usage, errUsage := chromedp.Call(ctx, runtime.GetHeapUsage, cdp.Empty{})
	if err := errors.Join(errCounters, errUsage); err != nil {
		return 0, 0, err
	}
	return counters.Nodes, int64(usage.UsedSize), nil
}

// Screenshot returns the visible part of the page as PNG.
func (p *Page) Screenshot() ([]byte, error) {
	ctx, cancel := context.WithTimeout(p.ctx, actionTimeout)
	defer cancel()
	shot, err := chromedp.Call(ctx, page.CaptureScreenshot, page.CaptureScreenshotParams{Format: page.CaptureScreenshotFormatPng})
	return shot.Data, err
}

// printTimeout bounds a print. It is a computation, which takes ten times as long on a busy machine.
const printTimeout = 2 * time.Minute

// PDF returns the page as it is printed, on the paper that its style sheet names. It leaves out the tags for screen
// readers, which are two thirds of the file of a recap.
func (p *Page) PDF() ([]byte, error) {
	ctx, cancel := context.WithTimeout(p.ctx, printTimeout)
	defer cancel()
	params := page.PrintToPDFParams{PreferCSSPageSize: new(true), GenerateTaggedPDF: new(false)}
	printed, err := chromedp.Call(ctx, page.PrintToPDF, params)
	if err != nil {
		return nil, err
	}
	return printed.Data, nil
}

// FullScreenshot returns the whole page as PNG, up to maxHeight CSS pixels. It sets the display to
// spec afterwards.
func (p *Page) FullScreenshot(spec Spec, maxHeight int64) ([]byte, error) {
	height, err := Eval[int64](p, "document.documentElement.scrollHeight")
	if err != nil {
		return nil, err
	}
	tall := spec
	tall.Height = max(spec.Height, min(height, maxHeight))
	if err := p.SetDisplay(tall); err != nil {
		return nil, err
	}
	shot, err := p.Screenshot()
	return shot, errors.Join(err, p.SetDisplay(spec))
}

// Held is a response that the browser has received and the page has not.
type Held struct {
	page *Page
	id   fetch.RequestID
}

// Hold holds back responses to requests whose address matches a pattern, in which * matches any
// text.
func (p *Page) Hold(pattern string) (<-chan *Held, error) {
	p.mu.Lock()
	p.held = make(chan *Held, 16)
	held := p.held
	p.mu.Unlock()
	return held, call(p, fetch.Enable, fetch.EnableParams{
		Patterns: []*fetch.RequestPattern{{URLPattern: pattern, RequestStage: fetch.RequestStageResponse}},
	})
}

// Drop reports a broken connection to the page instead of the response, and stops holding
// responses.
func (h *Held) Drop() error {
	return errors.Join(
		call(h.page, fetch.FailRequest, fetch.FailRequestParams{RequestID: h.id, ErrorReason: network.ErrorReasonConnectionReset}),
		call(h.page, fetch.Disable, cdp.Empty{}),
	)
}
