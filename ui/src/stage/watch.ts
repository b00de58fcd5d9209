// The Servers page polls every node for its view: its own report on all nodes of the cluster. The requests go through
// the load balancer (the front) that serves the page. A node that does not respond has failed. Without a load balancer,
// all views are derived from the view of one node.
//
// Responses and frames of the stream may arrive late and in any order. Each view is therefore dated by the time at which
// its node made it, and is dropped if something newer is known of that node.
import { ask } from "../lib/ask";
import { isFromNode } from "../lib/node";
import { abortAfter } from "../lib/timeout";
import { type Poll, type View, viewsFromOne } from "./summary";

const timeout = 2500;

export class Watch {
  readonly polls = new Map<string, Poll>();
  hasFront = true;
  private readonly hasResult = new Set<string>();
  private readonly asked = new Map<string, number>(); // when a node was last polled; Infinity during a request
  private readonly newest = new Map<string, number>(); // the time of a node's last view or failure
  // offsets contains, for each node, a lower bound of performance.now() minus that node's clock.
  private readonly offsets = new Map<string, number>();

  /** now returns the server's time. It takes a view, which may show that the page has slept. */
  constructor(ids: string[], private readonly now: (view?: View) => number, private readonly onChange: () => void) {
    for (const id of ids) this.polls.set(id, { view: undefined, at: 0, answers: false });
  }

  /** isReady reports whether there is something to show. Before that, a slow node would look dead. */
  isReady(away: Set<string>): boolean {
    return [...this.polls.keys()].every((id) => away.has(id) || this.hasResult.has(id));
  }

  /** tick starts the requests that are due. Each node has its own, so that a frozen one delays no other. */
  tick(intervalOf: (id: string) => number): void {
    const ids = [...this.polls.keys()];
    if (!this.hasFront) return this.start("", Math.min(...ids.map(intervalOf)));
    for (const id of ids) this.start(id, intervalOf(id));
  }

  /** receive takes a view that the stream has brought. */
  receive(view: View): void {
    const id = this.hasFront ? view.node_id : "";
    const at = this.timeOf(view);
    if (this.isOutdated(id, at)) return;
    if (this.asked.get(id) !== Infinity) this.asked.set(id, performance.now());
    this.store(id, view, at);
  }

  /** forget drops the responses of a node whose process has ended since, including those that are on their way. */
  forget(id: string): void {
    const poll = this.polls.get(id);
    if (poll) poll.answers = false;
    this.newest.set(id, this.now());
  }

  /** start requests the view of a node. The id "" stands for the node that serves the page. */
  private start(id: string, interval: number): void {
    if (performance.now() - (this.asked.get(id) ?? -Infinity) < interval || interval === Infinity) return;
    this.asked.set(id, Infinity);
    const began = performance.now();
    void this.request(id).then((view) => {
      this.asked.set(id, performance.now());
      if (view) this.offsets.set(view.node_id, began - Date.parse(view.now));
      const at = view ? this.timeOf(view) : this.now() - (performance.now() - began);
      // Drop the result if the page has learned meanwhile that there is no load balancer.
      if (!this.isOutdated(id, at) && this.hasFront === (id !== "")) this.store(id, view, at);
    });
  }

  /**
   * timeOf returns when a view was made, by the page's clock. That is the time in the view, unless the node's clock is
   * slow. For example, if a request of 07:00:10 has returned a view of 07:00:03, the node's times count 7 s later.
   */
  private timeOf(view: View): number {
    const now = this.now(view);
    const made = Date.parse(view.now);
    const maxAge = performance.now() - (made + (this.offsets.get(view.node_id) ?? -Infinity));
    return Math.min(now, Math.max(made, now - maxAge));
  }

  /** isOutdated reports whether something newer is known of a node. A time in the future shows that the clock was set back. */
  private isOutdated(id: string, at: number): boolean {
    const newest = this.newest.get(id) ?? -Infinity;
    return at < newest && newest <= this.now();
  }

  private async request(id: string): Promise<View | undefined> {
    const prefix = id && `/n/${encodeURIComponent(id)}`;
    // The first request may fail because the phone has just changed its network.
    for (let tries = 0; tries < 2; tries++) {
      try {
        const response = await (id ? fetch : ask)(`${prefix}/api/v1/cluster`, { signal: abortAfter(timeout), cache: "no-store" });
        // A node itself answers 204: there is no front.
        if (id && response.status === 204 && isFromNode(response)) this.hasFront = false;
        const view = response.status === 200 ? ((await response.json()) as View) : undefined;
        return !id || view?.node_id === id ? view : undefined; // Another node may respond under this name.
      } catch {
        // the node does not respond
      }
    }
    return undefined;
  }

  /** store records a view, or a failed request if view is undefined. If from is "", the result stands for all nodes. */
  private store(from: string, view: View | undefined, at: number): void {
    this.newest.set(from, view ? at : this.now());
    const ids = [...this.polls.keys()];
    const views = new Map(from ? [[from, view]] : view ? viewsFromOne(view) : ids.map((id) => [id, undefined]));
    for (const [id, own] of views) {
      const last = this.polls.get(id) ?? { view: undefined, at: 0 };
      this.polls.set(id, own ? { view: own, at, answers: true } : { ...last, answers: false });
      this.hasResult.add(id);
    }

    // Servers may be added and removed while the page is open.
    const members = view?.leader_id ? view.nodes.map((node) => node.id) : ids;
    for (const id of ids) if (!members.includes(id)) this.polls.delete(id);
    for (const id of members) if (!this.polls.has(id)) this.polls.set(id, { view: undefined, at: 0, answers: false });
    this.onChange();
  }
}
