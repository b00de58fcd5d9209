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

// A node that was configured through the setup page or hadir join stores its address and its CA certificate in its data
// directory. This file reads them, so that a command such as hadir backup works on that machine without --url and --ca.

// localCommands are the commands that use the node on this machine unless a flag names another node. The commands bench
// and chaos are left out, because they put load on a cluster.
var localCommands = []string{
	"backup", "cluster", "confirm-restore", "export", "health", "machine", "outbox", "restore", "user",
}

// useLocalNode replaces the defaults of a command with the address and the CA certificate of the node that was set up
// on this machine, if there is one.
func useLocalNode(parsed *kong.Context) error {
	if name, _, _ := strings.Cut(parsed.Command(), " "); !slices.Contains(localCommands, name) {
		return nil
	}

	// Find the flags that the user has left at their defaults. Only those are replaced.
	given, dir := givenFlags(parsed), cmp.Or(os.Getenv("HADIR_DATA_DIR"), choices.DefaultDir)
	unset := make(map[string]*kong.Flag) // the flags that still have their default
	for _, flag := range parsed.Flags() {
		if !slices.Contains(given, flag.Name) {
			unset[flag.Name] = flag
		} else if flag.Name == "data-dir" {
			dir = flag.Target.String()
		}
	}
	set := func(name, value string) {
		if flag := unset[name]; flag != nil {
			flag.Target.SetString(value)
		}
	}
	dir = choices.Find(dir)
	set("data-dir", dir)
	if unset["url"] == nil && unset["http-addr"] == nil {
		return nil
	}

	// Point the command at the node's address. If the node has a CA of its own, use HTTPS and trust that CA.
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

// localAddr returns the HTTP address that is stored in a data directory, by its node or by a waiting setup page. It
// returns "" if the node is configured by flags, or if the directory belongs to another user.
func localAddr(dir string) (string, error) {
	// The pass, which holds the address and the secret of the setup link, exists only while the setup is waiting.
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

// dialable converts a listen address into an address that this machine can connect to. For example, ":8080" becomes
// "127.0.0.1:8080".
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
