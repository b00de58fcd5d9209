package system_test

import (
	"net/http"
	"net/url"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/browser/replicas"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// phoneNetwork is the script that moves the other end of schoolNetwork's link into a namespace of its own.
const phoneNetwork = `mount --mkdir -t tmpfs none /run/netns
ip netns add phone
ip link set switch netns phone
ip -n phone link set switch addrgenmode none
ip -n phone addr add 192.168.1.50/24 dev switch
ip -n phone link set switch up
ip -n phone link set lo up
until ip -n phone link | grep -q "state UP" && ip link | grep -q "state UP"; do sleep 0.05; done`

// startBrowser starts a Chromium that runs until the test ends.
func startBrowser(t *testing.T, options ...chromedp.ExecAllocatorOption) *chromium.Browser {
	t.Helper()
	browser, err := chromium.Start(options...)
	must(t, err)
	t.Cleanup(browser.Close)
	return browser
}

func TestAudienceChecksInFromAnotherNetworkNamespace(t *testing.T) {
	t.Parallel()
	requireBrowser(t)
	if !isolate(t) {
		return
	}
	must(t, call("sh", "-ec", phoneNetwork))
	d := startDemo(t, harness.DemoOptions{Nodes: 3, Port: 8080, Env: []string{"HADIR_AUDIENCE=true"}})
	ctx := within(t, 5*time.Minute)

	laptop, err := startBrowser(t).Device(chromium.Spec{Width: 1280, Height: 720})
	must(t, err)
	page, err := replicas.Open(ctx, laptop, d.Client.Base)
	must(t, err)
	link, err := page.AudienceLink(ctx)
	must(t, err)
	if !strings.HasPrefix(link, "http://"+schoolAddress+":8200/") {
		t.Fatalf("the link is %s, want port 8200 of this machine's address", link)
	}

	inNamespace := chromedp.ModifyCmdFunc(func(cmd *exec.Cmd) {
		wrapped := exec.Command("ip", append([]string{"netns", "exec", "phone"}, cmd.Args...)...)
		cmd.Path, cmd.Args = wrapped.Path, wrapped.Args
	})
	phone := newVisitor(t, startBrowser(t, inNamespace), chromium.Phone, new(int))
	phone.check(page.JoinAudience(ctx, phone.Page))
	phone.await(`!isSecureContext && !crypto.subtle && !navigator.serviceWorker`)
	phone.await(`document.querySelector("#receipt").innerText.includes("this connection has no HTTPS")`)
	for _, fault := range phone.Faults() {
		// Chromium prints this notice for every page without HTTPS.
		if !strings.Contains(fault, "Cross-Origin-Opener-Policy header has been ignored") {
			t.Errorf("the phone's page has an error: %s", fault)
		}
	}

	for _, address := range []string{d.Client.Base, "http://" + schoolAddress + ":8080"} {
		if status, err := phone.Open(address); err == nil {
			t.Errorf("the phone reaches %s, with status %d", address, status)
		}
	}
	checkAdminIsRefused(t, d, link)
}

// checkAdminIsRefused tries an administrator's real credentials at the audience's listener.
func checkAdminIsRefused(t *testing.T, d *harness.Demo, link string) {
	t.Helper()
	u, err := url.Parse(link)
	must(t, err)
	admin, err := d.SignIn(t.Context(), "admin")
	must(t, err)
	outside := admin.At("http://" + u.Host)

	resp := do(t, outside, "POST", "/api/v1/checkins", "", api.CheckIn{Type: "in"})
	if resp.Status != http.StatusUnauthorized {
		t.Errorf("check-in with the administrator's session: %s", resp)
	}
	if resp := do(t, outside, "POST", "/demo/nodes/n1/kill", "", nil); resp.Status != http.StatusNotFound {
		t.Errorf("kill with the administrator's session: %s", resp)
	}
}
