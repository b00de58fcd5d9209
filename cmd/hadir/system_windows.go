package main

import (
	"errors"
	"os"
)

// openTerminal opens the keyboard and the screen of this process.
func openTerminal() (keyboard, screen *os.File, err error) {
	if keyboard, err = os.OpenFile("CONIN$", os.O_RDWR, 0); err != nil {
		return nil, nil, err
	}
	if screen, err = os.OpenFile("CONOUT$", os.O_RDWR, 0); err != nil {
		return nil, nil, errors.Join(err, keyboard.Close())
	}
	return keyboard, screen, nil
}
