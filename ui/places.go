package ui

// Places is the page with the areas of the site.
type Places struct {
	Inputs
	Places []Place
	Days   string // for which coordinates are kept; "" until an administrator chooses
}

// Place is a circle or a polygon.
type Place struct {
	ID      uint64
	Name    string
	Points  []string // latitude and longitude
	Radius  int      // metres; 0 for a polygon
	Outline string   // corners of a polygon within Box, as SVG has them
	Box
}

// Box is a rectangle in metres, with north at the top.
type Box struct{ Left, Top, Width, Height int }

// placeTexts are the texts of Places.
var placeTexts = map[string][2]string{
	"hub.places":   {"Area sekolah", "School area"},
	"about.places": {"Batas sekolah, untuk menandai absen dari tempat lain.", "The school's boundaries, to flag check-ins from elsewhere."},

	"places.hint":    {"Absen dari HP di luar semua area ditandai, tetapi tetap dihitung.", "A check-in from a phone outside all areas is flagged, and still counts."},
	"places.days":    {"Koordinat absen dihapus setelah {0} hari.", "Its coordinates are erased after {0} days."},
	"places.held":    {"Koordinat absen disimpan sampai lamanya dipilih di Pengaturan.", "Its coordinates are kept until you choose in Settings for how long."},
	"places.empty":   {"Belum ada area, jadi lokasi belum diperiksa.", "There is no area yet, so locations are not checked."},
	"places.circle":  {"Lingkaran, radius {0} m", "Circle with a radius of {0} m"},
	"places.polygon": {"{0} sudut, {1} × {2} m", "{0} corners, {1} × {2} m"},
	"places.effect":  {"Bukti pada absen yang sudah ada tidak berubah.", "The evidence of earlier check-ins stays."},
	"places.new":     {"Area baru", "New area"},
	"places.how":     {"Untuk lingkaran: satu titik di tengah sekolah. Untuk bentuk lain: kelilingi pagar, satu titik di tiap sudut.", "For a circle: one point in the middle of the school. For another shape: walk along the fence, one point at each corner."},
	"places.here":    {"Tambah titik di sini", "Add a point here"},

	"here.seeking": {"Mencari lokasi…", "Looking for your location…"},
	"here.poor":    {"Masih ± {0} m. Tunggu di tempat terbuka…", "Still ± {0} m. Wait in the open…"},
	"here.failed":  {"Lokasi tidak tersedia. Izinkan lokasi di browser, atau ketik koordinatnya.", "Location not available. Allow it in the browser, or type the coordinates."},
	"here.added":   {"Titik {0} ditambahkan (± {1} m).", "Point {0} added (± {1} m)."},

	"input.corners":  {"Titik: lintang, bujur; satu per baris", "Points: latitude, longitude; one on each line"},
	"input.radius_m": {"Radius lingkaran (m)", "Radius of a circle (m)"},
	"wrong.corners":  {"Isi satu titik, atau 3 sampai 32 sudut yang berdekatan dan berurutan, tanpa garis bersilang. Contoh: -6.2009, 106.8451", "Enter one point, or 3 to 32 nearby corners in order, without crossing lines. Example: -6.2009, 106.8451"},
	"wrong.radius_m": {"Dari 10 sampai 5000 meter.", "From 10 to 5000 metres."},
}
