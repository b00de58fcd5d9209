import { beforeEach, expect, test } from "vitest";
import { type Card, ConfirmedCards, type Deps } from "./confirmed";
import type { Reply } from "./outbox";

const day = 24 * 3_600_000;
const restored = { epoch: "new", former_epochs: { old: 1 } };
const rows = new Map<string, Card>();
let sent: Array<Parameters<Deps["send"]>>;
let replies: Array<Reply | undefined>; // the next ones; after them, the server accepts
let now: number;

const reply = (status: number, answer?: object): Reply => ({ status, retryAfter: 0, answer });
const takeSent = (): string => sent.splice(0).map(([key]) => key).join("");

/** load returns the cards as a page finds them after a reload. */
function load(): ConfirmedCards {
  return new ConfirmedCards({
    store: {
      after: async (last) => [...rows.values()].filter(({ key }) => key > last).slice(0, 2),
      put: async (card) => rows.set(card.key, card),
      remove: async (key) => rows.delete(key),
    },
    send: async (...request) => {
      sent.push(request);
      return replies.length > 0 ? replies.shift() : reply(201, { receipt: { epoch: "new", seq: 9, at: 0 } });
    },
    now: () => now,
  });
}

beforeEach(async () => {
  rows.clear();
  sent = [];
  replies = [];
  now = 0;
  for (const [i, key] of ["a", "b", "c"].entries()) {
    const receipt = { epoch: "old", seq: i + 1, at: 0, type: "out", holder_id: 7 };
    await load().keep(key, { card: key, client_time: "1970-01-01T00:02:00.000Z" }, { receipt, person: "Ani" });
  }
});

test("only the lost cards are resent, once, with their decided time and direction", async () => {
  const cards = load();
  await cards.reconcile({ epoch: "old" });
  expect(takeSent()).toBe("");
  expect(JSON.stringify([...rows.values()])).not.toContain("Ani");

  await Promise.all([cards.reconcile(restored), cards.reconcile(restored)]);
  await load().reconcile(restored);
  expect(sent[0]).toEqual(["b", { card: "b", client_time: "1970-01-01T00:00:00.000Z", type: "out", holder_id: 7, resent: true }]);
  expect(takeSent()).toBe("bc");
});

test("a second restore from an older backup gets all cards", async () => {
  const cards = load();
  await cards.reconcile(restored);
  await cards.reconcile({ epoch: "third", former_epochs: { old: 0 } });
  expect(takeSent()).toBe("bcabc");
});

test.each([undefined, reply(201), reply(202, {}), reply(401, {}), reply(503, {})])("a card is sent again after %j", async (failure) => {
  const cards = load();
  now = 4 * day;
  replies = [failure];
  await cards.reconcile(restored);
  await cards.reconcile(restored);
  expect(takeSent()).toBe("bbc");
});

test("a refused card delays no other and stays, and a card without a new receipt is deleted", async () => {
  now = 8 * day;
  replies = [reply(400, {}), reply(201, {})];
  await load().reconcile(restored);
  await load().reconcile(restored);
  expect(takeSent()).toBe("bcb");
  expect([...rows.keys()]).toEqual(["b"]);
});

test("cards expire three days after their last confirmation", async () => {
  const cards = load();
  now = 3 * day;
  await cards.reconcile(restored);
  expect(rows.size).toBe(3);
  now += day / 24;
  await cards.reconcile(restored);
  expect([...rows.keys()]).toEqual(["b", "c"]);
  now += 3 * day;
  await cards.reconcile(restored);
  expect(rows.size).toBe(0);
});

test.each([
  ["its own school", { school: "own", epoch: "old" }],
  ["a new school", { school: "other", epoch: "spare" }],
])("another school neither gets nor expires the cards of a kiosk that was upgraded by %s", async (_, first) => {
  await load().reconcile(first);
  now = 8 * day;
  await load().reconcile({ school: "other", epoch: "restored spare", former_epochs: { spare: 0 } });
  expect([takeSent(), rows.size]).toEqual(["", 3]);

  await load().reconcile({ ...restored, school: "own" });
  expect(takeSent()).toBe("bc");
});

test("cards of version 0.6.0 survive a backup that is older than their epoch", async () => {
  await load().reconcile({ school: "own", epoch: "new", former_epochs: { older: 5 } });
  expect(takeSent()).toBe("abc");
});

test("the time before a restore does not expire a card that has survived", async () => {
  const history = { ...restored, restored_at: 8 * day };
  now = 11 * day;
  await load().reconcile(history);
  expect(rows.has("a")).toBe(true);
  now += 1;
  await load().reconcile(history);
  expect(rows.has("a")).toBe(false);
});

test("the progress counts the pending and the refused cards", async () => {
  const cards = load();
  expect(cards.progress).toBeUndefined();
  replies = [reply(400, {}), undefined];
  await cards.reconcile(restored);
  expect(cards.progress).toEqual({ epoch: "new", pending: 1, refused: 1 });
  await cards.reconcile(restored);
  expect(cards.progress).toEqual({ epoch: "new", pending: 0, refused: 0 });
});
