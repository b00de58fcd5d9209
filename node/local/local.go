// Package local lets the owner of a node's data directory administer the node without signing in. The owner can set a
// password, read the health status, create a backup, and resolve clock problems. This grants no new privileges,
// because the owner can already read all of the cluster's secrets.
//
// The node listens on a loopback port, and writes the address and a random token to a file with mode 0600. It avoids
// a Unix socket, which would limit the length of the directory's path and break tools that copy the directory.
package local

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
)

const (
	fileName    = "local.token" // address and token, with a space between them
	namesPath   = "/names"
	timeout     = 10 * time.Second
	maxResponse = 64 << 10 // bytes
)

// Node is a node of the cluster; *cluster.Node implements it and documents the methods.
type Node interface {
	Name() string
	Propose(ctx context.Context, req cluster.Request) (cluster.Result, error)
	Read(ctx context.Context, how cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error)
}

// Serve starts serving the owner of a data directory, until stop is called.
func Serve(dir string, node Node, upkeep Upkeep) (stop func() error, err error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	h, path := handler{node, upkeep, rand.Text()}, filepath.Join(dir, fileName)
	// Remove the file of an earlier run, because WriteFile would keep its permissions.
	if err := os.RemoveAll(path); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	if err := os.WriteFile(path, []byte(l.Addr().String()+" "+h.token), 0o600); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	server := &http.Server{Handler: h, ReadTimeout: timeout}
	go server.Serve(l) //nolint:errcheck // ends with stop
	return func() error { return errors.Join(os.Remove(path), server.Close()) }, nil
}

type handler struct {
	node   Node
	upkeep Upkeep
	token  string
}

// ServeHTTP implements http.Handler.
func (h handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if subtle.ConstantTimeCompare([]byte(r.Header.Get("Authorization")), []byte("Bearer "+h.token)) != 1 {
		http.Error(w, "wrong token: check --data-dir", http.StatusUnauthorized)
		return
	}
	if name, ok := strings.CutPrefix(r.URL.Path, upkeepPath); ok {
		h.serveUpkeep(w, r, name)
		return
	}
	if r.URL.Path == namesPath && r.Method == http.MethodGet {
		h.sendRefusedNames(w, r)
		return
	}
	if r.Method == http.MethodGet {
		h.sendAdmins(w, r)
		return
	}
	if err := h.setHash(r.Context(), r.PostFormValue("login"), r.PostFormValue("hash")); err != nil {
		http.Error(w, err.Error(), http.StatusConflict)
		return
	}
	w.WriteHeader(http.StatusNoContent)
}

// sendAdmins sends the logins of the active administrators. It reads this node's state, so it needs no leader.
func (h handler) sendAdmins(w http.ResponseWriter, r *http.Request) {
	var logins []string
	_, err := h.node.Read(r.Context(), cluster.Read{}, func(tx *store.ReadTx) error {
		for u, err := range tx.Staff() {
			if err != nil {
				return err
			}
			if u.Active && u.Role == attendance.Admin {
				// A user can sign in with any of these. NIP is a civil servant's number; NIS and NISN are student
				// numbers.
				logins = append(logins, cmp.Or(u.Email, u.Login, u.NIP, u.NIS, u.NISN))
			}
		}
		return nil
	})
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	fmt.Fprintln(w, strings.Join(logins, ", "))
}

// sendRefusedNames sends, one per line, the names and numbers from which a user's password must not be made. The list
// is empty if the school is closed to the internet. It is also empty for an unknown login, which setHash reports.
func (h handler) sendRefusedNames(w http.ResponseWriter, r *http.Request) {
	var names password.Names
	_, err := h.node.Read(r.Context(), cluster.Read{}, func(tx *store.ReadTx) error {
		way, err := home.Stored(tx)
		if err != nil || !h.upkeep.IsHosted && way.Way() == home.Closed {
			return err
		}
		user, err := tx.Holder(attendance.ParseLogin(r.FormValue("login")))
		if err != nil {
			return err
		}
		names, err = people.OwnNames(tx, user)
		return err
	})
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	fmt.Fprintln(w, strings.Join(names, "\n"))
}

