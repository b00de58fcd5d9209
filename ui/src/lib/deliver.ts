// Sends the form of a roll or a lesson until a server has decided.
import { encode, type Fields } from "./fields";
import { isUndecided, send } from "./send";
import { abortAfter, growing } from "./timeout";

const timeout = 5000; // of the first attempt

/** deliver returns the decision. Each attempt has the fields of that moment, and is left out if fields throws. */
export function deliver(url: string, fields: () => Fields, waiting: () => void): Promise<Response> {
  let failed = 0;
  const post = async (): Promise<Response> =>
    fetch(url, { method: "POST", body: encode(fields()), signal: abortAfter(growing(timeout, failed++)) });
  return send({ post, waiting, sleep: (ms) => new Promise((done) => setTimeout(done, ms)), random: Math.random }, isUndecided);
}

const leadsTo = (response: Response, parameter: string): boolean =>
  response.redirected && new URL(response.url).searchParams.has(parameter);

/** isStored reports whether a response is the confirmation. */
export const isStored = (response: Response): boolean => leadsTo(response, "did");

/** isOverruled reports whether the confirmation names answers that gave way to others. */
export const isOverruled = (response: Response): boolean => leadsTo(response, "kept");

/** isSignedOut reports whether a form has led to the sign-in page. It can go again after signing in. */
export const isSignedOut = (response: Response): boolean => response.redirected && !isStored(response);
