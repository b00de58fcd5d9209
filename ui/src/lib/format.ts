// A card reader types a card's number in decimal or in hexadecimal, and a text such as 12345678 fits both. This module
// learns from the first cards which format an untested reader uses.

const enough = 3; // this many cards without a letter mean decimal; 1 in 43 hexadecimal numbers has none

/** bare removes the start and end characters that some readers add, as in ;12345678?. */
const bare = (text: string): string => text.replace(/^[;%](.+)\?$/, "$1");

/** formatOf returns the format that some texts of one reader show, or nothing while both are possible. */
export function formatOf(texts: string[]): "decimal" | "hex" | undefined {
  const all = [...new Set(texts.map(bare))];
  const isBytes = (text: string): boolean => /^([\da-f]{2}[ :-]?){4,}$/i.test(text);
  if (all.some((text) => isBytes(text) && /\D/.test(text))) return "hex";
  // Decimal readers type plain digits, or two numbers with a comma. The 27 digits of a printed card say nothing about
  // the reader, and are left out.
  const numbers = all.filter((text) => /^\d{1,25}$|^\d+,\d{5}$/.test(text));
  // A hexadecimal number of 4, 5, 7 or 10 bytes has 8, 10, 14 or 20 digits. Any other length means decimal at once.
  return numbers.length >= enough || numbers.some((text) => !/^(\d{8}|\d{10}|\d{14}|\d{20})$/.test(text)) ? "decimal" : undefined;
}

/** needsFormat reports whether a text must wait for the format. Ten digits within 32 bits are nearly always decimal. */
export function needsFormat(text: string): boolean {
  return /^\d{8}$/.test(bare(text)) || (/^\d{10}$/.test(bare(text)) && Number(bare(text)) >= 2 ** 32);
}
