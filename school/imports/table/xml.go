package table

import (
	"encoding/xml"
	"errors"
	"io"
	"slices"

	"golang.org/x/net/html/charset"
)

// These limits bound the memory of the decoders, which have no limits of their own.
const (
	maxToken = 1 << 20 // bytes of a tag, of the text between two tags, or of a CSV record
	maxDepth = 64
	maxName  = 255 // bytes
)

var errNesting = errors.New("XML elements are not nested properly")

// xmlReader steps through the tags of an XML document, and ignores namespaces. A document that is cut off is an error.
type xmlReader struct {
	in      *io.LimitedReader // is exhausted by a token longer than maxToken
	decoder *xml.Decoder
	open    []string // the names of the open elements
	err     error

	// These fields describe the current tag, until the next call of next.
	name  string
	isEnd bool
	text  []byte     // between the previous tag and this one
	attrs []xml.Attr // of the last start tag
}

func newXMLReader(r io.Reader) *xmlReader {
	x := &xmlReader{in: &io.LimitedReader{R: r}}
	x.decoder = xml.NewDecoder(x.in)
	x.decoder.Entity, x.decoder.CharsetReader = xml.HTMLEntity, charset.NewReaderLabel
	return x
}

// next advances to the next start or end of an element. After it has reported false, x.err is the error or nil.
func (x *xmlReader) next() bool {
	x.text, x.in.N = x.text[:0], maxToken
	for x.err == nil {
		token, err := x.decoder.RawToken() // Token would keep every declaration of a namespace in memory.
		if errors.Is(err, io.EOF) && x.name != "" && len(x.open) == 0 {
			return false
		}
		x.err = err

		switch t := token.(type) {
		case xml.CharData:
			x.text = append(x.text, t...)
		case xml.StartElement:
			x.name, x.isEnd = t.Name.Local, false
			x.attrs = t.Attr
			if len(x.open) < maxDepth && len(t.Name.Space)+len(x.name) <= maxName {
				x.open = append(x.open, x.name)
				return true
			}
			x.err = errNesting
		case xml.EndElement:
			x.name, x.isEnd = t.Name.Local, true
			if last := len(x.open) - 1; last >= 0 && x.open[last] == x.name {
				x.open = x.open[:last]
				return true
			}
			x.err = errNesting
		}
	}
	return false
}

// starts reports whether the current tag starts an element of this name.
func (x *xmlReader) starts(name string) bool { return !x.isEnd && x.name == name }

// ends reports whether the current tag ends an element of this name.
func (x *xmlReader) ends(name string) bool { return x.isEnd && x.name == name }

// attr returns the value of an attribute of the current tag, or "".
func (x *xmlReader) attr(name string) string {
	if i := slices.IndexFunc(x.attrs, func(a xml.Attr) bool { return a.Name.Local == name }); i >= 0 {
		return x.attrs[i].Value
	}
	return ""
}
