package page

import (
	"runtime"
	"strconv"

	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/ui"
	qr "github.com/piglig/go-qr"
	"golang.org/x/sync/errgroup"
)

// quietZone is the light margin that a scanner needs, in modules (the small squares of a QR code).
const quietZone = 4

// DrawQR returns the QR code of a text, with its quiet zone. Each run of dark modules in a row is one rectangle.
func DrawQR(text string, level qr.Ecc) (ui.QR, error) {
	code, err := qr.EncodeText(text, level)
	if err != nil {
		return ui.QR{}, err
	}

	size := code.Size()
	path := make([]byte, 0, 4*size*size)
	add := func(command string, n int) { path = strconv.AppendInt(append(path, command...), int64(n), 10) }
	for y := range size {
		for x := 0; x < size; x++ {
			first := x
			for x < size && code.Module(x, y) {
				x++
			}
			if x > first {
				// In SVG: move to the run's start, go right, down by one module, back left, and close the path.
				add("M", quietZone+first)
				add(" ", quietZone+y)
				add("h", x-first)
				add("v1h", first-x)
				path = append(path, 'z')
			}
		}
	}
	return ui.QR{Size: size + 2*quietZone, Path: string(path)}, nil
}

// LinkCode returns the QR code of a link that is shown on a screen.
func LinkCode(link string) (ui.QR, error) { return DrawQR(link, qr.Low) }

// cores is GOMAXPROCS at the start of the process. GOMAXPROCS rises during long work, but the additional processors are
// reserved for check-ins.
var cores = runtime.GOMAXPROCS(0)

// DrawCodes sets the QR code of each printed slip of paper. of returns a slip's URL, and the field for its code.
// Choosing the most readable mask is slow, so DrawCodes uses all cores.
func DrawCodes[T any](slips []T, of func(*T) (string, *ui.QR)) error {
	var workers errgroup.Group
	workers.SetLimit(cores)
	for i := range slips {
		url, code := of(&slips[i])
		workers.Go(func() (err error) {
			*code, err = DrawQR(url, qr.Medium)
			return err
		})
	}
	// Encoding fails only for a URL that does not fit into a QR code.
	if err := workers.Wait(); err != nil {
		return problem.NotFound("The name of the host is too long.")
	}
	return nil
}
