// The page about the servers: what a failure costs, as one figure, one sentence and one picture. It requests
// the view of every node through the front that serves the page, so that a failed node is one that does not
// respond. Without a front it shows the view of one node.
import Alpine from "@alpinejs/csp";
import { clockOf } from "./lib/clock";
import { isCurrent, type Poll, summarize, type View, viewsFromOne } from "./lib/cluster";
import { type Gap, Lanes } from "./lib/lanes";
import { follow } from "./lib/stream";
import { Texts } from "./lib/texts";
import { abortAfter } from "./lib/timeout";

const interval = 1000;
const fastInterval = 100; // while no check-in is recorded
const timeout = 1500;
const earlier = 200; // events before the page was opened that are shown, if they are new enough

/** Morning is the report of the demo's school morning. */
interface Morning extends Record<"sent" | "accepted" | "duplicate" | "waiting", number> {
  state: string;
  gap: (Omit<Gap, "at"> & { at: string }) | null;
  lost: number | null; // unknown before the nodes are compared
  checked: string[] | null;
}

Alpine.data("cluster", () => ({
  verdict: "",
  waiting: false, // check-ins wait
  figure: "",
  headline: "",
  detail: "",
  leader: "",
  killText: "",
  dead: [] as Array<{ id: string; text: string }>,
  running: false,
  sum: "",
  lost: "",
  checked: "" as "" | "good" | "bad",
  problem: "",

  init() {
    const data = this.$el.dataset;
    const texts = new Texts(data["texts"] ?? "{}");
    const text = (key: string, ...values: Array<string | number>): string => texts.get(key, ...values);
    const lang = document.documentElement.lang;
    const number = new Intl.NumberFormat(lang);
    const clock = clockOf(this.$el);
    const lanes = new Lanes(document.querySelector("#lanes") as unknown as SVGElement, text("view.held"));
    const polls = new Map<string, Poll>();
    for (const id of JSON.parse(data["nodes"] ?? "[]") as string[]) polls.set(id, { view: undefined, answered: 0, asked: 0 });
    let gap: Gap | undefined;

    /** tell returns the sentences about the last gap. */
    const tell = ({ node, at, over, held }: Gap, leader: string, since: number): [string, string] => {
      const outdated = leader === node && since <= at; // the views are from before the failure
      if (!over || !leader || outdated) return [text("view.died", node), held.length ? texts.count("view.waiting", held.length, held.length) : ""];
      const headline = text(since > at ? "view.replaced" : "view.stayed", node, leader);
      return [headline, held.length ? texts.count("view.recorded", held.length, held.length) : text("view.unharmed")];
    };

    const show = (): void => {
      const s = summarize(polls);
      // The parts that the server renders are older than this state.
      if (this.verdict && this.verdict !== s.verdict) document.dispatchEvent(new CustomEvent("hadir:refresh"));
      this.verdict = s.verdict;
      const dead = s.lanes.filter((lane) => !lane.up).map((lane) => lane.id);
      const stopped = s.verdict === "stopped" || s.verdict === "unreachable";
      const current = gap !== undefined && isCurrent(gap, polls);
      const healthy = s.canLose > 0 ? texts.count("view.healthy", s.canLose, s.canLose) : text("view.few");
      const whole = s.verdict === "healthy" || (s.verdict === "fragile" && !dead.length);
      [this.headline, this.detail] =
        gap && current && !stopped
          ? tell(gap, s.leader, s.leads[s.leads.length - 1]?.at ?? 0)
          : [whole ? healthy : text(`view.${s.verdict}`, dead.join(", ")), ""];
      // Only the server knows of a full disk or a wrong clock, and says so in the part that it renders.
      const stop = document.querySelector("[data-poll] [data-stop]")?.textContent;
      const isStopped = Boolean(stop) && (s.verdict === "healthy" || s.verdict === "fragile") && !(gap && current);
      if (stop && isStopped) [this.headline, this.detail] = [stop, ""];
      const stalled = stopped ? undefined : s.stalled;
      if (stalled?.damaged) [this.headline, this.detail] = [text("view.damaged", stalled.id), text("view.damage")];
      else if (stalled) [this.headline, this.detail] = [text("view.stalled", stalled.id), text(`view.stall.${stalled.stall}`)];
      this.waiting = stopped || isStopped || !s.leader || (stalled?.id === s.leader && Boolean(stalled.stall)) || (gap !== undefined && !gap.over);
      const exact = gap && gap.ms < 1000 ? 2 : 1;
      // The figure of an earlier failure must not stand beside the sentence about another one.
      this.figure = gap && (current || !dead.length) ? (gap.ms / 1000).toLocaleString(lang, { minimumFractionDigits: exact, maximumFractionDigits: exact }) : "";
      this.leader = s.leader;
      this.killText = text("view.kill", s.leader);
      this.dead = dead.map((id) => ({ id, text: text("view.start", id) }));
      lanes.draw(clock.now(performance.now()), s.lanes, s.leads, gap);
    };

    const update = (id: string, view: View | undefined): void => {
      const now = performance.now();
      const last = polls.get(id);
      polls.set(id, view ? { view, answered: now, asked: now } : { view: last?.view, answered: last?.answered ?? 0, asked: now });
      for (const node of view?.nodes ?? []) if (!polls.has(node.id)) polls.set(node.id, { view: undefined, answered: 0, asked: 0 });
    };

    let front = true; // a front forwards requests to each node
    const viewAt = async (prefix: string): Promise<View | undefined> => {
      // The first request may fail because the phone has just changed its network.
      for (let tries = 0; tries < 2; tries++) {
        try {
          const response = await fetch(`${prefix}/api/v1/cluster`, { signal: abortAfter(timeout), cache: "no-store" });
          if (response.status === 200) return (await response.json()) as View;
          // A node itself answers 204, and one of an earlier release 404: there is no front.
          if (prefix && [204, 404].includes(response.status) && response.headers.has("X-Hadir-Node")) front = false;
          return undefined;
        } catch {
          // the node does not respond
        }
      }
      return undefined;
    };
    const poll = async (id: string): Promise<void> => {
      const began = performance.now();
      const view = await viewAt(`/n/${encodeURIComponent(id)}`);
      if (!front || (polls.get(id)?.answered ?? 0) > began) return; // the stream has brought a newer view
      // Another node may respond under this name.
      update(id, view?.node_id === id ? view : undefined);
    };
    const pollAll = async (): Promise<void> => {
      if (front) await Promise.all([...polls.keys()].map(poll));
      if (front) return;
      const view = await viewAt("");
      for (const [id, derived] of view ? viewsFromOne(view) : [...polls.keys()].map((id) => [id, undefined] as const)) update(id, derived);
    };
    const round = async (): Promise<void> => {
      if (!document.hidden) {
        await pollAll();
        show();
      }
      setTimeout(() => void round(), interval);
    };
    void round();

    let killed = 0; // time at which this page has killed a node
    const count = async (): Promise<void> => {
      try {
        const response = await fetch("/demo/morning", { signal: abortAfter(timeout) });
        if (response.ok) report((await response.json()) as Morning);
      } catch {
        // the next request tries again
      }
      const soon = (gap && !gap.over) || performance.now() - killed < interval;
      setTimeout(() => void count(), soon ? fastInterval : interval);
    };
    const report = (morning: Morning): void => {
      this.running = morning.state === "running";
      gap = morning.gap ? { ...morning.gap, at: Date.parse(morning.gap.at) } : undefined;
      const { sent, accepted, duplicate, waiting } = morning;
      this.sum = sent ? text("view.sum", ...[sent, accepted, duplicate, waiting].map((n) => number.format(n))) : "";
      this.checked = morning.lost === null ? "" : morning.lost === 0 ? "good" : "bad";
      this.lost = morning.lost === null ? text("view.unchecked") : text("view.lost", number.format(morning.lost), (morning.checked ?? []).join(", "));
      show();
    };
    if (data["demo"]) void count();

    // The stream reports changes at once. Polling finds the nodes that do not respond.
    follow(["attendance", "cluster"], { epoch: data["epoch"] ?? "", seq: Math.max(0, Number(data["seq"]) - earlier) }, {
      event: (frame) => {
        if (frame.seq && String(frame["type"]).startsWith("attendance.")) lanes.check({ seq: frame.seq, at: Date.parse(String(frame["at"])) });
      },
      other: (frame) => {
        const view = frame["data"] as View | undefined;
        if (frame.t !== "cluster" || !view?.node_id) return;
        update(view.node_id, view);
        show();
      },
    });

    this.act = async (node, act) => {
      this.problem = "";
      if (act === "kill") killed = performance.now();
      try {
        const response = await fetch(`/api/v1/demo/${encodeURIComponent(node)}/${act}`, { method: "POST", signal: abortAfter(10_000) });
        if (!response.ok) this.problem = text("view.refused");
      } catch {
        this.problem = text("view.unanswered");
      }
    };
    this.expand = () => document.documentElement.requestFullscreen?.();
  },
  act: async (_node: string, _act: string): Promise<void> => undefined,
  expand: async (): Promise<void> => undefined,
}));

Alpine.start();
