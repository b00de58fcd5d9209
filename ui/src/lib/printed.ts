// The QR code on a card that the school has printed contains 27 digits, and begins with 9; see
// attendance.IsPrintedCode. A scanner types that code like a keyboard, so the device's keyboard layout can turn the
// digits into other characters.

export const isPrinted = (text: string): boolean => /^9\d{26}$/.test(text);

// What the keys 0 to 9 type in the layouts where that is no digit: French, Belgian, Czech, Slovak, Persian, Arabic and
// Thai. The last row comes from a scanner that presses Shift for digits.
const rows = ["à&é\"'(-è_ç", "à&é\"'(§è!ç", "é+ěščřžýáí", "é+ľščťžýáí", "۰۱۲۳۴۵۶۷۸۹", "٠١٢٣٤٥٦٧٨٩", "จๅ/-ภถ\u0e38\u0e36คต", ")!@#$%^&*("];

/**
 * inDigits returns the code of a printed card that a scanner has typed in any of these keyboard layouts. It returns any
 * other text unchanged.
 */
export function inDigits(text: string): string {
  const readings = rows.map((row) => [...text.toLowerCase()].map((key) => row.indexOf(key)).join(""));
  return readings.find(isPrinted) ?? text;
}
