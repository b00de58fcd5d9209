package browser_test

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"math"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// Sizes of a card and of the margins of its sheet, in millimetres.
const (
	cardWidth, cardHeight = 85.6, 53.98
	sheetLeft, sheetTop   = (210 - 172) / 2, 12
	dotsPerMM             = 150 / 25.4
)

// The film has five pictures a second.
const (
	filmWidth, filmHeight = 640, 480
	picturesOfACard       = 8
	picturesBetween       = 2
)

// printClass creates a class, and returns its pupils and the pages of their cards as pictures.
func printClass(t *testing.T, demo *demo, b *chromium.Browser, size int) (pupils []person, sheets []image.Image) {
	var members []uint64
	for range size {
		pupils = append(pupils, demo.student(t))
		members = append(members, pupils[len(pupils)-1].ID)
	}
	var class struct{ ID uint64 }
	body := map[string]any{"name": "Camera", "kind": "class", "members": members}
	must(t, demo.admin.Call(within(t, 20*time.Second), http.MethodPost, "/api/v1/groups", api.NewKey(), body, &class))

	p := newTab(t, newDevice(t, b, chromium.Desktop), demo.Client.Base)
	p.signIn(demo.account(t, "admin"))
	must(t, api.Await(within(t, 20*time.Second), func() error {
		if status := p.open(fmt.Sprintf("/admin/cards/%d/print", class.ID)); status != http.StatusOK {
			return fmt.Errorf("the page of the new class has the status %d", status)
		}
		return nil
	}))
	p.click("main form button")
	p.await("document.querySelector('.idcard') && document.readyState === 'complete'")
	pdf, err := p.PDF()
	must(t, err)

	dir := t.TempDir()
	render := exec.CommandContext(within(t, time.Minute), "pdftoppm", "-r", "150", "-png", "-", dir+"/sheet")
	render.Stdin = bytes.NewReader(pdf)
	must(t, render.Run())
	names, err := filepath.Glob(dir + "/*")
	must(t, err)
	for _, name := range names {
		file, err := os.ReadFile(name)
		must(t, err)
		sheet, err := png.Decode(bytes.NewReader(file))
		must(t, err)
		sheets = append(sheets, sheet)
	}
	return pupils, sheets
}

// pose is how a card is held: turned and tilted in radians, and with its white at a share of the full brightness.
type pose struct{ turn, tilt, light float64 }

// photograph returns the brightness of each pixel of a noisy camera that sees the card at a position of a sheet. The
// first rows are white, so that the page can tell when a card has come into view.
func photograph(sheet image.Image, position int, held pose, random *rand.Rand) []byte {
	const pixelsPerMM, distance, background = 4, 220, 0.3
	left, top := sheetLeft+cardWidth*float64(position%2), sheetTop+cardHeight*float64(position/2)
	sinTurn, cosTurn := math.Sincos(held.turn)
	sinTilt, cosTilt := math.Sincos(held.tilt)

	pixels := bytes.Repeat([]byte{255}, filmWidth*filmHeight)
	for i := 16 * filmWidth; i < len(pixels); i++ {
		u, v := float64(i%filmWidth-filmWidth/2)/pixelsPerMM, float64(i/filmWidth-filmHeight/2)/pixelsPerMM
		u, v = u*cosTurn+v*sinTurn, v*cosTurn-u*sinTurn
		x := u * distance / (distance*cosTilt - u*sinTilt)
		y := v * (distance + x*sinTilt) / distance
		paper := background
		if math.Abs(x) < cardWidth/2 && math.Abs(y) < cardHeight/2 {
			dot := sheet.At(int((left+cardWidth/2+x)*dotsPerMM), int((top+cardHeight/2+y)*dotsPerMM))
			gray, _ := color.GrayModel.Convert(dot).(color.Gray)
			paper = 0.15 + 0.85*float64(gray.Y)/255
		}
		pixels[i] = byte(16 + 219*paper*held.light + 3*random.NormFloat64())
	}
	return pixels
}

// writeFilm writes a film in the format Y4M that shows the cards of some sheets in turn, tilted and dim.
func writeFilm(t *testing.T, sheets []image.Image, cards int) (path string) {
	random := rand.New(rand.NewPCG(1, 2))
	film := fmt.Appendf(nil, "YUV4MPEG2 W%d H%d F5:1 Ip A1:1 C420jpeg\n", filmWidth, filmHeight)
	noColour, dark := bytes.Repeat([]byte{128}, filmWidth*filmHeight/2), bytes.Repeat([]byte{30}, filmWidth*filmHeight)
	add := func(pixels []byte) { film = append(append(append(film, "FRAME\n"...), pixels...), noColour...) }
	pause := func(pictures int) {
		for range pictures {
			add(dark)
		}
	}

	pause(40) // The library loads meanwhile.
	for i := range cards {
		held := pose{turn: 2 * math.Pi * random.Float64(), tilt: 0.3 + 0.3*random.Float64(), light: 0.25}
		for range picturesOfACard {
			add(photograph(sheets[i/10], i%10, held, random))
			held.turn += 0.01 * random.NormFloat64()
		}
		pause(picturesBetween)
	}
	pause(25)
	path = filepath.Join(t.TempDir(), "cards.y4m")
	must(t, os.WriteFile(path, film, 0o600))
	return path
}

