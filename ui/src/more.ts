// The script of most pages: app.ts, and what the check-in page leaves out because it has to load on a weak signal.
// A page loads only one of app.ts, more.ts and staff.ts, so that it downloads their common modules once.
import { refreshSoon } from "./app";
import { keptClasses } from "./lib/classes";
import { pageClock } from "./lib/clock";
import { offerDeviceTime, watchClock } from "./lib/compare";
import { aboutGroup, type Facts } from "./lib/facts";
import { optional } from "./lib/optional";
import { recall, remember } from "./lib/profile";
import { sheet } from "./lib/sheet";
import { follow } from "./lib/stream";
import { indicate } from "./lib/sync";
import { throttled } from "./lib/throttle";

document.querySelectorAll<HTMLDialogElement>("dialog.sheet").forEach(sheet);

document.addEventListener("click", (event) => {
  const target = event.target as HTMLElement;
  if (target.closest("[data-print]")) print();

  // This button copies a day's message. Unlike navigator.clipboard, execCommand works without HTTPS.
  if (target.id !== "share-copy") return;
  getSelection()?.selectAllChildren(document.querySelector("#share-text") as Element);
  if (document.execCommand("copy")) target.textContent = target.dataset["copied"] ?? "";
});

const clock = pageClock();
const printedAt = document.querySelector<HTMLElement>(".printed time");
if (printedAt) addEventListener("beforeprint", () => (printedAt.textContent = clock.short(clock.now())));

// A page with data-autoprint follows a button that promises a print.
if (document.querySelector("[data-autoprint]")) addEventListener("load", () => print());

const now = document.querySelector<HTMLElement>(".printed time, [data-differs][data-now]");
if (now) {
  offerDeviceTime(clock);
  watchClock(clock);
}

// A form with the field "device" is sent with the time of the browser. The script of a roll sets that earlier.
document.querySelectorAll<HTMLInputElement>('form:not(.roll) [name="device"]').forEach((field) => {
  field.form?.addEventListener("submit", () => (field.value = String(Date.now())));
});

// Reading the classes that this phone stores for offline roll calls removes them if they are too old.
keptClasses();

// Without a signal, the button "I'm here" opens a cached check-in page without personal data. That page needs to know
// the user, so store the user on this phone, unless the same user of the same school is stored already.
const user = Number(document.querySelector<HTMLElement>("#unsent")?.dataset["user"]);
if (now && user && document.querySelector('form[action="/check-in"]')) {
  const ahead = Number(now.dataset["now"]) - Date.now();
  const school = document.querySelector<HTMLElement>("[data-school]")?.dataset["school"];
  const known = recall();
  if (known?.user !== user || (known.school ?? school) !== school) remember({ user, school, offset: Number(now.dataset["offset"]), ahead });
  optional(() => navigator.serviceWorker?.register("/sw.js"));
}

// Each page with a stream warns when the stream is lost, or when its node cannot decide.
const sync = document.querySelector<HTMLElement>("#sync");
const indicator = sync && now ? indicate(sync, clock) : {};

// A page with data-live refreshes its parts after each attendance event, and at once after a change of other data, such
// as leave. If data-live is "school", the page also counts people whose events the user does not receive, so it
// refreshes when the totals change. If it has data-group, it ignores changes that concern only other groups.
const live = document.querySelector<HTMLElement>("[data-live]");
if (live) {
  const refreshNow = throttled("hadir:changed", 50);
  const parts = [...document.querySelectorAll<HTMLElement>("[data-poll]")];
  const paced = parts.map((part) => throttled("hadir:changed", 500, part.dataset["pace"] ? 0 : 50, part));
  const refreshAfter = (index: number): void => paced.forEach((refresh) => refresh(index));
  const group = Number(live.dataset["group"] ?? 0);
  const isMine = aboutGroup(group);
  // isElsewhere reports whether an event is about a person whom this group's page does not list.
  const isElsewhere = (user: unknown): boolean => group > 0 && typeof user === "number" && !document.getElementById(`person-${user}`);
  const position = { epoch: live.dataset["epoch"] ?? "", seq: Number(live.dataset["seq"]) };
  follow(["attendance", "facts"], position, {
    ...indicator,
    event: (frame) => {
      // Facts are the data other than check-ins. The frame "facts" below handles their changes.
      if (!String(frame["type"]).startsWith("fact.") && !isElsewhere(frame["user_id"])) refreshAfter(Number(frame["index"]));
    },
    reset: () => refreshSoon(),
    other: (frame) => {
      const facts = frame["data"] as Facts;
      if (frame.t === "facts" && isMine(facts)) refreshNow(facts.index);
      if (frame.t === "totals" && live.dataset["live"] === "school") refreshSoon();
    },
  });
}

// A page with data-topic refreshes its parts after each frame of that topic.
const topic = document.querySelector<HTMLElement>("[data-topic]")?.dataset["topic"];
if (topic) {
  follow([topic], undefined, { ...indicator, other: (frame) => frame.t === topic && refreshSoon() });
}
