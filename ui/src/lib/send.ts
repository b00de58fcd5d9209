// Sends a change until a server has decided it. Each attempt has the same idempotency key, so it takes effect once.
import { wait } from "./backoff";

export interface Deps {
  /** post rejects if no server answers. */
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
    if (response && ![429, 502, 503, 504].includes(response.status)) return response;
    deps.waiting();
    await deps.sleep(wait(failed, maxWait, deps.random()));
  }
}
