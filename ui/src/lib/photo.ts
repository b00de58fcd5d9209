// The form field for the photo of a letter, such as a doctor's certificate. It scales the photo down before the upload,
// and keeps it only in memory.
import { takeOrientation, uprightMatrix } from "./exif";
import { Texts } from "./texts";
import { asViewer } from "./viewer";

const side = 1600; // the longer side, as the server stores it
const quality = 0.85;

/** Reply is the page with which the server has answered a form. */
export interface Reply {
  url: URL;
  page: Document;
  isDone: boolean; // it has a success message
}

/** post sends a form's fields to a path, and follows the redirect. It returns undefined if no response arrives. */
export async function post(path: string, body: FormData | URLSearchParams): Promise<Reply | undefined> {
  try {
    const to = document.body.hasAttribute("data-viewer") ? asViewer(path) : path;
    const response = await fetch(to, { method: "POST", body, headers: { Accept: "text/html" } });
    const url = new URL(response.url);
    const page = new DOMParser().parseFromString(await response.text(), "text/html");
    return { url, page, isDone: response.redirected && url.searchParams.has("did") };
  } catch {
    return undefined;
  }
}

/** scale draws a file on a canvas, upright and scaled down, and returns it as a JPEG. */
async function scale(file: File, canvas: HTMLCanvasElement): Promise<Blob> {
  const content = await file.arrayBuffer();
  const orientation = takeOrientation(content);
  const bitmap = await createImageBitmap(new Blob([content], { type: file.type }));
  const factor = Math.min(1, side / Math.max(bitmap.width, bitmap.height));
  const width = Math.ceil(bitmap.width * factor);
  const height = Math.ceil(bitmap.height * factor);
  [canvas.width, canvas.height] = orientation >= 5 ? [height, width] : [width, height];

  const context = canvas.getContext("2d") as CanvasRenderingContext2D;
  context.fillStyle = "#fff"; // JPEG has no transparency.
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.imageSmoothingQuality = "high";
  context.setTransform(...uprightMatrix(orientation), canvas.width / 2, canvas.height / 2);
  context.drawImage(bitmap, -width / 2, -height / 2, width, height);
  bitmap.close();

  const blob = await new Promise<Blob | null>((resolve) => canvas.toBlob(resolve, "image/jpeg", quality));
  if (!blob) throw new Error("cannot encode the photo");
  return blob;
}

/** Picker controls the photo field, whose HTML is the template photopicker: its buttons, preview and messages. */
export class Picker {
  readonly texts: Texts;
  /** photo resolves once the chosen file is scaled down. It is undefined while there is none. */
  photo: Promise<Blob | undefined> | undefined;

  private readonly status: HTMLElement;
  private readonly canvas: HTMLCanvasElement;
  private readonly camera: HTMLElement;
  private readonly remove: HTMLElement;

  /** onPhoto is called when a photo is chosen or removed. */
  constructor(root: HTMLElement, private readonly onPhoto: () => void = () => undefined) {
    const find = <T extends HTMLElement>(selector: string): T => root.querySelector(selector) as T;
    const gallery = find<HTMLInputElement>("#photo");
    const choose = find("[data-choose]");
    this.texts = new Texts(root.dataset["texts"] ?? "");
    this.status = find(".alert");
    this.canvas = find("canvas");
    this.camera = find("[data-take]");
    this.remove = find("[data-remove]");

    // With JavaScript, the buttons replace the plain file input.
    root.hidden = find(".acts").hidden = gallery.required = false;
    gallery.hidden = true;
    gallery.accept = "image/*";
    this.connect(this.camera, find<HTMLInputElement>("[capture]"));
    this.connect(choose, gallery);
    this.remove.addEventListener("click", () => {
      this.show(false);
      choose.focus();
    });
  }

  /** say shows a message, or hides it for "". */
  say(text: string, isProblem = false): void {
    this.status.textContent = text;
    this.status.className = isProblem ? "alert grave" : "alert info";
    this.status.hidden = !text;
    if (text) this.status.scrollIntoView({ block: "nearest" });
  }

  /** send uploads the photo to the page of a note. It returns the reply of a success, and otherwise shows why not. */
  async send(photo: Blob, path: string): Promise<Reply | undefined> {
    const body = new FormData();
    body.append("photo", photo, "letter.jpg");
    this.say(this.texts.get("photo.js.sending"));
    const reply = await post(path, body);
    if (reply?.isDone) return reply;

    // Show the server's reason only if the reply is the photo page, and not another page such as the sign-in.
    const refusal = reply?.page.querySelector(".photopage") && reply.page.querySelector(".problem")?.textContent?.trim();
    this.say(refusal || this.texts.get("photo.refused", this.texts.get("photo.js.failed")), true);
    return undefined;
  }

  /** connect makes a button open a file input, and reads the file that the input gets. */
  private connect(button: HTMLElement, input: HTMLInputElement): void {
    button.addEventListener("click", () => input.click());
    input.addEventListener("change", () => {
      const file = input.files?.[0];
      if (file) this.photo = this.read(file).finally(() => (input.value = "")); // The same file may be chosen again.
    });
  }

  private async read(file: File): Promise<Blob | undefined> {
    try {
      const photo = await scale(file, this.canvas);
      this.show(true);
      return photo;
    } catch {
      this.show(false);
      this.say(this.texts.get("problem.not_an_image"), true);
      return undefined;
    }
  }

  private show(hasPhoto: boolean): void {
    if (!hasPhoto) this.photo = undefined;
    this.canvas.hidden = this.remove.hidden = !hasPhoto;
    this.camera.textContent = hasPhoto ? this.texts.get("photo.js.retake") : this.texts.get("photo.js.take");
    this.say("");
    this.onPhoto();
  }
}
