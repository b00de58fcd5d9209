/** withoutEnds removes the letters with which a Codabar begins and ends. They are no part of its number. */
export const withoutEnds = (text: string): string => text.replace(/^[A-D](.+)[A-D]$/i, "$1");
