import { expect, test } from "vitest";
import { isUndecided, send } from "./send";

/** Each is the status of a node's response, the negative one of a proxy's, or 0 for no connection. */
test.each([
  [[204], 0, undefined],
  [[409], 0, undefined],
  [[0, 504, 503, 429, -500, 500], 5, undefined],
  [[0, 500, 507, 503, 429, 204], 5, isUndecided],
  [[502, 403], 1, undefined],
  [[-530, -521, -403, -404, -429, -413, -200, -302, 422], 8, undefined],
])("after the statuses %j a change has waited %i times", async (statuses, want, needsRetry) => {
  const left = [...statuses];
  let waited = 0;
  const response = await send({
    post: async () => {
      const status = left.shift();
      if (!status) throw new Error("no connection");
      return new Response(null, { status: Math.abs(status), headers: status > 0 ? { "X-Hadir-Node": "n1" } : {} });
    },
    waiting: () => waited++,
    sleep: async () => {},
    random: () => 0.5,
  }, needsRetry);
  expect([response.status, waited]).toEqual([statuses.at(-1), want]);
});
