// A web worker that reads QR codes and barcodes in camera pictures, for browsers without a BarcodeDetector. It answers
// each picture with the texts of its codes, or with null after an error.
import { prepareZXingModule, readBarcodes } from "zxing-wasm/reader";
import { withoutEnds } from "./lib/codabar";

export interface Picture {
  library: string; // URL of the WebAssembly
  pixels: ImageData;
  bars: boolean; // read barcodes too, not only QR codes
}

let prepared = false;

async function read({ library, pixels, bars }: Picture): Promise<string[]> {
  if (!prepared) prepareZXingModule({ overrides: { locateFile: () => library } });
  prepared = true;
  const found = await readBarcodes(pixels, {
    // Code39 would include Code 32, which turns some numbers of six digits into others.
    formats: bars ? ["QRCode", "Code128", "Code39Std", "Code93", "Codabar", "ITF"] : ["QRCode"],
    maxNumberOfSymbols: 4,
    tryInvert: false,
  });
  return found.map((code) => (code.format === "Codabar" ? withoutEnds(code.text) : code.text));
}

addEventListener("message", (event: MessageEvent<Picture>) => {
  void read(event.data).then(postMessage, () => postMessage(null));
});
