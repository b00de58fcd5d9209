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

/** send returns the first response that another attempt cannot change. */
export async function send(deps: Deps): Promise<Response> {
  for (let failed = 0; ; failed++) {
    const response = await deps.post().catch(() => undefined);
    if (response && isFromNode(response) && response.status !== 429 && response.status < 500) return response;
    deps.waiting();
    await deps.sleep(wait(failed, maxWait, deps.random()));
  }
}
