// A camera stores a photo as its sensor saw it, and records in the Exif data how to turn it upright. Browsers disagree
// on whether they apply that orientation. So the page reads it, resets it in the file, and turns the photo itself.

/** takeOrientation returns the Exif orientation of a JPEG file, from 1 to 8, and sets the stored value to 1: upright. */
export function takeOrientation(file: ArrayBuffer): number {
  const view = new DataView(file);
  // A JPEG file begins with 0xffd8. Each segment then has a marker and a length, of two bytes each. The Exif segment
  // has the marker 0xffe1, and its data, in TIFF format, begins at byte 10.
  if (view.byteLength < 2 || view.getUint16(0) !== 0xffd8) return 1;
  for (let at = 2; at + 18 <= view.byteLength && view.getUint8(at) === 0xff; at += 2 + view.getUint16(at + 2)) {
    if (view.getUint16(at) === 0xffe1 && view.getUint32(at + 4) === 0x45786966) return takeFromTIFF(view, at + 10); // "Exif"
  }
  return 1;
}

/** takeFromTIFF is takeOrientation for the TIFF data that begins at the offset start. */
function takeFromTIFF(view: DataView, start: number): number {
  // The header gives the byte order and the offset of a directory. The directory has a count, and then entries of 12
  // bytes. The entry with the tag 0x0112 contains the orientation at byte 8.
  const isLittle = view.getUint8(start) === 0x49; // "I"
  const directory = start + view.getUint32(start + 4, isLittle);
  const entries = directory + 2 <= view.byteLength ? view.getUint16(directory, isLittle) : 0;
  for (let i = 0, at = directory + 2; i < entries && at + 12 <= view.byteLength; i++, at += 12) {
    if (view.getUint16(at, isLittle) !== 0x0112) continue;
    const orientation = view.getUint16(at + 8, isLittle);
    view.setUint16(at + 8, 1, isLittle);
    return orientation >= 1 && orientation <= 8 ? orientation : 1;
  }
  return 1;
}

/** uprightMatrix returns the first four values of the canvas transform that turns a centred picture upright. */
export function uprightMatrix(orientation: number): [number, number, number, number] {
  // x mirrors left and right, y flips top and bottom, and the orientations from 5 on also swap the two axes.
  const x = [2, 3, 6, 7].includes(orientation) ? -1 : 1;
  const y = [3, 4, 7, 8].includes(orientation) ? -1 : 1;
  return orientation >= 5 ? [0, y, x, 0] : [x, 0, 0, y];
}
