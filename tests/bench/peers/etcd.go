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
func startEtcd(ctx context.Context, dir string, on disks) (*cluster, error) {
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
		line := append(on.wrapper(i), self, asEtcd,
			"--name", fmt.Sprint("n", i), "--data-dir", filepath.Join(dir, fmt.Sprint("n", i)), "--log-level", "error",
			"--listen-client-urls", url, "--advertise-client-urls", url,
			"--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
			"--initial-cluster", strings.Join(peers, ","),
		)
		p, err := harness.Start("etcd", line[0], line[1:], nil)
		if err != nil {
			c.stop()
			return nil, err
		}
		c.procs = append(c.procs, p)
		c.nodes = append(c.nodes, api.Client{HTTP: http.DefaultClient, Base: url})
		c.peerAddresses = append(c.peerAddresses, strings.TrimPrefix(peer, "http://"))
	}
	// Three clients know all members and go from one to the next, as etcd's own benchmark does.
	// Three more clients each stay with one member.
	var clients []*clientv3.Client
	for _, known := range [][]string{endpoints, endpoints, endpoints, endpoints[:1], endpoints[1:2], endpoints[2:]} {
		settings := clientv3.Config{Endpoints: known, DialTimeout: 5 * time.Second, Logger: zap.NewNop()}
		client, err := clientv3.New(settings)
		if err != nil {
			c.stop()
			return nil, err
		}
		clients = append(clients, client)
	}
	balanced, pinned := clients[:3], clients[3:]
	kill := c.stop
	c.stop = func() {
		for _, client := range clients {
			client.Close() //nolint:errcheck // the measurement is over
		}
		kill()
	}
	var people atomic.Int64
	put := func(ctx context.Context, client *clientv3.Client) (int, error) {
		person := people.Add(1)
		key := fmt.Sprintf("user/%d/%d", person, time.Now().Unix()/300)
		r, err := client.Txn(ctx).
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
	send := func(ctx context.Context, client int) (int, error) { return put(ctx, balanced[client%len(balanced)]) }
	c.send = func(int) func(context.Context, int) (int, error) { return send }
	c.write = func(ctx context.Context, node int) (int, error) { return put(ctx, pinned[node]) }
	c.term = func(ctx context.Context, node int) (uint64, error) {
		status, err := pinned[node].Status(ctx, endpoints[node])
		if err != nil {
			return 0, err
		}
		return status.RaftTerm, nil
	}
	c.leader = func(ctx context.Context) (int, error) {
		for i, url := range endpoints {
			s, err := clients[0].Status(ctx, url)
			if err == nil && s.Leader == s.Header.MemberId {
				return i, nil
			}
		}
		return 0, errors.New("no member leads")
	}
	if _, err := c.awaitLeader(ctx); err != nil {
		c.stop()
		return nil, fmt.Errorf("%w: %s", err, c.procs[0].Stderr)
	}
	// A client that has dialed before its member listened waits a second before it dials again.
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	for _, client := range pinned {
		if _, err := client.Get(ctx, "ready"); err != nil {
			c.stop()
			return nil, err
		}
	}
	return c, nil
}
