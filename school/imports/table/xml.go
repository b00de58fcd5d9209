package table

import (
	"bufio"
	"bytes"
	"errors"
	"html"
	"io"
	"iter"
)

// Bounds of the XML in a workbook.
const (
	maxToken = 1 << 20 // bytes of a tag, or of the text between two tags
	maxDepth = 64
)

var errXML = errors.New("malformed XML")

// xmlReader reads the tags of an XML document without allocating. encoding/xml allocates for every tag, and a small
// workbook can contain tens of millions of tags. xmlReader checks that the tags are nested, so a document that is cut
// off is an error. It drops the namespace prefixes of names.
type xmlReader struct {
	in  *bufio.Reader
	err error

	// These fields describe the current tag, until the next call of next.
	name  []byte
	isEnd bool
	text  []byte // between the previous tag and this one
	attrs []byte

	tag     []byte           // the text between < and >
	isEmpty bool             // the tag ends its own element
	open    [maxDepth][]byte // the names of the open elements, up to depth
	depth   int
	hasRoot bool // an element has been read
}

// next advances to the next start or end of an element. After it has reported false, x.err is the error or nil.
func (x *xmlReader) next() bool {
	x.text = x.text[:0]
	if x.isEmpty { // A tag such as <c/> is reported twice: as a start, and then as an end.
		x.isEmpty, x.isEnd = false, true
		return true
	}
	for x.err == nil {
		text, err := x.in.ReadSlice('<')
		if errors.Is(err, io.EOF) && x.hasRoot && x.depth == 0 {
			return false
		}
		if err != nil || len(x.text) > maxToken {
			return x.fail(err)
		}
		x.text = appendUnescaped(x.text, text[:len(text)-1])
		if !x.readTag() {
			return false
		}

		// CDATA is text. Declarations and comments are skipped.
		if data, ok := bytes.CutPrefix(x.tag, []byte("![CDATA[")); ok {
			x.text = append(x.text, data[:len(data)-len("]]")]...)
		} else if x.tag[0] != '?' && x.tag[0] != '!' {
			return x.parseTag()
		}
	}
	return false
}

func (x *xmlReader) fail(cause error) bool {
	x.err = errors.Join(errXML, cause)
	return false
}

// readTag reads up to the ">" that ends a tag. A value or a comment may contain others.
func (x *xmlReader) readTag() bool {
	x.tag = x.tag[:0]
	var quote byte
	for {
		piece, err := x.in.ReadSlice('>')
		if err != nil || len(x.tag) > maxToken || len(x.tag)+len(piece) == 1 {
			return x.fail(err)
		}
		x.tag = append(x.tag, piece...)

		var done bool
		switch {
		case x.tag[0] != '!':
			quote = openQuote(piece, quote)
			done = quote == 0
		case bytes.HasPrefix(x.tag, []byte("![CDATA[")):
			done = bytes.HasSuffix(x.tag, []byte("]]>"))
		case bytes.HasPrefix(x.tag, []byte("!--")):
			done = bytes.HasSuffix(x.tag, []byte("-->"))
		default: // A workbook has no document type, and so no entities of its own.
			return x.fail(nil)
		}
		if done {
			x.tag = x.tag[:len(x.tag)-1]
			return true
		}
	}
}

// openQuote returns the quotation mark that is open after a text, or 0. quote is the mark that was open before it.
func openQuote(text []byte, quote byte) byte {
	for _, c := range text {
		if c == quote {
			quote = 0
		} else if quote == 0 && (c == '"' || c == '\'') {
			quote = c
		}
	}
	return quote
}

// parseTag splits x.tag into its name and attributes. It fails if an end tag does not match the open element, or if the
// nesting is too deep or a name too long.
func (x *xmlReader) parseTag() bool {
	tag := x.tag
	x.isEnd = tag[0] == '/'
	if x.isEnd {
		tag = tag[1:]
	} else if tag[len(tag)-1] == '/' {
		tag, x.isEmpty = tag[:len(tag)-1], true
	}
	x.name, x.attrs = cutName(tag)
	x.hasRoot = true

	switch {
	case x.isEmpty:
	case x.isEnd && x.depth > 0 && bytes.Equal(x.name, x.open[x.depth-1]):
		x.depth--
	case !x.isEnd && x.depth < maxDepth && len(x.name) < 256:
		x.open[x.depth] = append(x.open[x.depth][:0], x.name...)
		x.depth++
	default:
		return x.fail(nil)
	}
	return true
}

// cutName returns the name at the start of a text, without its prefix, and the rest.
func cutName(text []byte) (name, rest []byte) {
	start := 0
	for i, c := range text {
		if c == ':' {
			start = i + 1
		} else if c <= ' ' || c == '=' {
			return text[start:i], text[i:]
		}
	}
	return text[start:], nil
}

// starts reports whether the current tag starts an element of this name.
func (x *xmlReader) starts(name string) bool { return !x.isEnd && string(x.name) == name }

// ends reports whether the current tag ends an element of this name.
func (x *xmlReader) ends(name string) bool { return x.isEnd && string(x.name) == name }

// attr returns the value of an attribute of the current tag, or "".
func (x *xmlReader) attr(name string) string {
	for key, value := range attributes(x.attrs) {
		if string(key) == name {
			return string(appendUnescaped(nil, value))
		}
	}
	return ""
}

// attributes returns the names and the escaped values of the attributes in the text of a tag.
func attributes(text []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(name, value []byte) bool) {
		for {
			for len(text) > 0 && text[0] <= ' ' {
				text = text[1:]
			}
			name, rest := cutName(text)
			for len(rest) > 0 && rest[0] != '"' && rest[0] != '\'' {
				rest = rest[1:]
			}
			if len(rest) == 0 {
				return
			}
			end := 1 + bytes.IndexByte(rest[1:], rest[0])
			if end == 0 || !yield(name, rest[1:end]) {
				return
			}
			text = rest[end+1:]
		}
	}
}

func appendUnescaped(to, text []byte) []byte {
	if len(text) == 0 || bytes.IndexByte(text, '&') < 0 {
		return append(to, text...)
	}
	return append(to, html.UnescapeString(string(text))...)
}
