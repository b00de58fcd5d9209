// Browsers disagree on whether they turn a photo upright. So the page reads the orientation, and turns it itself.

/** takeOrientation returns the Exif orientation of a JPEG file, from 1 to 8, and sets the stored value to 1: upright. */
export function takeOrientation(file: ArrayBuffer): number {
  const view = new DataView(file);
  if (view.byteLength < 2 || view.getUint16(0) !== 0xffd8) return 1;
  for (let at = 2; at + 18 <= view.byteLength && view.getUint8(at) === 0xff; at += 2 + view.getUint16(at + 2)) {
    if (view.getUint16(at) === 0xffe1 && view.getUint32(at + 4) === 0x45786966) return takeFromTIFF(view, at + 10); // "Exif"
  }
  return 1;
}

function takeFromTIFF(view: DataView, start: number): number {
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
  const x = [2, 3, 6, 7].includes(orientation) ? -1 : 1;
  const y = [3, 4, 7, 8].includes(orientation) ? -1 : 1;
  return orientation >= 5 ? [0, y, x, 0] : [x, 0, 0, y];
}
