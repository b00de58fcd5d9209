import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { summarize } from "./answers";
import { addConfirmed, type Confirmed, confirmed, expireConfirmed, type Owner } from "./confirmedforms";
import { deliverWhile } from "./deliver";
import { forgetForms, onlyOnThisPhone, recoverForms } from "./keptforms";
import { outdated, resend } from "./resend";
import { originOf } from "./sender";
import { keep, type Unsent, unsent } from "./unsent";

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

const owner = (user: string, epoch = "a"): Owner => ({ user, school: "own", epoch, isRestored: epoch !== "a" });
const draft = (user: string, title = ""): Unsent => ({ user, title, fields: {}, isDue: true });
const titles = (user: string): string[] => confirmed(owner(user)).map(({ title }) => title);

function confirm(key: string, more: Partial<Confirmed> = {}): void {
  const decision = { school: "own", epoch: "a", confirmedAt: 0, receipt: "7" };
  addConfirmed({ url: "/roll", user: "1", title: key, fields: { key, taken_at: "5" }, ...decision, ...more });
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
  for (const epoch of ["a", "b", "b", "c"]) await resend(owner("1", epoch));

  const round = (receipt: number): string[] => ["first", "second"].map((key) => `key=${key}&taken_at=5&origin_school=own&receipt=${receipt}&anyway=on`);
  expect(bodies).toEqual([...round(7), ...round(9)]);
});

test("forms wait for a sign-in that the restore has ended", async () => {
  confirm("first");
  serve(() => "");
  expect(await resend(owner("1", "b"))).toBe(false);
  expect(outdated(owner("1", "b"))).toHaveLength(1);
  expect(["a", "b"].map((epoch) => onlyOnThisPhone(owner("1", epoch)).length)).toEqual([0, 1]);
});

test("a resend does not bring back forms that a sign-out in another tab has removed", async () => {
  confirm("first");
  serve(() => {
    void forgetForms(owner("1"));
    return "did=called";
  });
  await resend(owner("1", "b"));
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
  expect(items["hadir-confirmed-forms"]).not.toContain("stored");
});

test("in a full storage the oldest confirmed form makes room for an unsent one", () => {
  confirm("refused", { refusal: "closed" });
  confirm("old");
  confirm("new");
  quota = sizeOf(items);
  expect(keep(owner("1"), "/roll", draft("1"))).toBe(true);
  expect(titles("1")).toEqual(["refused", "new"]);
  expect(keep(owner("1"), "/lesson", draft("1", "x".repeat(quota)))).toBe(false);
  expect([...unsent(owner("1")).keys()]).toEqual(["/roll"]);
});

test("two users keep their own forms for one URL, also one from version 0.5.0", () => {
  items["hadir-lessons"] = JSON.stringify({ "/roll": draft("1", "old") });
  confirm("first");
  keep(owner("2"), "/roll", draft("2", "new"));
  expect(["1", "2"].map((user) => unsent(owner(user)).get("/roll")?.title)).toEqual(["old", "new"]);

  void forgetForms(owner("2"));
  expect([unsent(owner("1")).size, unsent(owner("2")).size, titles("1")]).toEqual([1, 0, ["first"]]);
  keep(owner("1"), "/roll", undefined);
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

test.each([{ school: "own" }, {}])("another school neither gets, shows nor removes forms with the label %j", async (label) => {
  confirm("confirmed", { school: undefined, ...label });
  items["hadir-lessons"] = JSON.stringify({ "/roll#1": { ...draft("1", "unsent"), fields: { origin_epoch: "a" }, ...label } });
  const bodies = serve(() => "did=called");
  vi.setSystemTime(8 * 86_400_000);

  for (const isRestored of [false, true]) {
    const other = { user: "1", school: "other", epoch: `other-${isRestored}`, isRestored };
    await recoverForms(other);
    expireConfirmed(other.epoch);
    await resend(other);
    expect([...bodies, ...unsent(other), ...confirmed(other), ...onlyOnThisPhone(other)]).toEqual([]);
    keep(other, "/roll", draft("1"));
    await forgetForms(other);
  }

  await resend(owner("1", "b"));
  expireConfirmed("b");
  expect([bodies.length, titles("1"), unsent(owner("1", "b")).get("/roll")?.title]).toEqual([1, ["confirmed"], "unsent"]);
});

test("a form of version 0.6.0 gets its school on the first page after the upgrade", async () => {
  confirm("old", { school: undefined });
  await recoverForms(owner("1"));
  expect(outdated({ ...owner("1", "b"), school: "other" })).toEqual([]);
  expect(outdated(owner("1", "b"))).toHaveLength(1);
});
