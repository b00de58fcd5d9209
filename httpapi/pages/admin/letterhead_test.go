package admin_test

import (
	"bytes"
	"image"
	"image/png"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/site/letterhead"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestLogoAppearsOnPagesUntilItIsRemoved(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	var file bytes.Buffer
	if err := png.Encode(&file, image.NewNRGBA(image.Rect(0, 0, 500, 250))); err != nil {
		t.Fatal(err)
	}
	upload := func() string {
		page := w.WantDone(w.UploadLogo(file.String()+"<script>"), "/admin/letterhead", "letterhead_saved")
		world.WantParts(t, page, "Jl. Mawar 7</textarea>")
		return regexp.MustCompile(`/assets/logo\.\w+`).FindString(page)
	}
	old, link := upload(), upload()
	for path, user := range map[string]int{"/": 0, "/history": world.AniID, "/kiosk/offline": 0, "/gate/offline": 0} {
		w.WantPage(w.Get(user, path), http.StatusOK, `<img class="logo" src="`+link)
	}

	r := w.Get(0, link)
	config, err := png.DecodeConfig(bytes.NewReader(r.Bytes))
	if err != nil || config.Width != 384 || r.Header.Get("Content-Type") != "image/png" {
		t.Errorf("%+v, %v, %v", config, r.Header, err)
	}
	world.WantAbsent(t, string(r.Bytes), "<script>")
	world.WantParts(t, r.Header.Get("Cache-Control"), "immutable")
	world.WantAbsent(t, w.Get(0, old).Header.Get("Cache-Control"), "immutable")

	for file, text := range map[string]string{
		"<svg/>": "Berkas SVG", "....ftypheic": "Foto HEIC", "%PDF": "bukan PNG atau JPEG",
		file.String()[:60]: "rusak",
	} {
		w.WantPage(w.UploadLogo(file), http.StatusBadRequest, text, link, "Jl. Mawar 7</textarea>")
	}
	large := w.UploadLogo(strings.Repeat("x", letterhead.MaxUpload))
	world.WantAbsent(t, w.WantPage(large, http.StatusRequestEntityTooLarge, "Gambar ini terlalu besar", "Jl. Mawar 7<"),
		texttest.Phrase(t, "problem.too_large", "baris judul"))

	removed := w.PostForm(world.AdminID, "/admin/letterhead", "remove_logo=on")
	world.WantAbsent(t, w.WantDone(removed, "/admin/letterhead", "letterhead_saved"), "/assets/logo")
	w.Want(w.Get(0, link), http.StatusNotFound, "not_found")
}

func TestRefusedLetterheadStoresNeitherTextNorLogo(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	var file bytes.Buffer
	if err := png.Encode(&file, image.NewNRGBA(image.Rect(0, 0, 50, 25))); err != nil {
		t.Fatal(err)
	}

	longAddress := strings.Replace(world.LogoForm(file.String()), "Mawar", "Mawar"+strings.Repeat("r", 100), 1)
	for _, form := range []string{world.LogoForm("<svg/>"), longAddress} {
		w.WantPage(w.Do(world.AdminID, "POST", "/admin/letterhead", form, "Content-Type", world.UploadMedia),
			http.StatusBadRequest)
		world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, "/admin/letterhead"), http.StatusOK), "Jl. Mawar",
			"/assets/logo")
	}
}

func TestLetterheadAndPrincipalStandOnTheRecap(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignDuty("principal")
	const sheet = "/recap?group_id=1&view=totals&from=" + world.Monday + "&to=" + world.Monday
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, sheet)), "Principal Guru")

	for form, field := range map[string]string{
		"address=a%0Ab%0Ac": "address", "above=" + strings.Repeat("a", 101): "above", "principal_nip=1": "principal",
		"place=a%00": "place",
	} {
		refused := s.Form(world.AdminID, "/admin/letterhead", form, http.StatusBadRequest)
		world.WantParts(t, string(refused.Bytes), `id="wrong-`+field+`"`)
	}
	s.Form(world.AdminID, "/admin/letterhead", "above=Dinas+Pendidikan&address=Jl.+Raya+1%0D%0A%0D%0A%3Cb%3ETelp&"+
		"place=Cibadak&principal=Dra.+Sri,+M.Pd.&principal_nip=196801011993032001", http.StatusSeeOther)
	page := s.Page(world.TeacherID, sheet)
	world.WantParts(t, world.WordsOf(page), "Dinas Pendidikan Jl. Raya 1",
		"Cibadak, 23 November 2026 Principal Dra. Sri, M.Pd. NIP 196801011993032001")
	world.WantParts(t, page, "&lt;b&gt;Telp")
	world.WantParts(t, s.Page(world.AdminID, "/admin/letterhead"), "Jl. Raya 1\n&lt;b&gt;Telp</textarea>",
		`value="Cibadak"`)
}
