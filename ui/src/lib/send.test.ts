import { expect, test } from "vitest";
import { send } from "./send";

/** Each is the status of a node's response, the negative one of a proxy's, or 0 for no connection. */
test.each([
  [[204], 0],
  [[409], 0],
  [[0, 500, 503, 429, 204], 4],
  [[502, 403], 1],
  [[-530, -521, -403, -404, -429, -413, -200, -302, 422], 8],
])("after the statuses %j a change has waited %i times", async (statuses, want) => {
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
  });
  expect([response.status, waited]).toEqual([statuses.at(-1), want]);
});
