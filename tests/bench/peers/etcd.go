package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// record is as large as the JSON of a check-in.
const record = `{"user_id":%d,"type":"in","timestamp":"2026-12-18T07:00:00.000Z","device_id":"gate-1","lat":-6.2008,"lon":106.8451,"note":"%060d"}`

// startEtcd starts three members with their default settings.
func startEtcd(ctx context.Context, dir string) (*cluster, error) {
	base, err := ports.Free(6)
	if err != nil {
		return nil, err
	}
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	var endpoints, peers []string
	for i := range 3 {
		endpoints = append(endpoints, "http://"+ports.Loopback(base+i))
		peers = append(peers, fmt.Sprintf("n%d=http://%s", i, ports.Loopback(base+3+i)))
	}
	c := &cluster{}
	c.stop = func() {
		for _, p := range c.procs {
			p.Kill()
		}
	}
	for i, url := range endpoints {
		_, peer, _ := strings.Cut(peers[i], "=")
		p, err := harness.Start("etcd", self, []string{
			asEtcd, "--name", fmt.Sprint("n", i), "--data-dir", filepath.Join(dir, fmt.Sprint("n", i)), "--log-level", "error",
			"--listen-client-urls", url, "--advertise-client-urls", url, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
			"--initial-cluster", strings.Join(peers, ","),
		}, nil)
		if err != nil {
			c.stop()
			return nil, err
		}
		c.procs = append(c.procs, p)
		c.nodes = append(c.nodes, api.Client{HTTP: http.DefaultClient, Base: url})
	}
	// Three clients know all members and go from one to the next, as etcd's own benchmark does.
	clients := make([]*clientv3.Client, 3)
	for i := range clients {
		if clients[i], err = clientv3.New(clientv3.Config{Endpoints: endpoints, DialTimeout: 5 * time.Second, Logger: zap.NewNop()}); err != nil {
			c.stop()
			return nil, err
		}
	}
	kill := c.stop
	c.stop = func() {
		for _, client := range clients {
			client.Close() //nolint:errcheck // the measurement is over
		}
		kill()
	}
	var people atomic.Int64
	send := func(ctx context.Context, client int) (int, error) {
		person := people.Add(1)
		key := fmt.Sprintf("user/%d/%d", person, time.Now().Unix()/300)
		r, err := clients[client%len(clients)].Txn(ctx).
			If(clientv3.Compare(clientv3.CreateRevision(key), "=", 0)).
			Then(clientv3.OpPut(key, fmt.Sprintf(record, person, 0))).
			Else(clientv3.OpGet(key)).
			Commit()
		switch {
		case err != nil:
			return 0, err
		case r.Succeeded:
			return http.StatusCreated, nil
		}
		return http.StatusConflict, nil
	}
	c.send = func(int) func(context.Context, int) (int, error) { return send }
	c.leader = func(ctx context.Context) (int, error) {
		for i, url := range endpoints {
			s, err := clients[0].Status(ctx, url)
			if err == nil && s.Leader == s.Header.MemberId {
				return i, nil
			}
		}
		return 0, errors.New("no member leads")
	}
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	if err := api.Await(ctx, func() error { _, err := c.leader(ctx); return err }); err != nil {
		c.stop()
		return nil, fmt.Errorf("%w: %s", err, c.procs[0].Stderr)
	}
	return c, nil
}
