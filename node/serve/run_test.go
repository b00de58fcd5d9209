package serve

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
)

// singleNode returns the options of a new cluster with one node.
func singleNode(t *testing.T) Options {
	t.Helper()
	return Options{
		NodeID: "n1", DataDir: t.TempDir(), AdminEmail: "kepala@sekolah.example", AdminPasswordFile: secretFile(t, "rahasia sekali"),
		HTTPAddr: "127.0.0.1:0", PeerAddr: "127.0.0.1:0", GossipAddr: "127.0.0.1:0", BootstrapExpect: 1,
		RaftMultiplier: 1, TimeZone: "Asia/Makassar", LogLevel: "debug", LogFormat: "json",
	}
}

func secretFile(t *testing.T, secret string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(path, []byte(secret+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// await waits until the log contains a text, and returns the log.
func (l *log) await(t *testing.T, text string) (all string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	err := api.Await(ctx, func() error {
		l.mu.Lock()
		defer l.mu.Unlock()
		if all = l.b.String(); !strings.Contains(all, text) {
			return fmt.Errorf("no %q in the log", text)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestHangupWithoutACertificateIsIgnored(t *testing.T) {
	t.Parallel()
	out, signals := &log{}, make(chan os.Signal, 2)
	url, stop := startWith(t, singleNode(t), out, signals)
	signals <- syscall.SIGHUP
	out.await(t, "ignored SIGHUP")
	signIn(t, url, "rahasia sekali", http.StatusOK)
	if err := stop(); err != nil {
		t.Error(err)
	}
}

func TestChangedFirstStartFlagsAreLogged(t *testing.T) {
	t.Parallel()
	first := singleNode(t)
	first.TimeZoneGiven = true
	for _, tc := range []struct {
		name   string
		change func(*Options)
		want   []string
	}{
		{"first start", func(*Options) {}, nil},
		{"defaults", func(o *Options) {
			o.TimeZone, o.TimeZoneGiven = "Asia/Jakarta", false
			o.AdminEmail, o.AdminPasswordFile = "", ""
		}, nil},
		{"zone and password", func(o *Options) {
			o.TimeZone, o.AdminPasswordFile = "Asia/Jakarta", secretFile(t, "rahasia lain")
		}, []string{"--time-zone applies", "--admin-password-file applies"}},
		{"well-known password", func(o *Options) {
			o.AdminPasswordFile = secretFile(t, "rahasia123!")
		}, []string{"--admin-password-file applies"}},
		{"vote and administrator", func(o *Options) {
			o.NonVoter, o.AdminEmail = true, "wakil@sekolah.example"
		}, []string{"--non-voter applies", "--admin-email applies"}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			o, out := first, &log{}
			tc.change(&o)
			startWith(t, o, out, make(chan os.Signal, 2))
			text := out.await(t, "compared the flags")
			if got := regexp.MustCompile(`--\S+ applies`).FindAllString(text, -1); !slices.Equal(got, tc.want) {
				t.Errorf("got %q, want %q", got, tc.want)
			}
			if strings.Contains(text, "rahasia") {
				t.Error("the log contains a password")
			}
		})
	}
}
