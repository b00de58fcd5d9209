package sheet

import (
	"bufio"
	"errors"
	"io"

	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/zip"
	"github.com/xuri/excelize/v2"
)

// propertiesPart is a small part that every workbook of excelize has.
const propertiesPart = "docProps/app.xml"

// archive is the ZIP archive of a workbook, whose entries are called parts. It writes to its destination directly,
// whereas excelize would collect the whole archive in memory. That also bypasses excelize's correction of the headers
// of parts above 4 GiB, a size that Excel's limit of rows keeps out of reach.
type archive struct {
	*zip.Writer
	deflate *flate.Writer // compresses the open part; nil before the first part
}

// newArchive returns the archive to which file will write its parts.
func newArchive(to io.Writer, file *excelize.File) *archive {
	a := &archive{Writer: zip.NewWriter(bufio.NewWriterSize(to, writeBytes))}
	a.RegisterCompressor(zip.Deflate, a.compressor)
	file.SetZipWriter(func(io.Writer) excelize.ZipWriter { return a })
	return a
}

// compressor starts the compression of a part. At the default level, it would take seconds longer for a large file.
func (a *archive) compressor(part io.Writer) (_ io.WriteCloser, err error) {
	if a.deflate == nil {
		a.deflate, err = flate.NewWriter(part, flate.BestSpeed)
		return a.deflate, err
	}
	a.deflate.Reset(part)
	return a.deflate, nil
}

// keepAlive writes a few bytes that do not change the content. The first call moves a part from file to the archive,
// and leaves it open. Each call then appends an empty block to its compressed data.
func (a *archive) keepAlive(file *excelize.File) error {
	if a.deflate == nil {
		if err := a.movePart(file, propertiesPart); err != nil {
			return err
		}
	}
	if err := a.deflate.Flush(); err != nil {
		return err
	}
	return a.Flush()
}

func (a *archive) movePart(file *excelize.File, name string) error {
	stored, _ := file.Pkg.LoadAndDelete(name)
	content, ok := stored.([]byte)
	if !ok {
		return errors.New("the workbook lacks " + name)
	}
	part, err := a.Create(name)
	if err != nil {
		return err
	}
	_, err = part.Write(content)
	return err
}
