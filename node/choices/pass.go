package choices

import (
	"errors"
	"net"
	"net/url"
	"os"
	"path/filepath"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/internal/fsync"
)

// Until a machine is set up, it serves the setup pages to anyone who has its setup link, such as
// http://192.168.1.10:8080/setup?key=SECRET. The parts of that link are stored in the data directory, so that another
// command can print it.

// ErrNoPass means that no setup is waiting in a data directory.
var ErrNoPass = errors.New("no setup is waiting")

// Pass contains the parts of the setup link. Anyone who knows its secret may set up this machine.
type Pass struct {
	Addr   string `json:"addr"` // the address at which the setup pages listen
	Secret string `json:"secret"`
	// Proxy is the origin at which people reach the setup through a proxy; "" without one.
	Proxy string `json:"proxy,omitempty"`
}

// LoadPass reads the pass of a data directory. The error is ErrNoPass if it has none.
func LoadPass(dir string) (Pass, error) {
	var p Pass
	err := readJSON(filepath.Join(dir, passFile), &p)
	if isMissing(err) || err == nil && p.Secret == "" {
		return Pass{}, ErrNoPass
	}
	return p, err
}

// SavePass stores the pass of a data directory, which is created if needed.
func SavePass(dir string, p Pass) error {
	if err := makeDir(dir); err != nil {
		return err
	}
	return datadir.WriteMarker(dir, passFile, p)
}

// RemovePass revokes the pass of a data directory, if it has one.
func RemovePass(dir string) error {
	path := filepath.Join(dir, passFile)
	if _, err := os.Lstat(path); isMissing(err) {
		return nil
	}
	if err := os.Remove(path); err != nil && !isMissing(err) {
		return err
	}
	return fsync.Dir(dir)
}

// URLs returns the setup link for each current address of this machine, the most useful one first. Behind a proxy, it
// returns only the link through the proxy.
func (p Pass) URLs() ([]string, error) {
	path := "/setup?" + url.Values{"key": {p.Secret}}.Encode()
	if p.Proxy != "" {
		return []string{p.Proxy + path}, nil
	}

	host, port, err := net.SplitHostPort(p.Addr)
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
		origin := url.URL{Scheme: "http", Host: net.JoinHostPort(host, port)}
		urls = append(urls, origin.String()+path)
	}
	return urls, nil
}
