package main

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/desktop"
	"github.com/hadir-school/hadir/node/serve"
)

// This file lets a school run hadir on Windows without a command line: by a double click, which opens the browser, or
// as a service. A node without data serves only a setup page. The link to that page contains a secret, and package
// choices stores both as the pass. After the setup, that package stores the chosen addresses instead.

const (
	dataDirVariable = "HADIR_DATA_DIR"
	// startTimeout bounds the wait for a node in another process.
	startTimeout = time.Minute
	startPoll    = 200 * time.Millisecond
)

// start runs the command line of the process and returns the exit code. If the process has no arguments and its own
// console window, it was started by a double click, and runs hadir open.
func start(args []string, proc *process) int {
	doubleClick := len(args) == 0 && desktop.OwnsWindow()
	if doubleClick {
		args = []string{"open"}
	}
	code := report(proc, setDefaultDataDir())
	if code == 0 {
		code = run(args, proc)
	}
	if doubleClick && code != 0 {
		fmt.Fprintln(proc.stderr, "\nhadir berhenti karena galat di atas. Tekan Enter untuk menutup jendela ini.")
		fmt.Fprintln(proc.stderr, "hadir has stopped with the error above. Press Enter to close this window.")
		bufio.NewScanner(proc.stdin).Scan()
	}
	return code
}

// setDefaultDataDir sets one data directory for all commands, wherever they are started.
func setDefaultDataDir() error {
	if os.Getenv(dataDirVariable) != "" {
		return nil
	}
	dir, err := desktop.DataDir()
	if err != nil {
		return err
	}
	return os.Setenv(dataDirVariable, dir)
}

// Run implements the command.
func (openCmd) Run(proc *process) error {
	dir := os.Getenv(dataDirVariable)
	lock, err := desktop.Lock(dir)
	if errors.Is(err, desktop.ErrRunning) {
		// A node already runs on this directory, so only open the browser.
		url, err := awaitPages(dir, nil, time.After(startTimeout))
		if err != nil {
			return err
		}
		fmt.Fprintln(proc.stdout, url)
		return desktop.Browse(url)
	} else if err != nil {
		return err
	}
	defer lock.Close()
	if err := desktop.IgnoreClicks(); err != nil {
		return err
	}

	fmt.Fprintf(proc.stdout, "hadir berjalan selama jendela ini terbuka. Datanya ada di %s.\n"+
		"hadir runs while this window is open. Its data is in %[1]s.\n\n", dir)
	node := exec.Command(proc.program, "serve") // gets Ctrl-C and the closing of the window from the console
	node.Stdout, node.Stderr = proc.stdout, proc.stderr
	if err := node.Start(); err != nil {
		return err
	}

	// Open the browser as soon as the node accepts connections.
	ended := make(chan struct{})
	defer close(ended)
	go func() {
		url, err := awaitPages(dir, ended, nil)
		if err == nil && url != "" {
			fmt.Fprintln(proc.stdout, "Alamat / address:", url)
			err = desktop.Browse(url)
		}
		if err != nil {
			fmt.Fprintln(proc.stderr, "hadir: cannot open the browser:", serve.Explain(err))
		}
	}()
	if err := node.Wait(); err != nil {
		return fmt.Errorf("the node has stopped: %w", err)
	}
	return nil
}

// awaitPages repeats findPages until it succeeds, and returns the URL. It returns "" if ended is closed first, and an
// error if timeout fires first.
func awaitPages(dir string, ended <-chan struct{}, timeout <-chan time.Time) (string, error) {
	for {
		url, err := findPages(dir)
		if err == nil {
			return url, nil
		}
		select {
		case <-ended:
			return "", nil
		case <-timeout:
			return "", fmt.Errorf("the node does not answer: %w: see hadir service log", err)
		case <-time.After(startPoll):
		}
	}
}

