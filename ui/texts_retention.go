package ui

// retentionTexts are the texts about how long data is kept.
var retentionTexts = map[string][2]string{
	"param.coordinate_days":   {"Lama penyimpanan koordinat (hari)", "Days to keep coordinates"},
	"explain.coordinate_days": {"Biasanya 30, termasuk hari absen. Setelah itu koordinat dihapus selamanya; absennya tetap ada.", "Usually 30, including the day of the check-in. Then its coordinates are erased for good; the check-in stays."},
	"wrong.coordinate_days":   {"Bilangan bulat dari 1 sampai 3650.", "A whole number from 1 to 3650."},
	"params.upgrading":        {"Dapat diubah setelah semua server diperbarui.", "It can be changed once all servers are upgraded."},
	"unit.unlimited":          {"tanpa batas", "no limit"},

	"warning.held": {"Data lama masih disimpan tanpa batas.", "Old data is still kept without a limit."},
	"remedy.held":  {"Pilih lama penyimpanan", "Choose how long to keep it"},
	"held.about":   {"Semua absen dan koordinat sejak {0} disimpan sampai Anda memilih lama penyimpanannya.", "All check-ins and coordinates since {0} are kept until you choose for how long."},
	"held.how":     {"Isi kedua angka di bawah, atau kosongkan keduanya untuk memilih nanti.", "Fill in both numbers below, or leave both empty to choose later."},
	"held.years":   {"Biasanya 3, selain tahun ajaran berjalan. Absen dan catatan kegiatan yang lebih lama dihapus selamanya, seminggu setelah diumumkan di sini.", "Usually 3, besides the current one. Older check-ins and activity are deleted for good, a week after a notice on this page."},

	"loss.coordinates": {"Koordinat absen sejak {0} dan sebelum {1} langsung dihapus selamanya, juga di salinan database.", "The coordinates of check-ins from {0} and before {1} are erased at once and for good, also in the database copies."},
	"loss.records":     {"Absen dan catatan kegiatan sejak {0} dan sebelum {1} dihapus selamanya seminggu lagi, juga di salinan database.", "Check-ins and activity from {0} and before {1} are deleted for good in a week, also in the database copies."},
}
