// Finds the QR codes and barcodes in a camera picture. It uses the browser's BarcodeDetector if there is one, and
// otherwise the ZXing library in a web worker.
import type { Picture } from "../decoder";
import { withoutEnds } from "./codabar";

declare const BarcodeDetector: undefined | {
  new (options: { formats: string[] }): { detect(picture: HTMLVideoElement): Promise<Array<{ rawValue: string; format: string }>> };
  getSupportedFormats(): Promise<string[]>;
};

/** Detect returns the texts in the present picture of a video. With bars it also reads barcodes. */
type Detect = (video: HTMLVideoElement, bars: boolean) => Promise<string[]>;

const barFormats = ["code_128", "code_39", "code_93", "codabar", "itf"];
const codeWidth = 800; // of the picture for the library, in pixels; bars need the full one
const workerTimeout = 30_000; // includes the download of the library

/** native returns the browser's own detector, or undefined if the browser cannot read QR codes. */
async function native(): Promise<Detect | undefined> {
  if (typeof BarcodeDetector === "undefined") return undefined;
  const supported = await BarcodeDetector.getSupportedFormats();
  if (!supported.includes("qr_code")) return undefined;
  const codes = new BarcodeDetector({ formats: ["qr_code"] });
  const all = new BarcodeDetector({ formats: ["qr_code", ...barFormats.filter((f) => supported.includes(f))] });
  return async (video, bars) => {
    const found = await (bars ? all : codes).detect(video);
    return found.map((code) => (code.format === "codabar" ? withoutEnds(code.rawValue) : code.rawValue));
  };
}

/**
 * inWorker returns a detector that uses the library. It starts its worker with the first picture, and again after an
 * error.
 */
function inWorker(script: string, library: string): Detect {
  const canvas = document.createElement("canvas");
  const context = canvas.getContext("2d", { willReadFrequently: true }) as CanvasRenderingContext2D;
  let running: Worker | undefined;
  return (video, bars) => {
    const scale = bars ? 1 : Math.min(1, codeWidth / Math.max(video.videoWidth, video.videoHeight));
    const [width, height] = [Math.round(video.videoWidth * scale), Math.round(video.videoHeight * scale)];
    if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height });
    context.drawImage(video, 0, 0, width, height);
    const picture: Picture = { library, pixels: context.getImageData(0, 0, width, height), bars };

    const worker = (running ??= new Worker(script));
    return new Promise((resolve, reject) => {
      const end = (texts: string[] | null): void => {
        clearTimeout(timer);
        if (texts) return resolve(texts);
        worker.terminate();
        running = undefined;
        reject(new Error("cannot read the picture"));
      };
      const timer = setTimeout(() => end(null), workerTimeout);
      worker.onmessage = (event: MessageEvent<string[] | null>) => end(event.data);
      worker.onerror = () => end(null);
      worker.postMessage(picture, [picture.pixels.data.buffer]);
    });
  };
}

/** detector changes to the library if the browser's detector fails, as it does on Android without Google's services. */
export function detector(script: string, library: string): Detect {
  const fallback = inWorker(script, library);
  let preferred = native().catch(() => undefined);
  return async (video, bars) => {
    const texts = await (await preferred)?.(video, bars).catch(() => undefined);
    if (texts) return texts;
    preferred = Promise.resolve(undefined);
    return fallback(video, bars);
  };
}
