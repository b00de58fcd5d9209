// Sends the form of a roll call or a lesson until a server has decided it, and interprets the response. A confirmation
// is the response to a form that was stored: usually a redirect to a URL with the parameter did.
import { ask } from "./ask";
import { encode, type Fields } from "./fields";
import { isUndecided, send } from "./send";
import { abortAfter, growing } from "./timeout";

const timeout = 5000; // of the first attempt

/**
 * deliver posts a form until a server has decided it. It calls fields before each attempt, and skips the attempt if
 * fields throws. It calls waiting before each retry.
 */
export function deliver(url: string, fields: () => Fields, waiting: () => void): Promise<Response> {
  let failed = 0;
  const post = async (): Promise<Response> =>
    ask(url, { method: "POST", body: encode(fields()), signal: abortAfter(growing(timeout, failed++)) });
  return send({ post, waiting, sleep: (ms) => new Promise((done) => setTimeout(done, ms)), random: Math.random }, isUndecided);
}

/** deliverWhile returns the decision, or undefined as soon as the form is no longer wanted. */
export async function deliverWhile(isWanted: () => boolean, url: string, fields: Fields): Promise<Response | undefined> {
  const unwanted = new Error("the form is no longer wanted");
  const check = (): Fields => {
    if (!isWanted()) throw unwanted;
    return fields;
  };
  try {
    return await deliver(url, check, check);
  } catch (error) {
    if (error !== unwanted) throw error;
    return undefined;
  }
}

const parameter = (response: Response, name: string): string | null =>
  response.redirected ? new URL(response.url).searchParams.get(name) : null;

/** isStored reports whether a response is a confirmation. A button in a row is confirmed with 204 No Content. */
export const isStored = (response: Response): boolean => response.status === 204 || parameter(response, "did") !== null;

/** receiptOf returns the receipt in a confirmation. It is empty if the confirmation contains none. */
export const receiptOf = (response: Response): string => parameter(response, "receipt") ?? response.headers.get("X-Hadir-Receipt") ?? "";

/** lostRowsOf returns the ids of the pupils whom the server has skipped, because a restore has lost them. */
export const lostRowsOf = (response: Response): string[] | undefined => parameter(response, "lost_rows")?.split(",");

/**
 * isOverruled reports whether the server has stored the form, but kept other entries instead of some of its answers.
 */
export const isOverruled = (response: Response): boolean => parameter(response, "kept") !== null;

/** isSignedOut reports whether a form has led to the sign-in page. It can go again after signing in. */
export const isSignedOut = (response: Response): boolean => response.redirected && !isStored(response);

/** pageOf returns the page of a refusal. It is empty if the connection breaks first. */
export const pageOf = async (response: Response): Promise<Document> =>
  new DOMParser().parseFromString(await response.text().catch(() => ""), "text/html");

/** reasonIn returns why a page refuses a form, or what it asks. */
export const reasonIn = (page: Document): string =>
  (page.querySelector("[data-reason], .problem, #asks") ?? page.querySelector("h1"))?.textContent?.trim() ?? "";
