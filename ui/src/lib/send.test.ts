import { expect, test } from "vitest";
import { send } from "./send";

test.each([
  [[204], 0],
  [[409], 0],
  [[0, 503, 429, 204], 3],
  [[502, 403], 1],
])("after the statuses %j a change has waited %i times", async (statuses, want) => {
  const left = [...statuses];
  let waited = 0;
  const response = await send({
    post: async () => {
      const status = left.shift();
      if (!status) throw new Error("no connection");
      return { status } as Response;
    },
    waiting: () => waited++,
    sleep: async () => {},
    random: () => 0.5,
  });
  expect([response.status, waited]).toEqual([statuses.at(-1), want]);
});
