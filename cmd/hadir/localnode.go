package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/hadir-school/hadir/node/certs/authority"
	"github.com/hadir-school/hadir/node/choices"
)

// operating are the commands that mean the node on this machine unless a flag names another. The tools that put load
// on a cluster are not among them.
var operating = []string{"backup", "cluster", "export", "health", "outbox", "restore", "user"}

// useLocalNode replaces the defaults of a command with the address and the CA certificate of the node that was set up
// on this machine, if there is one.
func useLocalNode(parsed *kong.Context) error {
	if name, _, _ := strings.Cut(parsed.Command(), " "); !slices.Contains(operating, name) {
		return nil
	}
	given, dir := givenFlags(parsed), cmp.Or(os.Getenv("HADIR_DATA_DIR"), choices.DefaultDir)
	open := make(map[string]*kong.Flag) // the flags that have their default
	for _, flag := range parsed.Flags() {
		if !slices.Contains(given, flag.Name) {
			open[flag.Name] = flag
		} else if flag.Name == "data-dir" {
			dir = flag.Target.String()
		}
	}
	set := func(name, value string) {
		if flag := open[name]; flag != nil {
			flag.Target.SetString(value)
		}
	}
	dir = choices.Find(dir)
	set("data-dir", dir)
	if open["url"] == nil && open["http-addr"] == nil {
		return nil
	}

	addr, err := localAddr(dir)
	if err != nil || addr == "" {
		return err
	}
	set("http-addr", addr)
	if addr, err = dialable(cmp.Or(os.Getenv("HADIR_HTTP_ADDR"), addr)); err != nil {
		return fmt.Errorf("cannot read the address of the node in %s: %w", dir, err)
	}
	set("url", "http://"+addr)
	authority := filepath.Join(dir, authority.AuthorityCert)
	if _, err := os.Stat(authority); err == nil {
		set("url", "https://"+addr)
		set("ca", authority)
	}
	return nil
}

// localAddr returns the address of the node or of the setup in a data directory. It is "" for a node that runs by
// flags, and for a directory of another user.
func localAddr(dir string) (string, error) {
	pass, err := choices.LoadPass(dir)
	if errors.Is(err, choices.ErrNoPass) {
		var c choices.Choices
		if c, err = choices.Load(dir); err == nil {
			pass.Addr = c.HTTPAddr
		}
	}
	if errors.Is(err, choices.ErrNone) || errors.Is(err, fs.ErrPermission) {
		return "", nil
	}
	return pass.Addr, err
}

// dialable returns the address at which this machine reaches a bound one.
func dialable(bound string) (string, error) {
	host, port, err := net.SplitHostPort(bound)
	if err != nil {
		return "", err
	}
	if ip, err := netip.ParseAddr(host); host == "" || err == nil && ip.IsUnspecified() {
		host = "127.0.0.1"
		if ip.Is6() && !ip.Is4In6() {
			host = "::1"
		}
	}
	return net.JoinHostPort(host, port), nil
}
