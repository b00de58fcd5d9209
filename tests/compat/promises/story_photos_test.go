package promises_test

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"net/http"
)

// storedPhoto is the photo of a letter, as the release serves it. It is zero before 0.8.0.
type storedPhoto struct {
	path string
	jpeg []byte
}

// attachPhoto adds the photo of a letter to a pupil's note. The pupil first adds a wrong photo, and removes it.
func (s *school) attachPhoto() {
	if !since(s.release, "0.8.0") {
		return
	}
	own, asPNG := as(s.pupilSignIn), withHeader(map[string]string{"Content-Type": "image/png"})
	note := s.do("report sick with a letter", "POST /notes", object{"first": s.date(4), "code": "sick"}, own).id()
	path := fmt.Sprintf("/notes/%d/photo", note)

	s.try("read a missing photo", "GET "+path, nil, own)
	s.try("add a file that is no photo", "PUT "+path, "no photo", own, asPNG)
	s.do("add a wrong photo", "PUT "+path, s.grayPNG(32), own, asPNG)
	s.try("add a second photo", "PUT "+path, s.grayPNG(48), own, asPNG)
	s.do("remove a photo", "DELETE "+path, nil, own)

	s.do("add a photo", "PUT "+path, s.grayPNG(64), own, asPNG)
	s.photo = storedPhoto{path, s.do("read a photo", "GET "+path, nil, own).raw}
	s.keep(fmt.Sprint("/notes/", note))
}

// grayPNG returns a PNG file with a square gradient.
func (s *school) grayPNG(side int) string {
	picture := image.NewGray(image.Rect(0, 0, side, side))
	for i := range picture.Pix {
		picture.Pix[i] = uint8(i % side)
	}
	var file bytes.Buffer
	must(s.t, png.Encode(&file, picture))
	return file.String()
}

// comparePhoto checks that each node of a site serves the photo that the release has stored.
func (g *guard) comparePhoto(when string, at *site) {
	if !since(g.release, "0.8.0") {
		return
	}
	was := g.school.photo
	for _, n := range at.Nodes {
		r := at.call(newRequest("GET "+was.path+"?consistency=strong", nil, atNode(n)))
		if r.status != http.StatusOK || !bytes.Equal(r.raw, was.jpeg) {
			g.add(storage, "%s: a photo of %d bytes gets %d with %d bytes", when, len(was.jpeg), r.status, len(r.raw))
		}
	}
}
