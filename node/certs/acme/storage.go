package acme

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"net/http"
	"strings"

	"github.com/caddyserver/certmagic"
	rfc8555 "github.com/mholt/acmez/v3/acme"
	"go.uber.org/zap"

	"github.com/hadir-school/hadir/school/site/items"
)

// ChallengePath is the path prefix at which a CA requests the response to an HTTP-01 challenge.
const ChallengePath = "/.well-known/acme-challenge/"

// Answer responds to a request for the HTTP-01 challenge of any node's order.
func (c *Client) Answer(w http.ResponseWriter, r *http.Request) {
	files, _, err := storage{c.Items}.read(r.Context())
	if err != nil {
		http.Error(w, "cannot read the challenge: the cluster has no leader", http.StatusServiceUnavailable)
		return
	}
	// certmagic stores each pending challenge as a file. SolveHTTPChallenge responds only if the request is for that
	// challenge.
	for name, content := range files {
		var challenge rfc8555.Challenge
		if strings.Contains(name, "/challenge_tokens/") && json.Unmarshal(content, &challenge) == nil &&
			certmagic.SolveHTTPChallenge(zap.NewNop(), w, r, challenge) {
			return
		}
	}
	http.NotFound(w, r)
}

// storage implements the part of certmagic.Storage that an issuer uses. It keeps all files in one encrypted item, which
// is a named value in the replicated state. Every node therefore sees the same ACME account and challenges.
type storage struct{ *items.System }

// files contains the content of certmagic's files, by name.
type files = map[string][]byte

func (s storage) item() items.Of[files] { return items.Secret[files]("https/account", s.Keys) }

// read returns the files and the item's version. Files encrypted with another cluster key (items.ErrSealed) count as
// missing, so a new ACME account is created.
func (s storage) read(ctx context.Context) (files, uint64, error) {
	all, version, err := s.item().Read(ctx, s)
	if errors.Is(err, items.ErrSealed) || err == nil && all == nil {
		return files{}, version, nil
	}
	return all, version, err
}

// change edits the files and stores them. It fails if another write has changed the item meanwhile.
func (s storage) change(ctx context.Context, change func(files)) error {
	all, version, err := s.read(ctx)
	if err != nil {
		return err
	}
	change(all)
	put, err := s.item().Put(all)
	if err != nil {
		return err
	}
	_, err = s.Write(ctx, put.IfVersion(version))
	return err
}

func (s storage) Store(ctx context.Context, name string, content []byte) error {
	return s.change(ctx, func(all files) { all[name] = content })
}

func (s storage) Delete(ctx context.Context, name string) error {
	return s.change(ctx, func(all files) { delete(all, name) })
}

func (s storage) Load(ctx context.Context, name string) ([]byte, error) {
	all, _, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	content, ok := all[name]
	if !ok {
		return nil, fs.ErrNotExist
	}
	return content, nil
}

func (s storage) Exists(ctx context.Context, name string) bool {
	_, err := s.Load(ctx, name)
	return err == nil
}

func (storage) List(context.Context, string, bool) ([]string, error) {
	return nil, errors.ErrUnsupported
}

func (storage) Stat(context.Context, string) (certmagic.KeyInfo, error) {
	return certmagic.KeyInfo{}, errors.ErrUnsupported
}

// Lock and Unlock do nothing, because the caller of Order ensures that only one order runs at a time.
func (storage) Lock(context.Context, string) error   { return nil }
func (storage) Unlock(context.Context, string) error { return nil }
