import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { summarize } from "./answers";
import { addConfirmed, type Confirmed, confirmed, expireConfirmed, forgetConfirmed } from "./confirmedforms";
import { deliverWhile } from "./deliver";
import { outdated, resend } from "./resend";
import { originOf } from "./sender";
import { forgetUnsent, keep, onlyOnThisPhone, type Unsent, unsent } from "./unsent";

let items: Record<string, string>;
let quota: number;
const sizeOf = (all: Record<string, string>): number => Object.values(all).join("").length;

beforeEach(() => {
  items = {};
  quota = Infinity;
  vi.useFakeTimers({ now: 0 });
  vi.spyOn(console, "warn").mockReturnValue();
  vi.stubGlobal("localStorage", {
    getItem: (name: string) => items[name] ?? null,
    setItem: (name: string, value: string) => {
      if (sizeOf({ ...items, [name]: value }) > quota) throw new Error("full");
      items[name] = value;
    },
  });
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const draft = (user: string, title = ""): Unsent => ({ user, title, fields: {}, isDue: true });
const titles = (user: string): string[] => confirmed(user).map(({ title }) => title);

function confirm(key: string, more: Partial<Confirmed> = {}): void {
  addConfirmed({ url: "/roll", user: "1", title: key, fields: { key, taken_at: "5" }, confirmedAt: 0, epoch: "a", receipt: "7", ...more });
}

/** serve redirects each request to the query that respond returns. It returns the bodies of the requests. */
function serve(respond: () => string): string[] {
  const bodies: string[] = [];
  vi.stubGlobal("fetch", (_: string, { body }: { body: URLSearchParams }) => {
    bodies.push(body.toString());
    return { status: 200, redirected: true, url: `http://school/?${respond()}`, headers: new Headers({ "X-Hadir-Node": "n1" }) };
  });
  return bodies;
}

test("each restore resends the user's forms once, in order, with their keys, times and last receipts", async () => {
  ["first", "second", "first"].forEach((key) => confirm(key));
  confirm("other", { user: "2" });
  const bodies = serve(() => "did=called&receipt=9");
  for (const epoch of ["a", "b", "b", "c"]) await resend("1", epoch);

  const round = (receipt: number): string[] => ["first", "second"].map((key) => `key=${key}&taken_at=5&receipt=${receipt}&anyway=on`);
  expect(bodies).toEqual([...round(7), ...round(9)]);
});

test("forms wait for a sign-in that the restore has ended", async () => {
  confirm("first");
  serve(() => "");
  expect(await resend("1", "b")).toBe(false);
  expect(outdated("1", "b")).toHaveLength(1);
  expect(["a", "b"].map((epoch) => onlyOnThisPhone(epoch).length)).toEqual([0, 1]);
});

test("a resend does not bring back forms that a sign-out in another tab has removed", async () => {
  confirm("first");
  serve(() => {
    forgetConfirmed("1");
    return "did=called";
  });
  await resend("1", "b");
  expect(titles("1")).toEqual([]);
});

test("a form that another tab has taken is not sent", async () => {
  const bodies = serve(() => "did=called");
  expect(await deliverWhile(() => false, "/roll", {})).toBeUndefined();
  expect(bodies).toEqual([]);
});

test("confirmed forms leave after three days, unless they are refused or a restore may have lost them", () => {
  confirm("stored");
  confirm("refused", { refusal: "" });
  vi.setSystemTime(3 * 86_400_000 - 1);
  expireConfirmed("a");
  expect(titles("1")).toEqual(["stored", "refused"]);
  vi.setSystemTime(3 * 86_400_000);
  expireConfirmed("restored");
  expect(titles("1")).toEqual(["stored", "refused"]);
  expireConfirmed("a");
  expect(titles("1")).toEqual(["refused"]);
  expect(JSON.stringify(items)).not.toContain("stored");
});

test("in a full storage the oldest confirmed form makes room for an unsent one", () => {
  confirm("refused", { refusal: "closed" });
  confirm("old");
  confirm("new");
  quota = sizeOf(items);
  expect(keep("1", "/roll", draft("1"))).toBe(true);
  expect(titles("1")).toEqual(["refused", "new"]);
  expect(keep("1", "/lesson", draft("1", "x".repeat(quota)))).toBe(false);
  expect([...unsent("1").keys()]).toEqual(["/roll"]);
});

test("two users keep their own forms for one URL, also one from version 0.5.0", () => {
  items["hadir-lessons"] = JSON.stringify({ "/roll": draft("1", "old") });
  confirm("first");
  keep("2", "/roll", draft("2", "new"));
  expect(["1", "2"].map((user) => unsent(user).get("/roll")?.title)).toEqual(["old", "new"]);

  forgetUnsent("2");
  forgetConfirmed("2");
  expect([unsent("1").size, unsent("2").size, titles("1")]).toEqual([1, 0, ["first"]]);
  keep("1", "/roll", undefined);
  expect(items["hadir-lessons"]).toBe("{}");
});

test("a draft from before a restore keeps its origin", () => {
  const earlier = originOf({ user: "1", epoch: "a", now: 5, ahead: 0 });
  expect(originOf({ user: "1", epoch: "a", now: 9, ahead: 0 }, earlier)).toEqual({ ...earlier, origin_time: "9" });
  expect(originOf({ user: "1", epoch: "b", now: 9, ahead: 0 }, earlier)).toEqual(earlier);
});

test("the readable copy groups the names by their reason", () => {
  expect(summarize([["1", "Ani"], ["2", "Budi", "Sick"], ["3", "Citra", "Sick"]])).toEqual(["Sick: Budi, Citra"]);
});
