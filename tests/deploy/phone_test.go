package deploy_test

import (
	"context"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
)

// checkInByPhone checks in with a phone-sized browser over TLS, because browsers allow a location
// and a service worker only on secure pages.
func checkInByPhone(t *testing.T, s *composeProject) {
	t.Helper()
	_, err := chromium.Find()
	if err != nil {
		t.Logf("skipped the check-in by phone: %v", err)
		return
	}
	admin := s.client()
	admin.signIn("admin@hadir.example", s.password)
	status, body := admin.do("POST", "/api/v1/users", api.NewKey(), map[string]string{
		"name": "Siti", "email": "siti@deploy.example", "role": "student", "password": "hanya sementara",
	})
	var user struct{ ID uint64 }
	if err := json.Unmarshal(body, &user); status != 201 || err != nil {
		t.Fatalf("create a student: %d %s", status, body)
	}
	area := map[string]any{"name": "Campus", "latitude": -6.2009, "longitude": 106.8451, "radius_m": 100}
	if status, body := admin.do("POST", "/api/v1/places", api.NewKey(), area); status != 201 {
		t.Fatalf("create the area, without which no page asks for the location: %d %s", status, body)
	}
	// A password from an administrator is temporary, and the pages would ask for a new one.
	student := s.client()
	student.signIn("siti@deploy.example", "hanya sementara")
	change := map[string]string{"current_password": "hanya sementara", "password": "buku gambar baru"}
	if status, body := student.do("POST", fmt.Sprintf("/api/v1/users/%d/password", user.ID), api.NewKey(), change); status != 200 {
		t.Fatalf("change the password: %d %s", status, body)
	}
	// A real phone would trust the certificate authority. This browser trusts the key.
	b, err := chromium.Start(chromedp.Flag("ignore-certificate-errors-spki-list", s.keyHash()))
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	d, err := b.Device(chromium.Phone)
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	if err := d.AllowLocation(true); err != nil {
		t.Fatal(err)
	}
	p, err := d.Page()
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for _, do := range []func() error{
		func() error { return p.SetLocation(-6.2009, 106.8451, 12) },
		func() error { _, err := p.Open(s.url + "/?lang=en"); return err },
		func() error { return p.Type("#login", "siti@deploy.example") },
		func() error { return p.Type("#password", "buku gambar baru") },
		func() error { return p.Click("button.main") },
		func() error { return p.Await(ctx, "document.querySelector('.place')?.dataset.state === 'found'") },
		func() error {
			return p.Await(ctx, "window.isSecureContext && navigator.serviceWorker.controller !== null")
		},
		func() error { return p.Click("[data-kind=in] button") },
		func() error { return p.Await(ctx, "document.querySelector('#receipt')?.dataset.look === 'accepted'") },
	} {
		if err := do(); err != nil {
			t.Fatal(err)
		}
	}
	receipt, err := p.Text("#receipt")
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("receipt on a phone: %.80q", receipt)
	if path := os.Getenv("HADIR_PHONE_PICTURE"); path != "" {
		shot, err := p.Screenshot()
		if err == nil {
			err = os.WriteFile(path, shot, 0o600)
		}
		if err != nil {
			t.Error(err)
		}
	}
}

// keyHash returns the hash of the public key of nginx in the format of Chromium.
func (s *composeProject) keyHash() string {
	s.t.Helper()
	b, err := os.ReadFile(filepath.Join(s.dir, "secrets/tls/server.crt"))
	if err != nil {
		s.t.Fatal(err)
	}
	block, _ := pem.Decode(b)
	cert, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		s.t.Fatal(err)
	}
	sum := sha256.Sum256(cert.RawSubjectPublicKeyInfo)
	return base64.StdEncoding.EncodeToString(sum[:])
}
