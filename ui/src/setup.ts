// The form for a new school suggests the time zone of the browser.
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

export {};
