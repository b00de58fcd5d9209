// The sync indicator: whether a page is live, through which node, and how fast that node responds.
import type { Clock } from "./clock";
import type { NodeStatus, Watcher } from "./stream";
import { Texts } from "./texts";

/** Connection is what a page knows about its stream. */
export interface Connection {
  node?: string; // undefined while the stream is lost
  status?: NodeStatus; // undefined until the node has answered
  hasEnded?: boolean; // the stream will not be connected again
  asOf: string; // the time of day until which the page is known to be complete
}

export interface Indicator {
  state: "live" | "connected" | "reconnecting" | "ended" | "no-quorum" | "behind";
  text: string;
}

type Text = (key: string, ...values: Array<string | number>) => string;

/** indicatorOf returns what the indicator shows. A school with one server sees no node names and no latency. */
export function indicatorOf({ node, status, hasEnded, asOf }: Connection, hasOneServer: boolean, text: Text): Indicator {
  const joined = (...parts: Array<string | false | undefined>): string => parts.filter(Boolean).join(" · ");
  if (hasEnded) return { state: "ended", text: joined(text("sync.ended"), text("sync.as_of", asOf)) };
  if (node === undefined) return { state: "reconnecting", text: joined(text("sync.reconnecting"), text("sync.as_of", asOf)) };
  if (!status) return { state: "connected", text: joined(text("sync.connected"), !hasOneServer && text("sync.via", node)) };
  if (!status.has_leader) {
    const what = hasOneServer ? text("sync.not_deciding") : text("sync.no_quorum", node);
    const { queued = 0 } = status;
    return { state: "no-quorum", text: joined(what, queued > 0 && text("sync.queued", queued)) };
  }
  if (status.stale) {
    return { state: "behind", text: joined(hasOneServer ? text("sync.not_deciding") : text("sync.behind", node), text("sync.as_of", asOf)) };
  }
  if (hasOneServer) return { state: "live", text: text("sync.live") };
  const latency = text("sync.ms", Math.max(1, Math.round(status.roundTrip)));
  return { state: "live", text: joined(text("sync.live"), text("sync.via", node), latency) };
}

/** indicate returns the part of a watcher that updates the indicator. Without data-always, it shows only warnings. */
export function indicate(element: HTMLElement, clock: Clock): Pick<Watcher, "connected" | "ended" | "status"> {
  const texts = new Texts(element.dataset["texts"] ?? "{}");
  const now = (): string => clock.exact(clock.now());
  let connection: Connection = { asOf: now() };

  const show = (next: Connection): void => {
    connection = next;
    const { state, text } = indicatorOf(connection, "singleServer" in element.dataset, (key, ...values) => texts.get(key, ...values));
    const warns = state !== "live" && state !== "connected";
    element.setAttribute("aria-live", warns ? "polite" : "off"); // A screen reader must not read each latency.
    element.dataset["state"] = state;
    element.hidden = !warns && !("always" in element.dataset);
    if (element.textContent !== text) element.textContent = text;
  };

  return {
    connected: (node) => show({ asOf: connection.asOf, ...(node === undefined ? {} : { node }) }),
    ended: () => show({ asOf: connection.asOf, hasEnded: true }),
    status: (status) => show({ ...connection, status, asOf: status.has_leader && !status.stale ? now() : connection.asOf }),
  };
}
