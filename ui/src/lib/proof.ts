// Evidence for a check-in. A gate code is the changing QR code on the screen at the gate, and shows that the phone was
// there. A signature shows which phone has sent the check-in. Package school/checkin/proof verifies both.
import { openStore } from "./disk";

/** stepTime is for how long a screen shows one code, in milliseconds. */
export const stepTime = 15_000;
const macBytes = 12;
const prefix = "#gate=";

const bytesOf = (text: string): Uint8Array<ArrayBuffer> => new TextEncoder().encode(text);

function base64url(...parts: ArrayBuffer[]): string {
  const binary = parts.map((part) => String.fromCharCode(...new Uint8Array(part))).join("");
  return btoa(binary).replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "");
}

/** fragmentAt returns the fragment of the address that a screen shows at a time. key is in base64. */
export async function fragmentAt(key: string, screen: number, at: number): Promise<string> {
  const raw = Uint8Array.from(atob(key), (c) => c.charCodeAt(0));
  const secret = await crypto.subtle.importKey("raw", raw, { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
  const text = `${screen}.${Math.floor(at / stepTime)}`;
  const mac = await crypto.subtle.sign("HMAC", secret, bytesOf(text));
  return `${prefix}${text}.${base64url(mac.slice(0, macBytes))}`;
}

/** Scan is a gate code, and the time at which it expires. */
interface Scan {
  code: string;
  until: number;
}

/** scanOf returns the gate code in a fragment, if there is one. */
export function scanOf(fragment: string): Scan | undefined {
  const [, code, step] = new RegExp(`^${prefix}(\\d{1,19}\\.(\\d{1,12})\\.[\\w-]{16})$`).exec(fragment) ?? [];
  // A code is valid during its own step of 15 seconds, and during the next.
  return code ? { code, until: (Number(step) + 2) * stepTime } : undefined;
}

const ecdsa = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };

const keys = openStore("hadir-phone", "keys");

const storedKeyPair = (): Promise<CryptoKeyPair | undefined> => keys("readonly", (store) => store.get("own"));

/**
 * keyPair returns the keys of this browser. It creates them once, and the private key cannot be exported. If two pages
 * create keys at the same time, both use the pair that was stored first.
 */
async function keyPair(): Promise<CryptoKeyPair> {
  const stored = await storedKeyPair();
  if (stored) return stored;

  const created = await crypto.subtle.generateKey(ecdsa, false, ["sign"]);
  await keys("readwrite", (store) => store.add(created, "own"), "strict").catch(console.warn);
  const first = await storedKeyPair();
  if (!first) throw new Error("cannot store the keys");
  return first;
}

async function sign(text: string): Promise<string> {
  const { publicKey, privateKey } = await keyPair();
  return base64url(await crypto.subtle.exportKey("raw", publicKey), await crypto.subtle.sign(ecdsa, privateKey, bytesOf(text)));
}

const signTimeout = 3000;

/** proofHeaders returns the headers of a check-in. If the browser cannot sign in time, the signature is empty. */
export async function proofHeaders({ key, gateCode = "" }: { key: string; gateCode?: string }): Promise<Record<string, string>> {
  const timeout = new Promise<string>((done) => setTimeout(done, signTimeout, ""));
  const signature = await Promise.race([sign(`hadir-check-in-1 ${key} ${gateCode}`).catch(() => ""), timeout]);
  return { "Hadir-Gate-Code": gateCode, "Hadir-Device-Signature": signature };
}
