//go:build unix

package main

import "os"

// openTerminal opens the keyboard and the screen of this process. They are one file here.
func openTerminal() (keyboard, screen *os.File, err error) {
	tty, err := os.OpenFile("/dev/tty", os.O_RDWR, 0)
	return tty, tty, err
}
