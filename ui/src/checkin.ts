// The check-in page. Without this script, its two buttons are plain forms. With it, a press stores the check-in on the
// phone (lib/outbox.ts), sends it until a server has decided it, and shows its state on a receipt (lib/receipt.ts).
//
// The receipt is the panel that shows the result, such as "accepted" or "late"; that state is its look. The outbox is
// the phone's queue of undecided check-ins. A check-in there is "waiting" until a node has stored it, and then
// "recorded" until the cluster has decided it. A gate code is the QR code at the gate, which proves that the phone was
// there.
import Alpine from "@alpinejs/csp";
import { ask, canOpenPages, failover } from "./lib/ask";
import { browser } from "./lib/browser";
import { pageClock } from "./lib/clock";
import { differs, watchClock } from "./lib/compare";
import { optional } from "./lib/optional";
import { type Body, type CheckIn, type Direction, Outbox } from "./lib/outbox";
import { type Profile, recall, remember, watchUser } from "./lib/profile";
import { locationOf, type Place, watchWhileVisible } from "./lib/place";
import { proofHeaders, scanOf } from "./lib/proof";
import {
  codeOf, type Decision, decisionOf, detailsOf, detourOf, type Format, type Letter, type Look, lookOf, type Progress, type Step, stepsOf,
  timeOf, viaOf,
} from "./lib/receipt";
import { currentServer } from "./lib/school";
import { SpareStore } from "./lib/spare";
import { follow, type Watcher } from "./lib/stream";
import { Texts } from "./lib/texts";
import { abortAfter } from "./lib/timeout";

const checkIns = "/api/v1/checkins";
const responseTimeout = 8000;
const recent = 10_000; // how long after a response the server counts as reachable
const maxAccuracy = 100; // metres; above it the location is shown as poor
const scanKey = "hadir-scan";
const drainInterval = 30_000;
const decisionInterval = 500; // between requests for a decision that the node does not have yet

