package world

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"os"

	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/school/site/home"
)

const FromHomePath = "/admin/home"

// withoutInternet keeps an address that a test has made up on this machine.
var withoutInternet = &http.Client{Transport: &http.Transport{
	DialContext: func(context.Context, string, string) (net.Conn, error) { return nil, os.ErrDeadlineExceeded },
}}

func (w *World) SetHome(way home.Settings) {
	w.T.Helper()
	put, err := home.Item.Put(way)
	if err != nil {
		w.T.Fatal(err)
	}
	w.Node.SetUp(w.T, put)
}

const PublicOrigin = "https://hadir.example.org"

var (
	ForGuardians = home.Settings{IsOpen: true, Address: PublicOrigin}
	ForMembers   = home.Settings{IsOpen: true, Address: PublicOrigin, AdmitsMembers: true}
)

// Outside stores settings, and returns the same world as the visitors of a tunnel reach it.
func (w *World) Outside(way home.Settings) *World {
	w.T.Helper()
	w.SetHome(way)
	server := httptest.NewUnstartedServer(nil)
	server.Config = httpapi.NewServer(http.HandlerFunc(w.API.ServeOutside), w.Config.Log)
	server.Start()
	w.T.Cleanup(server.Close)

	out := *w
	out.URL, out.transport = server.URL, server.Client().Transport
	return &out
}
