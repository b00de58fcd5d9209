package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

// pty is a pseudo terminal.
type pty struct {
	user *os.File // the side of the keyboard and screen
	fd   int      // of the terminal
}

// newPTY returns a pseudo terminal and the file that a program opens as its terminal.
func newPTY(t *testing.T) (pty, *os.File) {
	t.Helper()
	user, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if err != nil {
		t.Skipf("needs a pseudo terminal: %v", err)
	}
	t.Cleanup(func() { user.Close() }) //nolint:errcheck // test
	if err := unix.IoctlSetPointerInt(int(user.Fd()), unix.TIOCSPTLCK, 0); err != nil {
		t.Fatal(err)
	}
	n, err := unix.IoctlGetInt(int(user.Fd()), unix.TIOCGPTN)
	if err != nil {
		t.Fatal(err)
	}
	tty, err := os.OpenFile(fmt.Sprint("/dev/pts/", n), os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Skipf("needs a pseudo terminal: %v", err)
	}
	fd, err := unix.Dup(int(tty.Fd())) // stays open after the program has closed tty
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { unix.Close(fd) }) //nolint:errcheck // test
	return pty{user, fd}, tty
}

// echoes reports whether the terminal shows what is typed.
func (p pty) echoes(t *testing.T) bool {
	t.Helper()
	state, err := unix.IoctlGetTermios(p.fd, unix.TCGETS)
	if err != nil {
		t.Fatal(err)
	}
	return state.Lflag&unix.ECHO != 0
}

func (p pty) enter(t *testing.T, line string) {
	t.Helper()
	if _, err := p.user.WriteString(line + "\n"); err != nil {
		t.Fatal(err)
	}
}

func TestPasswordIsReadWithoutEcho(t *testing.T) {
	terminal, tty := newPTY(t)
	got := make(chan string, 1)
	go func() {
		password, err := readPasswordFrom(t.Context(), tty, tty, "Password: ")
		if err != nil {
			password = err.Error()
		}
		got <- password
	}()
	await(t, func() bool { return !terminal.echoes(t) })
	terminal.enter(t, "kata sandi ✔")
	if password := <-got; password != "kata sandi ✔" {
		t.Errorf("read %q", password)
	}
	if shown, err := bufio.NewReader(terminal.user).ReadString('\n'); err != nil || shown != "Password: \r\n" {
		t.Errorf("the terminal shows %q, %v", shown, err)
	}
	if !terminal.echoes(t) {
		t.Error("the terminal does not echo after the password")
	}
}

func TestInterruptedPasswordPromptRestoresTheTerminal(t *testing.T) {
	terminal, tty := newPTY(t)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	got := make(chan error, 1)
	go func() {
		_, err := readPasswordFrom(ctx, tty, tty, "Password: ")
		got <- err
	}()
	await(t, func() bool { return !terminal.echoes(t) })
	interrupt()
	if err := <-got; !errors.Is(err, errInterrupted) {
		t.Errorf("got %v", err)
	}
	if !terminal.echoes(t) {
		t.Error("the terminal does not echo after the interruption")
	}
	terminal.enter(t, "") // ends the read
}

func TestPasswordIsNotReadFromAFile(t *testing.T) {
	file, err := os.Create(t.TempDir() + "/file")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := readPasswordFrom(t.Context(), file, file, "Password: "); err == nil {
		t.Error("a file is taken for a terminal")
	}
}
