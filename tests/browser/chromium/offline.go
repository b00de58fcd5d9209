package chromium

import (
	"errors"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/network"
)

// holdFrames keeps a WebSocket's outgoing frames in the page while it is offline. Chromium 156 would hold them itself.
// But if it holds frames in both directions, and the server then closes the connection, its network service crashes on
// the return to online, and every device loses its cookies.
const holdFrames = `{
	const send = WebSocket.prototype.send;
	WebSocket.prototype.send = function (data) {
		if (navigator.onLine) return send.call(this, data);
		addEventListener("online", () => this.readyState === this.OPEN && this.send(data), { once: true });
	};
}`

// SetOffline cuts or restores the network connection, also for the service worker.
func (p *Page) SetOffline(offline bool) error {
	// The page knows that it is offline for at least as long as it is, because holdFrames relies on that.
	if offline {
		return errors.Join(p.reportOffline(true), p.blockRequests(true))
	}
	return errors.Join(p.blockRequests(false), p.reportOffline(false))
}

// reportOffline sets navigator.onLine.
func (p *Page) reportOffline(offline bool) error {
	return call(p, network.OverrideNetworkState, network.OverrideNetworkStateParams{
		Offline: offline, DownloadThroughput: -1, UploadThroughput: -1,
	})
}

func (p *Page) blockRequests(offline bool) error {
	type params struct {
		network.EmulateNetworkConditionsByRuleParams
		Offline bool `json:"offline"` // Chromium 148 requires it; later versions have it in each rule
	}
	emulate := cdp.Command[params, network.EmulateNetworkConditionsByRuleResult]{
		Method: network.CommandEmulateNetworkConditionsByRule,
	}
	rule := &network.Conditions{Offline: offline, DownloadThroughput: -1, UploadThroughput: -1}
	rules := network.EmulateNetworkConditionsByRuleParams{
		MatchedNetworkConditions: []*network.Conditions{rule}, EmulateOfflineServiceWorker: &offline,
	}
	return call(p, emulate, params{rules, offline})
}
