// Sends a change until a server has decided it. Each attempt has the same idempotency key, so it takes effect once.
import { wait } from "./backoff";
import { isFromNode } from "./node";

export interface Deps {
  /** post rejects if no server answers. It follows redirects, because only their end shows who has answered. */
  post(): Promise<Response>;
  /** waiting is called before each retry. */
  waiting(): void;
  sleep(ms: number): Promise<void>;
  random(): number;
}

const maxWait = 3000;

const isBusy = (status: number): boolean => [429, 502, 503, 504].includes(status);

/** isUndecided also covers a node's own error. It is for a form that has to be kept until it is stored. */
export const isUndecided = (status: number): boolean => status === 429 || status >= 500;

/** send returns the first response of a node whose status calls for no retry. */
export async function send(deps: Deps, needsRetry = isBusy): Promise<Response> {
  for (let failed = 0; ; failed++) {
    const response = await deps.post().catch(() => undefined);
    if (response && isFromNode(response) && !needsRetry(response.status)) return response;
    deps.waiting();
    await deps.sleep(wait(failed, maxWait, deps.random()));
  }
}
