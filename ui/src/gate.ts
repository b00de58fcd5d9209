// The screen at the school's gate. It shows a changing QR code, which a phone scans to prove that it is at the gate. It
// computes each code itself, so it needs no connection.
import { encode } from "uqr";
import { element, onResume, Paired, refreshInterval, type State, write } from "./lib/paired";
import { fragmentAt, stepTime } from "./lib/proof";

const screen = new Paired<State & { screen: number; key: string }>("gate", {});
let shown = ""; // the address in the code

/** draw shows an address as a QR code. */
function draw(address: string): void {
  const { size, data } = encode(address, { ecc: "M", border: 4 });
  const squares = data.flatMap((row, y) => row.map((dark, x) => (dark ? `M${x} ${y}h1v1h-1z` : "")));
  element("qr").setAttribute("viewBox", `0 0 ${size} ${size}`);
  element("qr").firstElementChild?.setAttribute("d", squares.join(""));
}

async function show(): Promise<void> {
  const { state } = screen.memory;
  const now = screen.now();
  if (!state) return;
  write("name", `· ${state.name}`);
  write("time", screen.clock().exact(now));
  (element("left") as HTMLProgressElement).value = 1 - (now % stepTime) / stepTime;
  const address = `${location.origin}/${await fragmentAt(state.key, state.screen, now)}`;
  if (address !== shown) draw(address);
  shown = address;
}

if (isSecureContext) {
  void onResume(() => screen.refresh());
  setInterval(() => void screen.refresh(), refreshInterval);
  setInterval(() => void show(), 250);
}
element("insecure").hidden = isSecureContext;
