package main

import (
	"bytes"
	"context"
	"fmt"
	"image/jpeg"
	"net/http"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/internal/picture/picturetest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// site is a running school with notes that await their photos.
type site struct {
	*harness.Cluster
	notes []note
}

// note is a request for leave, with its sender at one of the nodes.
type note struct {
	id     uint64
	sender api.Client
}

// startSite starts some nodes with additional environment variables.
func startSite(ctx context.Context, c config, dir string, nodes int, env ...string) (*site, error) {
	cluster, err := harness.New(harness.Options{Bin: c.bin, Dir: dir, Nodes: nodes, Students: c.people, ClassSize: 36})
	if err != nil {
		return nil, err
	}
	for _, n := range cluster.Nodes {
		n.SetProgram(c.bin, env...)
	}

	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	if err := cluster.Up(ctx); err != nil {
		defer cluster.Close()
		return nil, fmt.Errorf("%w\n%s", err, cluster.Log())
	}
	return &site{Cluster: cluster}, nil
}

// addNotes lets some pupils request n notes in turn. Consecutive notes belong to different pupils and nodes.
func (s *site) addNotes(ctx context.Context, pupils, n int) error {
	senders := make([]api.Client, pupils)
	for i := range senders {
		sender, err := s.Admin.SignIn(ctx, harness.StudentEmail(i), harness.StudentPassword)
		if err != nil {
			return err
		}
		senders[i] = sender
	}

	request := map[string]string{"code": "sick", "first": time.Now().Format(time.DateOnly)}
	for i := range n {
		var created struct{ ID uint64 }
		sender := senders[i%pupils]
		if err := sender.Call(ctx, http.MethodPost, "/api/v1/notes", api.NewKey(), request, &created); err != nil {
			return err
		}
		s.notes = append(s.notes, note{created.ID, sender.At(s.Nodes[i%len(s.Nodes)].URL)})
	}
	return s.Healthy(ctx)
}

func (n note) addPhoto(ctx context.Context, file []byte) error {
	return n.sender.AddPhoto(ctx, api.NewKey(), n.id, file)
}

// letter returns the file of a photo, as a browser scales it down or as a camera writes it. Each seed gives another
// one, so that a backup cannot compress them together.
func letter(isUnscaled bool, seed int) ([]byte, error) {
	width, height := 1600, 1200
	if isUnscaled {
		width, height = 4032, 3024
	}
	var b bytes.Buffer
	if err := jpeg.Encode(&b, picturetest.Letter(width, height, uint64(seed)), &jpeg.Options{Quality: 90}); err != nil {
		return nil, err
	}
	return picturetest.Oriented(b.Bytes(), 6), nil
}

// term returns the highest Raft term of all nodes.
func (s *site) term(ctx context.Context) (highest uint64, _ error) {
	for _, n := range s.Nodes {
		status, err := s.At(n).Cluster(ctx)
		if err != nil {
			return 0, err
		}
		highest = max(highest, status.Term)
	}
	return highest, nil
}
