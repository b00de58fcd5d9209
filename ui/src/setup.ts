// The form for a new school. It suggests the browser's time zone. If pupils will check in at a gate, it also suggests
// recording the staff's attendance.
const zones = document.querySelector<HTMLSelectElement>("#zone[data-suggest]");
const other = document.querySelector<HTMLInputElement>("#other_zone");
const own = Intl.DateTimeFormat().resolvedOptions().timeZone;
const aliases: Record<string, string> = {
  "Asia/Pontianak": "Asia/Jakarta",
  "Asia/Ujung_Pandang": "Asia/Makassar",
  // Windows has no Indonesian zones of its own, and reports these.
  "Asia/Bangkok": "Asia/Jakarta",
  "Asia/Singapore": "Asia/Makassar",
  "Asia/Tokyo": "Asia/Jayapura",
};

// UTC is the zone of a computer on which none was chosen.
if (zones && other && own.includes("/") && !own.startsWith("Etc/")) {
  zones.value = aliases[own] ?? own;
  if (zones.selectedIndex < 0) {
    zones.value = "other";
    other.value = own;
  }
}

// Staff can check in at a gate. Without a gate, their attendance is daily work for the principal, so the school must choose.
const withStaff = document.querySelector<HTMLInputElement>("#staff_attendance [value=yes]");
let isAnswered = document.querySelector("#staff_attendance :checked") !== null;
document.querySelector("#staff_attendance")?.addEventListener("click", () => {
  isAnswered = true;
});
document.querySelector("#gate")?.addEventListener("change", () => {
  if (withStaff && !isAnswered) withStaff.checked = document.querySelector("#gate [value=yes]:checked") !== null;
});

export {};
