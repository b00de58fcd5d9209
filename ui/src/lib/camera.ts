// The camera of a kiosk: the tablet at the gate at which people show their cards. One button turns the camera on, and
// another switches to the next camera. The browser remembers both.
import { cameraAfter, type CameraChoice, listCameras, openCamera } from "./camerachoice";
import { detector } from "./detector";
import { element } from "./paired";
import { Sightings } from "./sightings";
import { recall, remember } from "./storage";
import type { Texts } from "./texts";

const interval = 60; // between two pictures, in milliseconds
const retryDelay = 3000;

const pause = (time: number): Promise<void> => new Promise((done) => setTimeout(done, time));

/**
 * onCamera calls read once with each card that the camera sees. barcodes reports whether the barcode of a pupil's
 * number counts as a card.
 */
export function onCamera(texts: Texts, barcodes: () => boolean, read: (text: string) => void): void {
  const [figure, button] = [element("camera"), element("camera-switch")];
  const nextButton = element("camera-next");
  const video = figure.querySelector("video") as HTMLVideoElement;
  const caption = figure.querySelector("figcaption") as HTMLElement;
  const detect = detector(figure.dataset["worker"] ?? "", figure.dataset["library"] ?? "");
  const sightings = new Sightings();
  let wanted = recall<{ on: boolean }>("camera").on ?? false;
  let choice: CameraChoice = recall<CameraChoice>("camera-choice");
  let currentID = choice.id; // differs from the choice while another camera replaces one that is gone
  let cameras: CameraChoice[] = [];
  let running = false;

  function say(state: "ask" | "insecure" | "denied" | "failed"): void {
    if (figure.dataset["state"] === state) return;
    figure.dataset["state"] = state;
    caption.textContent = texts.get(`kiosk.camera.${state}`);
  }

  async function offerCameras(): Promise<void> {
    cameras = await listCameras(navigator.mediaDevices);
    nextButton.hidden = !wanted || cameras.length < 2;
  }

  /** noteOpened remembers a chosen camera once it works. A replacement is not remembered: the chosen one may return. */
  function noteOpened(stream: MediaStream): void {
    const { deviceId, facingMode } = stream.getVideoTracks()[0]?.getSettings() ?? {};
    currentID = deviceId;
    figure.dataset["facing"] = facingMode ?? "";
    if (deviceId === choice.id) remember("camera-choice", choice);
  }

  /** watch reads pictures until the camera is turned off, switched or lost. A hidden page releases the camera. */
  async function watch(): Promise<void> {
    const opened = choice;
    // The button is also offered after a failure, so that the user can leave a broken camera.
    const stream = await openCamera(navigator.mediaDevices, opened).finally(() => offerCameras().catch(console.error));
    try {
      if (choice !== opened) return;
      noteOpened(stream);
      video.srcObject = stream;
      await video.play();
      while (wanted && choice === opened && stream.active && !document.hidden) {
        if (video.paused) await video.play(); // as after a call on an iPad
        if (video.readyState >= video.HAVE_CURRENT_DATA) {
          const scan = sightings.next(await detect(video, barcodes()), performance.now(), barcodes());
          say("ask");
          if (scan) read(scan);
        }
        await pause(interval);
      }
    } finally {
      for (const track of stream.getTracks()) track.stop();
    }
  }

  /** run updates the buttons, and keeps the camera open while it is wanted. It reopens the camera after an error. */
  async function run(): Promise<void> {
    figure.hidden = !wanted;
    nextButton.hidden = !wanted || cameras.length < 2;
    button.textContent = texts.get(wanted ? "kiosk.camera.stop" : "kiosk.camera.start");
    if (running) return;
    running = true;
    while (wanted && !document.hidden) {
      try {
        await watch();
        await pause(interval);
      } catch (error) {
        const denied = (error as Error).name === "NotAllowedError";
        say(!isSecureContext ? "insecure" : denied ? "denied" : "failed");
        if (denied) break; // Another try would ask again.
        await pause(retryDelay);
      }
    }
    running = false;
  }

  button.addEventListener("click", () => {
    wanted = !wanted;
    remember("camera", { on: wanted });
    button.blur();
    void run();
  });
  nextButton.addEventListener("click", () => {
    choice = cameraAfter(cameras, currentID);
    currentID = choice.id;
    nextButton.blur(); // Otherwise the Enter key of a card reader would press it.
    void run();
  });
  document.addEventListener("visibilitychange", () => void run());
  void run();
}