// setHash stores a password hash for the active user who signs in with login.
func (h handler) setHash(ctx context.Context, login, hash string) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var user attendance.User
	_, err := h.node.Read(ctx, access.Strong, func(tx *store.ReadTx) (err error) {
		user, err = tx.Holder(attendance.ParseLogin(login))
		return err
	})
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}
	if !user.Active {
		return fmt.Errorf("no active user signs in as %s: leave the login out to list the administrators", login)
	}
	return h.propose(ctx, "", attendance.SetPassword{UserID: user.ID, PasswordHash: hash})
}

// propose submits a command in the name of the node, and returns an error if it is refused. key is the idempotency key,
// or "".
func (h handler) propose(ctx context.Context, key string, body attendance.Body) error {
	command := attendance.SystemCommand(h.node.Name(), key, body)
	result, err := h.node.Propose(ctx, cluster.Request{Command: command, ReceivedAt: time.Now()})
	if err != nil {
		return err
	}
	return access.Refusal(result.Outcome)
}

// SetPassword sets a user's password through the node that runs on a data directory. It needs a quorum. It sends only
// the hash, because another process may have bound the port after a crash of the node.
//
// A school on the internet may reject sign-ins with a password that is made of the user's or the school's names. For
// such a school, SetPassword refuses those passwords, so that the user can sign in with the new one.
func SetPassword(ctx context.Context, dir, login, text string) error {
	if err := password.Check(text); err != nil {
		return err
	}
	names, err := call(ctx, dir, http.MethodGet, namesPath+"?"+url.Values{"login": {login}}.Encode(), nil)
	if err != nil {
		return fmt.Errorf("cannot set the password: %w", err)
	}
	if password.Names(strings.Split(names, "\n")).Guess(text) {
		return errors.New("password is made of the person's or the school's names and numbers: choose another one")
	}

	hash, err := password.Hash(rand.Reader, text)
	if err != nil {
		return err
	}
	_, err = call(ctx, dir, http.MethodPost, "/", url.Values{"login": {login}, "hash": {hash}})
	if err != nil {
		return fmt.Errorf("cannot set the password: %w", err)
	}
	return nil
}

// Admins returns the logins of the active administrators, separated by commas.
func Admins(ctx context.Context, dir string) (string, error) {
	logins, err := call(ctx, dir, http.MethodGet, "/", nil)
	if err != nil {
		return "", fmt.Errorf("cannot list the administrators: %w", err)
	}
	return logins, nil
}

// call sends a request to the node that runs on a data directory, and returns the text of its response.
func call(ctx context.Context, dir, method, path string, form url.Values) (string, error) {
	file, err := os.ReadFile(filepath.Join(dir, fileName))
	if err != nil {
		return "", fmt.Errorf("cannot find a running node in --data-dir: %w", err)
	}
	addr, token, _ := strings.Cut(string(file), " ")
	req, err := http.NewRequestWithContext(ctx, method, "http://"+addr+path, strings.NewReader(form.Encode()))
	if err != nil {
		return "", err
	}
	req.Header.Set("Authorization", "Bearer "+token)
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")

	client := http.Client{Timeout: 2 * timeout}
	if path == upkeepPath+"backup" {
		client.Timeout = backupTimeout
	}
	resp, err := client.Do(req)
	if err != nil {
		return "", fmt.Errorf("cannot reach the node: %w: start it, and run this on its machine or in its container",
			err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxResponse))
	if err != nil {
		return "", err
	}
	text := strings.TrimSpace(string(body))
	if resp.StatusCode != http.StatusOK && resp.StatusCode != http.StatusNoContent {
		return "", errors.New(text)
	}
	return text, nil
}
