package api

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestCredentialsWaitForTheServersAnswerAboutHTTPS(t *testing.T) {
	t.Parallel()
	for status, want := range map[int]string{
		http.StatusTemporaryRedirect: "use https://absen.lan:8443",
		http.StatusBadRequest:        "use https://absen.lan:8080",
		http.StatusUnauthorized:      "",
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Authorization") != "" {
				t.Error("the token was sent")
			}
			if status == http.StatusTemporaryRedirect {
				w.Header().Set("Location", "https://absen.lan:8443"+r.URL.Path)
			}
			w.WriteHeader(status)
		}))
		t.Cleanup(server.Close)
		dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, server.Listener.Addr().String())
		}
		c := Client{HTTP: &http.Client{Transport: &http.Transport{DialContext: dial}}, Token: "hd1.secret"}

		err := c.At("http://absen.lan:8080").CheckEncryption(t.Context())
		if (err == nil) != (want == "") || err != nil && !strings.HasSuffix(err.Error(), want) {
			t.Errorf("status %d: got %v, want %q", status, err, want)
		}
		if err := c.At(server.URL).CheckEncryption(t.Context()); err != nil {
			t.Errorf("status %d on loopback: %v", status, err)
		}
	}
}
