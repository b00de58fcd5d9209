package demo

import (
	"errors"
	"io"
	"log/slog"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	sending "github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/node/sample"
)

func TestGatewayShowsOnlyWhatItHasTaken(t *testing.T) {
	site, err := newSite(slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(newGateway(site))
	defer server.Close()
	endpoint := (&sample.School{GatewayURL: server.URL + gatewayPath}).Messages().Gateway

	var page []byte
	for _, mode := range []string{"down", "limited", "working", "down"} {
		resp, err := server.Client().PostForm(endpoint.URL+"/mode", url.Values{"mode": {mode}})
		if err != nil {
			t.Fatal(err)
		}
		page, err = io.ReadAll(resp.Body)
		if err := errors.Join(err, resp.Body.Close()); err != nil {
			t.Fatal(err)
		}
		err = endpoint.Send(t.Context(), sending.Message{Phone: "6281000000002", Text: "<" + mode + ">"})
		if errors.Is(err, sending.ErrUnavailable) == (mode == "working") {
			t.Errorf("%s: %v", mode, err)
		}
	}
	if got := string(page); !strings.Contains(got, "&lt;working&gt;") || strings.Count(got, "0810-0000-0002") != 1 {
		t.Error(got)
	}
}
