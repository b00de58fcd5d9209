// The sync indicator: whether a page is live, through which node, and how fast that node responds.
import type { Clock } from "./clock";
import type { NodeStatus, Watcher } from "./stream";
import { Texts } from "./texts";

/** Connection is what a page knows about its stream. */
export interface Connection {
  node?: string | undefined; // undefined while the stream is lost
  status?: NodeStatus; // undefined until the node has answered
  hasEnded?: boolean; // the stream will not be connected again
  isAnnounced?: boolean; // the page's header says that check-ins may be missing, which the indicator must not repeat
  asOf: string; // the time of day until which the page is known to be complete
}

export interface Indicator {
  state: "live" | "connected" | "reconnecting" | "ended" | "no-quorum" | "behind";
  text: string;
}

type Text = (key: string, ...values: Array<string | number>) => string;

const isCurrent = (status: NodeStatus): boolean => status.has_leader && !status.stale;

/** indicatorOf returns what the indicator shows. A school with one server sees no node names and no latency. */
export function indicatorOf({ node, status, hasEnded, isAnnounced, asOf }: Connection, hasOneServer: boolean, text: Text): Indicator {
  const joined = (...parts: Array<string | false | undefined>): string => parts.filter(Boolean).join(" · ");
  if (hasEnded) return { state: "ended", text: joined(text("sync.ended"), text("sync.as_of", asOf)) };
  if (!node) return { state: "reconnecting", text: joined(text("sync.reconnecting"), text("sync.as_of", asOf)) };
  const via = !hasOneServer && text("sync.via", node);
  const queued = !!status?.queued && text("sync.queued", status.queued);
  if (!status || (isAnnounced && !isCurrent(status))) return { state: "connected", text: joined(text("sync.connected"), queued || via) };
  if (!status.has_leader) {
    return { state: "no-quorum", text: joined(hasOneServer ? text("sync.not_deciding") : text("sync.no_quorum", node), queued) };
  }
  if (status.stale) {
    return { state: "behind", text: joined(hasOneServer ? text("sync.not_deciding") : text("sync.behind", node), text("sync.as_of", asOf)) };
  }
  const latency = !hasOneServer && text("sync.ms", Math.max(1, Math.round(status.roundTrip)));
  return { state: "live", text: joined(text("sync.live"), via, latency) };
}

/** indicate returns the part of a watcher that updates the indicator. Without data-always, it shows only warnings. */
export function indicate(element: HTMLElement, clock: Clock): Pick<Watcher, "connected" | "ended" | "status"> {
  const texts = new Texts(element.dataset["texts"] ?? "{}");
  const now = (): string => clock.exact(clock.now());
  let connection: Connection = { asOf: now() };
  let wasCurrent: boolean | undefined; // in the last status, also of an earlier connection

  const show = (next: Connection): void => {
    connection = next;
    const isAnnounced = !!document.querySelector(".incomplete");
    const { state, text } = indicatorOf({ ...next, isAnnounced }, "singleServer" in element.dataset, (key, ...values) => texts.get(key, ...values));
    const warns = state !== "live" && state !== "connected";
    element.setAttribute("aria-live", warns ? "polite" : "off"); // A screen reader must not read each latency.
    element.dataset["state"] = state;
    element.hidden = !warns && !("always" in element.dataset);
    if (element.textContent !== text) element.textContent = text;
  };

  return {
    connected: (node) => show({ asOf: connection.asOf, node }),
    ended: () => show({ asOf: connection.asOf, hasEnded: true }),
    status: (status) => {
      const current = isCurrent(status);
      show({ ...connection, status, asOf: current ? now() : connection.asOf });
      // The stream learns of the start and the end of an outage before the pulse's next refresh.
      if (wasCurrent === !current) document.dispatchEvent(new CustomEvent("hadir:refresh"));
      wasCurrent = current;
    },
  };
}