// findPages returns the URL to open for the node in a data directory: the setup link while the node awaits its setup,
// and otherwise the school's start page. It returns an error unless the node accepts connections.
func findPages(dir string) (string, error) {
	var c choices.Choices
	pass, err := choices.LoadPass(dir)
	if errors.Is(err, choices.ErrNoPass) {
		c, err = choices.Load(dir)
	}
	if err != nil {
		return "", err
	}
	addr, err := c.Advertise(cmp.Or(pass.Addr, c.HTTPAddr))
	if err != nil {
		return "", err
	}
	conn, err := net.DialTimeout("tcp", addr, time.Second)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	if pass.Secret == "" {
		return "http://" + addr + "/", nil // the node redirects to HTTPS
	}
	urls, err := pass.URLs()
	if err != nil {
		return "", err
	}
	return urls[0], nil
}

// Run implements the command.
func (c *serviceInstallCmd) Run(proc *process) error {
	if err := checkServiceFlags(c.Serve, proc); err != nil {
		return err
	}
	dir := os.Getenv(dataDirVariable)
	args := append([]string{"service", "run", dir, "--"}, c.Serve...)
	// Without flags, an installed service keeps its previous flags.
	if err := desktop.Install(proc.program, dir, args, len(c.Serve) == 0); err != nil {
		return err
	}
	if err := desktop.OpenFirewall(); err != nil {
		fmt.Fprintf(proc.stderr, "hadir: cannot open the firewall: %s: allow hadir.exe of Program Files in "+
			"Windows Security, Firewall & network protection\n", serve.Explain(err))
	}
	fmt.Fprintf(proc.stdout, "Layanan hadir terpasang, dan mulai bersama Windows. Datanya ada di %s.\n"+
		"The service is installed, and starts with Windows. Its data is in %[1]s.\n", dir)

	url, err := awaitPages(dir, nil, time.After(startTimeout))
	if errors.Is(err, choices.ErrNone) {
		if needed, _ := choices.NeedsSetup(dir); !needed { // If this fails, err is returned below.
			return nil // The node is configured by flags, so its address is not stored.
		}
	}
	if err == nil {
		fmt.Fprintln(proc.stdout, "Alamat / address:", url)
	}
	return err
}

// checkServiceFlags reports wrong flags now, because the service can only log them.
func checkServiceFlags(flags []string, proc *process) error {
	if slices.ContainsFunc(flags, func(f string) bool { return strings.HasPrefix(f, "--data-dir") }) {
		return &serve.UsageError{Text: "--data-dir cannot be used after --: set the variable " + dataDirVariable}
	}
	_, err := parseServeFlags(flags, proc)
	return err
}

// Run implements the command.
func (serviceUninstallCmd) Run(proc *process) error {
	if err := desktop.Uninstall(); err != nil {
		return err
	}
	if err := desktop.CloseFirewall(); err != nil {
		fmt.Fprintln(proc.stderr, "hadir: cannot delete the firewall rule hadir:", serve.Explain(err))
	}
	_, err := fmt.Fprintf(proc.stdout, "Layanan hadir dihapus. Datanya tetap ada di %s.\n"+
		"The service is removed. Its data stays in %[1]s.\n", os.Getenv(dataDirVariable))
	return err
}

// Run implements the command.
func (serviceLogCmd) Run(proc *process) error {
	log, err := os.Open(desktop.LogPath(os.Getenv(dataDirVariable)))
	if err != nil {
		return err
	}
	defer log.Close()
	_, err = io.Copy(proc.stdout, log)
	return err
}

// Run implements the command.
func (c *serviceRunCmd) Run(proc *process) error {
	return desktop.RunService(c.Dir, func(log io.Writer, signals <-chan os.Signal) int {
		// Standard output has the secret link to the setup, which no log may keep.
		node := *proc
		node.stdout, node.stderr, node.signals = io.Discard, log, signals
		return run(append([]string{"serve", "--data-dir", c.Dir}, c.Serve...), &node)
	})
}
