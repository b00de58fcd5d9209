// Command slot runs slots of package slots, at the top of a clone.
//
//	slot [-list | -debian] NAME|NUMBER|all …
//
// A number chooses the slots in turn, and begins again after the last. With -list it prints the slots and their
// commands, and with -debian the packages that they need. Otherwise it runs all of them, also after a failure, and
// prints their results and times.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/hadir-school/hadir/tests/slots"
)

var errFailed = errors.New("a slot has failed")

func main() {
	list := flag.Bool("list", false, "print the slots and their commands")
	debian := flag.Bool("debian", false, "print the packages of Debian that the slots need")
	flag.Parse()

	chosen, err := slots.Choose(flag.Args()...)
	switch {
	case err != nil:
	case *list:
		for _, s := range chosen {
			fmt.Printf("%-16s make %s\n", s.Name, strings.Join(s.Make, " "))
		}
	case *debian:
		for _, s := range chosen {
			fmt.Println(strings.Join(s.Debian, " "))
		}
	default:
		err = run(chosen)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "slot:", err)
		os.Exit(1)
	}
}

func run(chosen []slots.Slot) (failure error) {
	var summary strings.Builder
	for _, s := range chosen {
		fmt.Printf("=== slot %s: make %s\n", s.Name, strings.Join(s.Make, " "))
		cmd := exec.Command("make", append([]string{"--no-print-directory"}, s.Make...)...)
		cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
		// Variables of the calling make, such as PKG, must not change what a slot checks.
		cmd.Env = append(os.Environ(), "MAKEFLAGS=")

		start := time.Now()
		result := "passed"
		if err := cmd.Run(); err != nil {
			result, failure = "FAILED: "+err.Error(), errFailed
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
