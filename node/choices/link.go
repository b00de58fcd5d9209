package choices

import (
	"errors"
	"net"
	"net/url"
	"os"
	"path/filepath"

	"hadir/cluster/datadir"
	"hadir/internal/fsync"
)

// ErrNoLink means that no setup is waiting in a data directory.
var ErrNoLink = errors.New("no setup is waiting")

// Link lets its holder set this machine up.
type Link struct {
	Addr   string `json:"addr"` // at which the setup listens
	Secret string `json:"secret"`
}

// LoadLink reads the link of a data directory. The error is ErrNoLink if it has none.
func LoadLink(dir string) (Link, error) {
	var l Link
	err := readJSON(filepath.Join(dir, linkFile), &l)
	if isMissing(err) || err == nil && l.Secret == "" {
		return Link{}, ErrNoLink
	}
	return l, err
}

// SaveLink stores the link of a data directory, which is created if needed.
func SaveLink(dir string, l Link) error {
	if err := makeDir(dir); err != nil {
		return err
	}
	return datadir.WriteMarker(dir, linkFile, l)
}

// RemoveLink revokes the link of a data directory, if it has one.
func RemoveLink(dir string) error {
	path := filepath.Join(dir, linkFile)
	if _, err := os.Lstat(path); isMissing(err) {
		return nil
	}
	if err := os.Remove(path); err != nil && !isMissing(err) {
		return err
	}
	return fsync.Dir(dir)
}

// URLs returns the link for each present address of this machine, the most useful one first.
func (l Link) URLs() ([]string, error) {
	host, port, err := net.SplitHostPort(l.Addr)
	if err != nil {
		return nil, err
	}
	hosts := []string{host}
	if isAnyHost(host) {
		if hosts, err = Hosts(); err != nil {
			return nil, err
		}
		if len(hosts) == 0 {
			hosts = []string{loopback}
		}
	}
	var urls []string
	for _, host := range hosts {
		query := url.Values{"key": {l.Secret}}
		u := url.URL{Scheme: "http", Host: net.JoinHostPort(host, port), Path: "/setup", RawQuery: query.Encode()}
		urls = append(urls, u.String())
	}
	return urls, nil
}