Alpine.data("checkin", () => ({
  time: "",
  seconds: "",
  skew: "",
  placeText: "",
  placeState: "seeking",
  gate: "" as "" | "fresh" | "expired", // the scanned code
  gateLeft: 0, // seconds
  // first is the direction of the larger button: "in" or "out".
  first: "",
  // kind is the direction of the check-in on the receipt.
  kind: "" as "" | Direction,
  look: "" as "" | Look,
  failed: false, // the receipt offers another try
  icon: "",
  heading: "",
  detail: "",
  via: "",
  detour: "", // names the server that has failed
  proof: "",
  details: "",
  code: "",
  steps: [] as Step[],
  pending: "",
  reconnecting: false,

  init() {
    const data = this.$el.dataset;
    const texts = new Texts(data["texts"] ?? "{}");
    const text = (key: string, ...values: Array<string | number>): string => texts.get(key, ...values);
    // The cached page has no user: without a connection the data of the last visit is used.
    const online = data["user"] !== "0";
    const profile: Profile | undefined = online
      ? { user: Number(data["user"]), offset: Number(data["offset"]), ahead: Number(data["now"]) - Date.now(), locate: "locate" in data }
      : recall();
    if (!profile) return this.$el.querySelector(".taps")?.setAttribute("hidden", ""); // No user is known who could check in.
    if (online) {
      profile.school = currentServer().school;
      remember(profile);
    }
    const { user: owner } = profile;
    const hasUserLeft = watchUser(owner);
    const clock = pageClock();
    const format: Format = { text, time: (ms) => clock.exact(ms), distance, hasOneServer: "singleServer" in data, isInsecure: !isSecureContext };
    let place: Place = { state: "seeking" };
    let lastResponse = online ? clock.now() : 0;
    let connected = false;
    let current: CheckIn | undefined; // shown on the receipt
    let sending = false;
    let wasPressed = false; // Browsers refuse to vibrate before the user has touched the page.
    let broken = false; // the script has failed
    let sendPlainly: (() => void) | undefined; // submits the pressed form if the first attempt throws
    let scan = scanOf(optional(() => sessionStorage.getItem(scanKey)) ?? ""); // from before a reload
    if (scan && scan.until < clock.now()) scan = undefined;
    // progress records how many nodes have each event, by sequence number. The stream may report that before the
    // response reveals which number the check-in has.
    const progress = new Map<number, Progress>();
    // Keys of this person's check-ins that wait on a node, from any device.
    const recorded = new Set<string>();
    // detours explains, by key, why another server than the page's own has taken a check-in.
    const detours = new Map<string, string>();

    /** look sets the receipt's state, icon and texts. detail is the key of a text. */
    const look = (kind: Direction, now: Look, detail: string, ...values: string[]): void => {
      this.kind = kind;
      this.look = now;
      this.failed = now === "refused" || decisionOf(current?.answer) === "rejected";
      this.icon = `#${now}`;
      this.heading = text(now === "accepted" ? `checkin.accepted.${kind}` : `checkin.${now}`, ...values);
      this.detail = detail && text(detail, ...values);
    };

    /** show draws the receipt of the current check-in. */
    const show = (): void => {
      if (!current) return;
      const d = (current.answer ?? {}) as Decision;
      // The server has written today's attendance code, such as "late", into the page.
      const letter: Letter = document.querySelector<HTMLElement>("[data-next]")?.dataset ?? {};
      // An unsent check-in that could be lost with this page is shown as refused, so that the user tries again.
      const isAtRisk = broken || (!sending && !store.isSafe(current.key));
      const now = isAtRisk && current.state === "waiting" ? "refused" : lookOf(current, sending, letter);
      let detail = `checkin.${now}.text`;
      const why = d.reason ?? d.code;
      // Some reasons have their own text. A claim is a check-in that was made offline, so only the phone knows its
      // time.
      if (why === "claim_exists" || why === "claim_expired" || why === "unproven_place") detail = `checkin.${why}`;
      if (codeOf(current, letter) === "present") detail = "checkin.on_time";
      if (now === "late" && data["role"] === "student") detail = "checkin.late.pupil";
      look(current.body.type ?? "in", now, detail, clock.short(timeOf(current)), letter.late ?? "");
      this.code = current.key;
      // current.madeAt is by the phone's clock, but the receipt shows the server's time.
      const madeAt = clock.now() - (Date.now() - current.madeAt);
      const copies = progress.get(d.attendance?.seq ?? 0);
      this.via = viaOf(current, format);
      this.detour = detours.get(current.key) ?? "";
      this.steps = stepsOf(current, madeAt, copies, format);
      this.details = detailsOf(current, format);
      const stored = d.status === "accepted" && !format.hasOneServer ? (copies?.applied_on ?? 0) : 0;
      this.proof = stored > 0 ? texts.count("proof.stored", stored, stored) : text("proof.heading");
    };

    /** count shows how many other check-ins are undecided, and tells the home page whether one is unsent. */
    const count = async (): Promise<void> => {
      const undecided = await outbox.undecided();
      const unsent = undecided.some((checkIn) => checkIn.state === "waiting");
      if (recall()?.user === owner) remember({ ...profile, unsent });
      const keys = new Set([...recorded, ...undecided.map((checkIn) => checkIn.key)]);
      if (current) keys.delete(current.key); // the receipt shows it
      this.pending = keys.size === 0 ? "" : texts.count("checkin.pending", keys.size, keys.size);
    };

    const deps = browser(checkIns, responseTimeout, proofHeaders);
    const store = new SpareStore(deps.store, () => performance.now());
    const outbox = new Outbox(
      {
        ...deps,
        store,
        school: () => profile.school,
        seemsOffline: () => !navigator.onLine || !online,
        send: async (checkIn) => {
          if (hasUserLeft()) return void location.replace("/"); // The request would check in the next user.
          const reply = await deps.send(checkIn);
          if (reply) lastResponse = clock.now();
          if (reply?.status === 401) location.assign("/");
          const detour = reply?.node && detourOf(checkIn, reply, failover().detourTo(reply.node), format);
          if (detour) detours.set(checkIn.key, detour);
          if (!reply) sending = false; // After a reply, the receipt waits until the outbox has stored it.
          broken = false;
          sendPlainly = undefined;
          show();
          return reply;
        },
        failed: (error) => {
          console.error(error);
          sending = false;
          broken = true;
          sendPlainly?.();
          show();
        },
        changed: (checkIn) => {
          // A check-in from an earlier day gets no receipt, because that would hide today's button. A rejected one
          // does: its receipt offers another try.
          const isToday = clock.day(Date.parse(checkIn.body.client_time)) === clock.day(clock.now());
          const getsReceipt = isToday || decisionOf(checkIn.answer) === "rejected";
          if ((!current && getsReceipt) || current?.key === checkIn.key || checkIn.state === "refused") current = checkIn;
          if (checkIn.tries > 0) sending = false;
          show();
          void count();
          if (checkIn.state === "decided") {
            if (wasPressed) optional(() => navigator.vibrate?.(60));
            const index = (checkIn.answer as Decision | undefined)?.sync?.index;
            document.dispatchEvent(new CustomEvent("hadir:refresh", { detail: index }));
          }
        },
      },
      owner,
    );

    /** press stores a new check-in in the outbox, which sends it, and shows its receipt. */
    const press = async (form: HTMLFormElement): Promise<void> => {
      const type = form.dataset["kind"] as Direction;
      const reachable = connected || clock.now() - lastResponse < recent;
      const now = new Date(clock.now()); // the server's time, because the phone's clock may be wrong
      const body: Body = { type, client_time: now.toISOString(), ...(profile.locate ? locationOf(place) : {}) };
      current = undefined; // a refresh of the page must not show the earlier receipt again
      sending = reachable;
      wasPressed = true;
      progress.clear();
      Object.assign(this, { via: "", detour: "", proof: text("proof.heading"), steps: [], details: "", code: "" });
      look(type, "sending", ""); // it is not on the disk yet
      const added = outbox.add(body, scan?.code);
      sendPlainly = async () => {
        sendPlainly = undefined;
        if (!navigator.onLine) return; // The form might fail, so the stored check-in must stay.
        await added.then((checkIn) => (checkIn.body === body ? store.remove(checkIn.key) : undefined)).catch(console.error);
        form.submit();
      };
      current = await added;
      void count();
      show();
      document.querySelector<HTMLElement>("#receipt h2")?.focus({ preventScroll: true });
    };
    this.checkIn = async (event) => {
      if (sending) return;
      await press(event.target as HTMLFormElement).catch((error: unknown) => {
        console.error(error);
        submit(event);
      });
    };
    this.again = () => {
      current = undefined;
      this.kind = this.look = "";
    };

    // fetchDecision fetches the decision of a check-in that waits on a node.
    const fetchDecision = async (key: string): Promise<void> => {
      if (!(await outbox.undecided()).some((checkIn) => checkIn.key === key && checkIn.state === "recorded")) return;
      const response = await ask(`${checkIns}/${key}`, { signal: abortAfter(responseTimeout) }).catch(() => undefined);
      if (!response?.ok) return; // the outbox sends it again
      const answer: unknown = await response.json();
      if (decisionOf(answer)) await outbox.settle(key, answer);
      else setTimeout(() => void fetchDecision(key), decisionInterval);
    };

    // reviseReceipt reads the receipt's decision again, because a node that had received a check-in earlier is back.
    const reviseReceipt = async (index: unknown): Promise<void> => {
      const shown = current;
      if (!shown || shown.state === "waiting") return;
      const url = `${checkIns}/${shown.key}?min_index=${Number(index)}`;
      const response = await ask(url, { signal: abortAfter(responseTimeout) }).catch(() => undefined);
      const answer: unknown = response?.ok ? await response.json() : undefined;
      if (!decisionOf(answer) || current?.key !== shown.key) return;
      current = { ...shown, state: "decided", answer };
      show();
    };

    // onPending handles a frame about a check-in in the outbox of a node.
    const onPending = ({ key, status }: Pending): void => {
      if (status === "decided") {
        recorded.delete(key);
        void fetchDecision(key);
      } else recorded.add(key);
      void count();
    };

    // The event stream brings the decisions of queued check-ins, and the progress of their replication.
    const watcher: Watcher = {
      event: (frame) => {
        if ((frame["data"] as { copy_of?: number } | undefined)?.copy_of) void reviseReceipt(frame["index"]);
        if (typeof frame["id"] !== "string") return;
        if (recorded.delete(frame["id"])) void count();
        void fetchDecision(frame["id"]);
      },
      other: (frame) => {
        if (frame.t === "pending") return onPending(frame["data"] as Pending);
        const next = frame["data"] as Progress | undefined;
        if (frame.t !== "progress" || !next) return;
        progress.set(next.seq, next);
        show();
      },
      connected: (node) => {
        connected = node !== undefined;
        this.reconnecting = online && !connected;
        if (!connected || (!online && this.failed)) return; // a new page would hide the refusal
        if (!online) return location.replace("/check-in");
        lastResponse = clock.now();
        void outbox.drain();
      },
    };
    const topics = ["attendance", "progress", "pending"];
    const position = { epoch: data["epoch"] ?? "", seq: Number(data["seq"]) };
    follow(topics, online ? position : undefined, watcher);

    // Send what earlier visits have left in the outbox, and try again whenever the phone may have a connection.
    document.querySelector(".today")?.addEventListener("hadir:shown", show);
    optional(() => navigator.storage?.persist());
    optional(() => outbox.drain().then(count));
    for (const [target, name] of [[document, "visibilitychange"], [document, "hadir:moved"], [window, "pageshow"], [window, "online"]] as const) {
      target.addEventListener(name, () => void outbox.drain());
    }
    setInterval(() => void outbox.drain(), drainInterval * (0.75 + Math.random() / 2));

    const showPlace = (next: Place): void => {
      place = next;
      this.placeState = next.state;
      if (next.state === "found") {
        const poor = next.accuracy > maxAccuracy;
        if (poor) this.placeState = "poor";
        this.placeText = text(poor ? "place.poor" : "place.found", distance(next.accuracy));
      } else if (next.state === "failed") {
        this.placeText = text(isSecureContext ? `place.${next.why}` : "place.insecure");
      } else this.placeText = text("place.seeking");
    };
    if (profile.locate) watchWhileVisible(showPlace);

    // readScan takes the gate code from the URL, and removes it there, so that no bookmark stores it.
    const readScan = (): void => {
      const found = scanOf(location.hash);
      if (!found) return;
      scan = found;
      optional(() => sessionStorage.setItem(scanKey, location.hash));
      history.replaceState(null, "", location.pathname + location.search);
      if (!sending) this.again();
    };
    addEventListener("hashchange", readScan);
    readScan();

    const server = clock.now();
    watchClock(clock);
    // Warn that the phone's clock is wrong. Staff instead get the warning of watchClock, unless a time source has
    // confirmed the server's time.
    if (differs(server) && !document.querySelector("[data-server-time]")) {
      this.skew = text("checkin.skew", Math.round(Math.abs(Date.now() - server) / 60_000));
    }
    this.first = document.querySelector<HTMLElement>(".taps")?.dataset["first"] ?? "";
    /** tick updates the clock and the gate code's countdown at each full second. */
    const tick = (): void => {
      const now = clock.now();
      this.time = clock.short(now);
      this.seconds = clock.exact(now).slice(5);
      this.gateLeft = Math.floor(((scan?.until ?? 0) - now) / 1000);
      this.gate = !scan || this.look ? "" : this.gateLeft > 0 ? "fresh" : "expired";
      const next = document.querySelector<HTMLElement>("[data-next]")?.dataset["next"] ?? this.first;
      const turned = next !== this.first && (next === "out" || !this.look); // the page has other buttons now
      if (turned && canOpenPages()) return location.reload();
      setTimeout(tick, 1000 - (now % 1000));
    };
    tick();
  },
  checkIn: async (event: Event): Promise<void> => submit(event), // stays if init fails
  again(): void {},
}));

/** submit sends a form as a browser without this script does. */
function submit(event: Event): void {
  (event.target as HTMLFormElement).submit();
}

/** Pending is a frame about a check-in in the outbox of a node. Its status is queued, set_aside or decided. */
interface Pending {
  key: string;
  status: string;
}

function distance(metres: number): string {
  const kilometres = (metres / 1000).toLocaleString(document.documentElement.lang, { maximumFractionDigits: 1 });
  return metres < 1000 ? `${Math.round(metres)} m` : `${kilometres} km`;
}

optional(() => navigator.serviceWorker?.register("/sw.js"));

Alpine.start();