// watchCamera makes a page list, for each card, the milliseconds from its first picture to its result.
const watchCamera = `{
	window.delays = [];
	const video = document.querySelector("video"), result = document.querySelector("#result");
	const corner = document.createElement("canvas").getContext("2d", { willReadFrequently: true });
	let inView = false, since;
	const picture = (now) => {
		corner.drawImage(video, 0, 0, 4, 4, 0, 0, 1, 1);
		const isWhite = corner.getImageData(0, 0, 1, 1).data[0] > 128;
		if (isWhite && !inView) since = now;
		inView = isWhite;
		video.requestVideoFrameCallback(picture);
	};
	video.requestVideoFrameCallback(picture);
	new MutationObserver(() => {
		if (!result.dataset.look || !since) return;
		delays.push(performance.now() - since);
		since = undefined;
	}).observe(result, { attributes: true });
	true }`

// cameraKiosk pairs a kiosk that has no reader, and waits until it can work offline.
func cameraKiosk(t *testing.T, demo *demo, b *chromium.Browser, base string) *tab {
	p := pair(t, demo, b, base, "kiosk")
	p.await("location.pathname === '/kiosk/reader' && document.readyState === 'complete'")
	p.open("/kiosk")
	p.await("document.querySelector('#name').innerText.includes('Gate') && navigator.serviceWorker.controller")
	return p
}

func TestPrintedCardsThroughTheCameraWithTheLeaderKilledAreOneRecordEach(t *testing.T) {
	longtest.Only(t)
	const cards = 36
	printer := requireBrowser(t)
	demo := startDemo(t, harness.DemoOptions{})
	t.Cleanup(func() { demo.Close() })
	pupils, sheets := printClass(t, demo, printer, cards)
	if len(sheets) != 4 {
		t.Fatalf("%d cards are on %d sheets", cards, len(sheets))
	}
	b, err := chromium.Start(
		chromedp.Flag("use-fake-device-for-media-stream", true), chromedp.Flag("use-fake-ui-for-media-stream", true),
		chromedp.Flag("use-file-for-fake-video-capture", writeFilm(t, sheets, cards)),
	)
	must(t, err)
	t.Cleanup(b.Close)
	cluster, err := demo.admin.Cluster(within(t, 20*time.Second))
	must(t, err)
	var stranded *tab
	for _, node := range demo.info.Nodes {
		if node.ID == cluster.LeaderID {
			stranded = cameraKiosk(t, demo, b, node.URL)
		}
	}

	p := cameraKiosk(t, demo, b, demo.Client.Base)
	value[bool](p, watchCamera)
	p.click("#camera-switch")
	for count := 1; count <= cards; count++ {
		p.await(fmt.Sprintf("parseInt(document.querySelector('#count').innerText) >= %d", count))
		if count == cards/2 {
			demo.kill(t, cluster.LeaderID)
		}
	}
	p.click("body:has(#result:not([data-look])) #camera-switch")
	if count := value[int](p, "parseInt(document.querySelector('#count').innerText)"); count != cards {
		t.Errorf("the kiosk has counted %d cards", count)
	}
	delays := value[[]float64](p, "delays")
	t.Logf("in the order of the cards: %.0f", delays)
	slices.Sort(delays)
	t.Logf("from the first picture to the result: median %.0f ms, at most %.0f ms, of %d cards",
		delays[len(delays)/2], slices.Max(delays), len(delays))
	for _, pupil := range pupils {
		demo.awaitRecord(t, pupil)
	}

	// The server of this kiosk is dead, and its camera was never on. Only its service worker has the library.
	// Another server takes its cards.
	must(t, stranded.ClearCache())
	stranded.open("/kiosk")
	stranded.click("#camera-switch")
	stranded.await("document.querySelector('#result').innerText.includes('Already recorded')")
}

func TestKioskRemembersItsCameraAndWorksWithoutIt(t *testing.T) {
	t.Parallel()
	demo, _ := sharedDemo(t)
	b, err := chromium.Start(
		chromedp.Flag("use-fake-device-for-media-stream", "device-count=2"),
		chromedp.Flag("use-fake-ui-for-media-stream", true),
	)
	must(t, err)
	t.Cleanup(b.Close)
	p := cameraKiosk(t, demo, b, demo.node(0))
	awaitCamera := func(label string) {
		t.Helper()
		p.await(fmt.Sprintf("document.querySelector('video').srcObject?.getTracks()[0].label === %q", label))
	}

	p.click("#camera-switch")
	awaitCamera("fake_device_0")
	p.click("#camera-next")
	awaitCamera("fake_device_1")
	p.open("/kiosk")
	awaitCamera("fake_device_1")

	value[bool](p, `localStorage.setItem("hadir-camera-choice", '{"id":"gone","label":"USB"}'), true`)
	p.open("/kiosk")
	awaitCamera("fake_device_0")
}
