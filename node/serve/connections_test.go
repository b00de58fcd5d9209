package serve

import (
	"fmt"
	"log/slog"
	"net"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/redis/redistest"
	"github.com/hadir-school/hadir/tests/ports"
)

func TestCheckConnectionsNamesEachFailureWithoutItsPassword(t *testing.T) {
	node, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close()
	port, err := ports.Free(1)
	if err != nil {
		t.Fatal(err)
	}
	closed := ports.Loopback(port)
	redisAddr := redistest.Start(t, "--user", "hadir", "on", ">right", "+@all").Options().Addr
	log := slog.New(slog.DiscardHandler)

	o := Options{
		Join:      []string{node.Addr().String()},
		RedisURL:  "redis://hadir:right@" + redisAddr,
		ExportURL: []string{"sqlite:///missing/hadir.db"},
	}
	if err := o.CheckConnections(t.Context(), log); err != nil {
		t.Errorf("with working connections: %v", err)
	}

	o.Join = append(o.Join, closed)
	o.RedisURL = "redis://hadir:s3cret@" + redisAddr
	o.ExportURL = []string{"mysql://hadir:s3cret@" + closed + "/hadir"}
	text := fmt.Sprint(o.CheckConnections(t.Context(), log))
	lines, want := strings.Split(text, "\n"), []string{closed, "redis://" + redisAddr, "mysql://" + closed + "/hadir"}
	if len(lines) != len(want) || strings.Contains(text, "s3cret") {
		t.Fatalf("error = %s, want a line for each of %q, without the password", text, want)
	}
	for i, name := range want {
		if !strings.HasPrefix(lines[i], "cannot connect to "+name+": ") {
			t.Errorf("line %q does not name %s", lines[i], name)
		}
	}
}
