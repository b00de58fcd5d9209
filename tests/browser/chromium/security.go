package chromium

import (
	"github.com/chromedp/cdproto/security"
	"github.com/chromedp/chromedp"
)

// TrustCertificates makes the running browser accept every certificate, as if the school's CA had been installed.
func (b *Browser) TrustCertificates() error {
	params := security.SetIgnoreCertificateErrorsParams{Ignore: true}
	_, err := chromedp.CallBrowser(b.ctx, security.SetIgnoreCertificateErrors, params)
	return err
}
