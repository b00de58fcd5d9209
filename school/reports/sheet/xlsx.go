package sheet

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/hadir-school/hadir/internal/clock"
)

const (
	// A workbook with more than largeCells cells needs a turn. Its rows then take more than 2 MiB.
	largeCells = 50_000

	// checkBytes is the amount of XML after which a workbook checks its disk and its context again. It is half of what
	// excelize collects for one write to a temporary file.
	checkBytes = excelize.StreamChunkSize / 2

	// keepAliveEvery is the interval at which a workbook writes while it waits for its turn. The load balancer in
	// deploy/nginx ends a download after 5 s of silence.
	keepAliveEvery = time.Second
)

// workbook writes an XLSX file with the stream writer of excelize.
type workbook struct {
	ctx     context.Context
	spool   *Spool
	file    *excelize.File
	archive *archive
	styles  [numStyles]int // the id of each style by its index; 0 until the style is defined
	maxRows int            // further rows continue on the next worksheet

	names []string   // the names of the worksheets so far
	sheet *worksheet // the open worksheet, or nil

	turns     chan struct{} // nil if large workbooks need no turn
	hasTurn   bool
	cells     int // the number of cells in the tables so far
	unchecked int // the approximate bytes of XML in the open worksheet since the last check
}

func newWorkbook(ctx context.Context, to io.Writer, spool *Spool, turns chan struct{}) *workbook {
	file := excelize.NewFile(excelize.Options{TmpDir: spool.tempDir()})
	return &workbook{
		ctx: ctx, spool: spool, turns: turns, file: file, archive: newArchive(to, file), maxRows: excelize.TotalRows,
	}
}

func (w *workbook) Write(t Table) error {
	if err := w.write(t); err != nil {
		return fmt.Errorf("cannot write workbook: %w", err)
	}
	return nil
}

func (w *workbook) write(t Table) error {
	w.cells += t.Len * len(t.Columns)
	err := w.awaitTurn()
	if err != nil {
		return err
	}
	if w.sheet == nil || t.Layout == Paper {
		err = w.startSheet(t)
	} else {
		err = w.archive.keepAlive(w.file)
	}
	if err != nil {
		return err
	}

	styleOf := t.styleOf
	for row := range t.Rows() {
		if err := w.writeLine(&t, line{cells: row, style: styleOf}); err != nil {
			return err
		}
	}
	below := t.linesBelow()
	for _, l := range below {
		if err := w.writeLine(&t, l); err != nil {
			return err
		}
	}
	if len(t.Signatures) == 0 {
		return nil
	}
	return w.sheet.keepLast(keptRows + len(below))
}

// awaitTurn waits until a large workbook may continue.
func (w *workbook) awaitTurn() error {
	for w.cells > largeCells && w.turns != nil && !w.hasTurn {
		over, stop := clock.After(w.spool.clock, keepAliveEvery)
		var err error
		select {
		case w.turns <- struct{}{}:
			w.hasTurn = true
		case <-over:
			err = w.archive.keepAlive(w.file)
		case <-w.ctx.Done():
			err = w.ctx.Err()
		}
		stop()
		if err != nil {
			return err
		}
	}
	return w.ctx.Err()
}

// startSheet ends the open worksheet, and starts one with the heading and the titles of a table.
func (w *workbook) startSheet(t Table) (err error) {
	name := t.worksheetName(w.names)
	w.names = append(w.names, name)
	if w.sheet == nil { // A new file has one worksheet.
		err = w.file.SetSheetName(w.file.GetSheetName(0), name)
	} else {
		_, err = w.file.NewSheet(name)
		err = errors.Join(err, w.sheet.stream.Flush())
	}
	if err != nil {
		return err
	}
	w.unchecked = 0
	w.sheet, err = newWorksheet(w, name, t)
	return err
}

// writeLine writes a line of a table. If the worksheet is full, the line starts the next one.
func (w *workbook) writeLine(t *Table, l line) error {
	if w.sheet.rows == w.maxRows {
		if err := w.startSheet(*t); err != nil {
			return err
		}
	}
	if err := w.sheet.write(l); err != nil {
		return err
	}

	const markupBytes = 48 // of a cell
	for i := range l.cells {
		w.unchecked += markupBytes + len(l.cells[i].Text)
	}
	if w.unchecked < checkBytes {
		return nil
	}
	w.unchecked = 0
	return errors.Join(w.ctx.Err(), w.spool.prepare(), w.archive.keepAlive(w.file))
}

// styleID returns the id of a style, which it defines if necessary.
func (w *workbook) styleID(s style) (_ int, err error) {
	id := &w.styles[s.index()]
	if *id == 0 {
		*id, err = w.file.NewStyle(s.definition())
	}
	return *id, err
}

func (w *workbook) Close() error {
	defer w.Discard()
	if err := w.finish(); err != nil {
		return fmt.Errorf("cannot write workbook: %w", err)
	}
	return nil
}

func (w *workbook) finish() error {
	if w.sheet == nil {
		return errors.New("it has no table")
	}
	if err := w.sheet.stream.Flush(); err != nil {
		return err
	}
	// The default properties name the library's author.
	if err := w.file.SetDocProps(&excelize.DocProperties{Creator: "hadir"}); err != nil {
		return err
	}
	return w.file.Write(io.Discard) // The parts go to w.archive.
}

func (w *workbook) Discard() {
	_ = w.file.Close() // It reports errors only about the files of a workbook that was read.
	w.sheet = nil
	if w.hasTurn {
		w.hasTurn = false
		<-w.turns
	}
}
