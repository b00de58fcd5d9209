package setup

import (
	"fmt"
	"io"
	"strings"

	"github.com/hadir-school/hadir/node/choices"
)

const invitation = `
Buka tautan ini di peramban untuk menyiapkan hadir. Jangan bagikan kepada orang lain.
Open this link in a browser to set up hadir. Keep it to yourself.

    %s

`

// PrintLink writes the link to the setup pages, whose secret and address are in pass. The text is in Indonesian and
// English, because the reader's language is not known yet.
func PrintLink(w io.Writer, pass choices.Pass) error {
	urls, err := pass.URLs()
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(w, invitation, strings.Join(urls, "\n    "))
	return err
}
