// Command slot runs slots of package slots, at the top of a clone.
//
//	slot [-list | -debian] [-since COMMIT] NAME|due|all …
//
// The word due stands for the slots whose files have changed. Without -since, the changes are those that the upstream
// branch lacks.
//
// With -list it prints the slots with their folders, and with -debian the packages that they need. Otherwise it runs
// all of them, also after a failure, and prints their results and times. A slot whose tests lack a program is left
// out, and does not fail the run.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/hadir-school/hadir/tests/longtest"
)

var errFailed = errors.New("a slot has failed")

func main() {
	list := flag.Bool("list", false, "print the slots and their folders")
	debian := flag.Bool("debian", false, "print the packages of Debian that the slots need")
	since := flag.String("since", "", "`commit` after which a change makes a slot due")
	flag.Parse()

	chosen, err := choose(flag.Args(), *since)
	if err != nil {
		fail(err)
	}
	switch {
	case *list:
		for _, s := range chosen {
			fmt.Printf("%-16s %s\n", s.Name, strings.Join(s.Folders, " "))
		}
	case *debian:
		for _, s := range chosen {
			fmt.Println(strings.Join(s.Debian, " "))
		}
	default:
		if err := run(chosen); err != nil {
			fail(err)
		}
	}
}

func fail(err error) {
	fmt.Fprintln(os.Stderr, "slot:", err)
	os.Exit(1)
}

// choose returns the slots that some words stand for.
func choose(words []string, since string) ([]longtest.Slot, error) {
	if len(words) == 0 {
		return nil, longtest.ErrUnknown
	}
	var chosen []longtest.Slot
	for _, word := range words {
		some, err := slotsOf(word, since)
		if err != nil {
			return nil, err
		}
		chosen = append(chosen, some...)
	}
	return chosen, nil
}

func slotsOf(word, since string) ([]longtest.Slot, error) {
	if word == "all" {
		return longtest.All, nil
	}
	if word != "due" {
		s, err := longtest.Named(word)
		return []longtest.Slot{s}, err
	}

	change, err := readChange(since)
	if err != nil {
		return nil, fmt.Errorf("cannot find what has changed: %w", err)
	}
	return longtest.Due(change), nil
}

func run(chosen []longtest.Slot) (failure error) {
	if len(chosen) == 0 {
		fmt.Println("no slot is due")
	}
	var summary strings.Builder
	for _, s := range chosen {
		fmt.Printf("=== slot %s: make %s\n", s.Name, strings.Join(s.Make, " "))
		cmd := exec.Command("make", append([]string{"--no-print-directory"}, s.Make...)...)
		var output strings.Builder
		cmd.Stdout, cmd.Stderr = io.MultiWriter(os.Stdout, &output), os.Stderr
		cmd.WaitDelay = 10 * time.Second // A process that a test has left behind would hold the pipe.
		// Variables of the calling make, such as PKG, must not change what a slot checks.
		cmd.Env = append(os.Environ(), "MAKEFLAGS=")

		start := time.Now()
		var result string
		if err := cmd.Run(); err != nil {
			result, failure = "FAILED: "+err.Error(), errFailed
		} else {
			result = resultOf(s, output.String())
		}
		line := fmt.Sprintf("slot %-16s %4.0f s  %s\n", s.Name, time.Since(start).Seconds(), result)
		fmt.Print(line)
		summary.WriteString(line)
	}
	if len(chosen) > 1 {
		fmt.Print("=== slots\n", summary.String())
	}
	return failure
}
