package picture

import (
	"bytes"
	"encoding/binary"
	"iter"

	"github.com/kovidgoyal/imaging/exif"
)

// header contains what Read must know about a file before it decodes the pixels. A small PNG or JPEG file can need
// gigabytes when it is decoded, so this file estimates that memory from the headers alone.
type header struct {
	bytesPerPixel float64 // memory that the decoder allocates for each pixel
	orientation   int     // as in Exif; 0 if the file has none
	scans         int     // passes of the decoder over the pixels
}

// readPNGHeader reads the chunks of a file that png.DecodeConfig has accepted. It assumes four channels, because a
// later chunk can add transparency to any picture.
func readPNGHeader(file []byte) header {
	const depthAt, interlaceAt = 24, 28
	h := header{bytesPerPixel: 4}
	if file[depthAt] == 16 {
		h.bytesPerPixel *= 2
	}
	if file[interlaceAt] != 0 { // For an interlaced file, the decoder also allocates a picture for each pass.
		h.bytesPerPixel *= 2
	}
	h.orientation = readOrientation(pngChunk(file, "eXIf"))
	return h
}

// pngChunk returns the content of a file's first chunk of a type, or nil. A chunk consists of the length of its
// content, its type, that content and a checksum.
func pngChunk(file []byte, name string) []byte {
	const typeAt, contentAt = 4, 8
	const checksumLen = 4
	for rest := file[len(pngMagic):]; len(rest) >= contentAt; {
		end := contentAt + uint64(binary.BigEndian.Uint32(rest))
		if end+checksumLen > uint64(len(rest)) {
			return nil
		}
		if string(rest[typeAt:contentAt]) == name {
			return rest[contentAt:end]
		}
		rest = rest[end+checksumLen:]
	}
	return nil
}

// Markers of JPEG segments.
const (
	baselineFrame    = 0xc0
	extendedFrame    = 0xc1
	progressiveFrame = 0xc2
	firstRestart     = 0xd0
	lastRestart      = 0xd7
	endOfImage       = 0xd9
	startOfScan      = 0xda
	jfifSegment      = 0xe0
	exifSegment      = 0xe1
	adobeSegment     = 0xee
)

// readJPEGHeader reads all segments of a file. isConverted is whether jpeg.DecodeConfig reports RGB or CMYK, for which
// the decoder makes a second copy of the pixels.
func readJPEGHeader(file []byte, isConverted bool) (h header) {
	for marker, content := range segments(file) {
		switch marker {
		case baselineFrame, extendedFrame:
			h.bytesPerPixel += samplesPerPixel(content)
		case progressiveFrame: // The decoder also keeps a coefficient of four bytes for each sample.
			h.bytesPerPixel += 5 * samplesPerPixel(content)
		case startOfScan:
			h.scans++
		case exifSegment:
			if tiff, ok := bytes.CutPrefix(content, []byte("Exif\x00\x00")); ok && h.orientation == 0 {
				h.orientation = readOrientation(tiff)
			}
		case jfifSegment, adobeSegment: // After the frame, these can change the colour model that was reported.
			isConverted = isConverted || h.bytesPerPixel > 0
		}
	}
	if isConverted {
		h.bytesPerPixel += 4
	}
	return h
}

// segments yields the marker and the content of each segment of a JPEG file. Like package jpeg, it skips all other
// bytes, and stops at the end of the first image.
func segments(file []byte) iter.Seq2[byte, []byte] {
	return func(yield func(byte, []byte) bool) {
		// The file begins with a marker of 2 bytes. A segment has 0xff, its marker, and a length of 2 bytes that
		// includes itself, so its content begins at offset 4.
		for at := 2; at+4 <= len(file); {
			marker := file[at+1]
			// A segment begins with 0xff and a marker. Skip pixel data, in which 0xff may be followed by 0 or a restart
			// marker, and skip fill bytes of 0xff.
			if file[at] != 0xff || marker == 0 || marker == 0xff || marker >= firstRestart && marker <= lastRestart {
				at++
				continue
			}
			end := at + 2 + int(binary.BigEndian.Uint16(file[at+2:]))
			if marker == endOfImage || end < at+4 || end > len(file) || !yield(marker, file[at+4:end]) {
				return
			}
			at = end
		}
	}
}

// samplesPerPixel returns the number of samples that a frame stores for each pixel. For example, it is 1.5 if the two
// colour components have half the width and half the height of the first.
func samplesPerPixel(frame []byte) (n float64) {
	const firstFactorsAt, componentLen = 7, 3
	// A component's byte at this offset contains its horizontal and its vertical sampling factor, four bits each.
	blocks := func(at int) float64 { return float64(max(1, (frame[at]>>4)*(frame[at]&0x0f))) }
	for at := firstFactorsAt; at < len(frame); at += componentLen {
		n += blocks(at) / blocks(firstFactorsAt)
	}
	return n
}

// readOrientation returns the orientation in Exif data. It returns 0 if the data lacks one or is damaged, because the
// picture is still usable.
func readOrientation(tiff []byte) int {
	data, err := exif.Decode(tiff)
	if err != nil {
		return 0
	}
	tag, err := data.Get(exif.Orientation)
	if err != nil {
		return 0
	}
	orientation, err := tag.Int(0)
	if err != nil {
		return 0
	}
	return orientation
}
