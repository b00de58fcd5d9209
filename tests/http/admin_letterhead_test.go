package http_test

import (
	"bytes"
	"image"
	"image/png"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/site/letterhead"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// logoForm returns the body of the form that uploads a logo, with a typed address.
func logoForm(file string) string {
	return "--grenze\r\nContent-Disposition: form-data; name=address\r\n\r\nJl. Mawar 7\r\n" +
		"--grenze\r\nContent-Disposition: form-data; name=logo; filename=a\r\n\r\n" + file + "\r\n--grenze--\r\n"
}

func (w *world) uploadLogo(file string) reply {
	w.t.Helper()
	return w.do(adminID, "POST", "/admin/letterhead", logoForm(file), "Content-Type", uploadMedia)
}

func TestLogoAppearsOnPagesUntilItIsRemoved(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	var file bytes.Buffer
	if err := png.Encode(&file, image.NewNRGBA(image.Rect(0, 0, 500, 250))); err != nil {
		t.Fatal(err)
	}
	upload := func() string {
		page := w.wantDone(w.uploadLogo(file.String()+"<script>"), "/admin/letterhead", "letterhead_saved")
		wantParts(t, page, "Jl. Mawar 7</textarea>")
		return regexp.MustCompile(`/assets/logo\.\w+`).FindString(page)
	}
	old, link := upload(), upload()
	for path, user := range map[string]int{"/": 0, "/history": aniID, "/kiosk/offline": 0, "/gate/offline": 0} {
		w.wantPage(w.get(user, path), http.StatusOK, `<img class="logo" src="`+link)
	}

	r := w.get(0, link)
	config, err := png.DecodeConfig(bytes.NewReader(r.body))
	if err != nil || config.Width != 384 || r.Header.Get("Content-Type") != "image/png" {
		t.Errorf("%+v, %v, %v", config, r.Header, err)
	}
	wantAbsent(t, string(r.body), "<script>")
	wantParts(t, r.Header.Get("Cache-Control"), "immutable")
	wantAbsent(t, w.get(0, old).Header.Get("Cache-Control"), "immutable")

	for file, text := range map[string]string{
		"<svg/>": "Berkas SVG", "....ftypheic": "Foto HEIC", "%PDF": "bukan PNG atau JPEG",
		file.String()[:60]: "rusak",
	} {
		w.wantPage(w.uploadLogo(file), http.StatusBadRequest, text, link, "Jl. Mawar 7</textarea>")
	}
	large := w.uploadLogo(strings.Repeat("x", letterhead.MaxUpload))
	wantAbsent(t, w.wantPage(large, http.StatusRequestEntityTooLarge, "Gambar ini terlalu besar", "Jl. Mawar 7<"),
		texttest.Phrase(t, "problem.too_large", "baris judul"))

	removed := w.postForm(adminID, "/admin/letterhead", "remove_logo=on")
	wantAbsent(t, w.wantDone(removed, "/admin/letterhead", "letterhead_saved"), "/assets/logo")
	w.want(w.get(0, link), http.StatusNotFound, "not_found")
}

func TestRefusedLetterheadStoresNeitherTextNorLogo(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	var file bytes.Buffer
	if err := png.Encode(&file, image.NewNRGBA(image.Rect(0, 0, 50, 25))); err != nil {
		t.Fatal(err)
	}

	longAddress := strings.Replace(logoForm(file.String()), "Mawar", "Mawar"+strings.Repeat("r", 100), 1)
	for _, form := range []string{logoForm("<svg/>"), longAddress} {
		w.wantPage(w.do(adminID, "POST", "/admin/letterhead", form, "Content-Type", uploadMedia), http.StatusBadRequest)
		wantAbsent(t, w.wantPage(w.get(adminID, "/admin/letterhead"), http.StatusOK), "Jl. Mawar", "/assets/logo")
	}
}

func TestLetterheadAndPrincipalStandOnTheRecap(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignDuty("principal")
	const sheet = "/recap?group_id=1&view=totals&from=" + monday + "&to=" + monday
	wantParts(t, wordsOf(s.page(adminID, sheet)), "Principal Guru")

	for form, field := range map[string]string{
		"address=a%0Ab%0Ac": "address", "above=" + strings.Repeat("a", 101): "above", "principal_nip=1": "principal",
		"place=a%00": "place",
	} {
		refused := s.form(adminID, "/admin/letterhead", form, http.StatusBadRequest)
		wantParts(t, string(refused.body), `id="wrong-`+field+`"`)
	}
	s.form(adminID, "/admin/letterhead", "above=Dinas+Pendidikan&address=Jl.+Raya+1%0D%0A%0D%0A%3Cb%3ETelp&"+
		"place=Cibadak&principal=Dra.+Sri,+M.Pd.&principal_nip=196801011993032001", http.StatusSeeOther)
	page := s.page(teacherID, sheet)
	wantParts(t, wordsOf(page), "Dinas Pendidikan Jl. Raya 1",
		"Cibadak, 23 November 2026 Principal Dra. Sri, M.Pd. NIP 196801011993032001")
	wantParts(t, page, "&lt;b&gt;Telp")
	wantParts(t, s.page(adminID, "/admin/letterhead"), "Jl. Raya 1\n&lt;b&gt;Telp</textarea>", `value="Cibadak"`)
}
