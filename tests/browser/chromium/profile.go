package chromium

import (
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/systeminfo"
	"github.com/chromedp/chromedp"
)

// StartDevice starts a browser with one device, whose storage is in the directory profile. The directory outlives the
// browser, so a later call finds what this browser has written to disk.
func StartDevice(profile string, spec Spec) (*Browser, *Device, error) {
	b, err := Start(chromedp.UserDataDir(profile))
	if err != nil {
		return nil, nil, err
	}
	d, err := b.device(spec)
	if err != nil {
		b.Close()
		return nil, nil, err
	}
	return b, d, nil
}

// Kill ends all processes of the browser as a crash would, so that unwritten data is lost.
func (b *Browser) Kill() error {
	defer b.Close()
	all, err := chromedp.CallBrowser(b.ctx, systeminfo.GetProcessInfo, cdp.Empty{})
	if err != nil {
		return fmt.Errorf("list the browser's processes: %w", err)
	}

	// The main process is listed first, and killed last. The others would save their data when it ends.
	for _, info := range slices.Backward(all.ProcessInfo) {
		process, err := os.FindProcess(int(info.ID))
		if err != nil {
			return err
		}
		if err := process.Kill(); err != nil && !errors.Is(err, os.ErrProcessDone) {
			return fmt.Errorf("kill the browser's %s process: %w", info.Type, err)
		}
	}
	return nil
}
