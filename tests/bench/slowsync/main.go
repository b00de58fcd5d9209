// Command slowsync runs a command, and delays each fsync and fdatasync of that command and of its descendants:
//
//	go run ./tests/bench/slowsync -delay 100ms make demo
//
// It prints the number of syncs at the end. It requires Linux, but not root.
package main

import (
	"context"
	"errors"
	"flag"
	"log"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"time"

	"github.com/hadir-school/hadir/tests/bench/slow"
)

func main() {
	log.SetFlags(0)
	log.SetPrefix("slowsync: ")
	slow.RunWrapper()

	delay := flag.Duration("delay", 100*time.Millisecond, "time that is added to each sync")
	flag.Parse()
	if flag.NArg() == 0 || *delay < 0 {
		log.Fatal("usage: slowsync [-delay DURATION] COMMAND [ARGUMENT …]")
	}
	if err := run(*delay, flag.Args()); err != nil {
		log.Fatal(err)
	}
}

func run(delay time.Duration, command []string) error {
	disk, err := slow.NewDisk()
	if err != nil {
		return err
	}
	disk.SetDelay(delay)

	// Syncs fail once this process has ended, so it must outlive the command's shutdown.
	// The terminal sends its signals to the command too, so only SIGTERM is forwarded.
	signal.Notify(make(chan os.Signal, 1), os.Interrupt, syscall.SIGHUP)
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()

	line := append(disk.Wrapper(), command...)
	cmd := exec.CommandContext(ctx, line[0], line[1:]...)
	cmd.Stdin = os.Stdin
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	err = cmd.Run()
	if errors.Is(err, context.Canceled) { // The command has shut down cleanly.
		err = nil
	}
	log.Printf("delayed %d syncs by %s", disk.Syncs(), delay)
	return errors.Join(err, disk.Close())
}
