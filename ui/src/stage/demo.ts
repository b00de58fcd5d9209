// Requests to the demo's own process, which runs the nodes behind a load balancer (the front), and can kill or freeze
// them. It responds even when no node does.
import { abortAfter } from "../lib/timeout";
import type { Fault } from "./faults";

/** Gap is the time without a recorded check-in after a fault. */
export interface Gap {
  at: number;
  ms: number;
  recorded: boolean; // ms is final
  over: boolean; // ms is final, and all check-ins that had to wait are recorded
  held: number[]; // when those check-ins were sent, in milliseconds after at
}

/** Compose is what only the demo in containers reports. */
export interface Compose {
  buttons: boolean; // whether the demo can act on the containers
  repairs: Record<string, string>; // by node: the command that makes it run again
}

/** Server is a node that the demo runs. The load balancer includes only those that are serving. */
export interface Server {
  id: string;
  state: "joining" | "serving" | "leaving";
}

/** Standing is the state of a server, or "outside" for a member of the cluster that was added by hand. */
type Standing = Server["state"] | "outside";

/** standingOf returns how the demo treats a node. Without the demo's list, every node is serving. */
export const standingOf = (id: string, servers: Server[] | undefined): Standing =>
  servers ? (servers.find((server) => server.id === id)?.state ?? "outside") : "serving";

/**
 * Morning is the report on the demo's simulated school morning, which sends check-ins. Times are by the server's clock.
 */
export interface Morning extends Record<"sent" | "accepted" | "duplicate" | "review" | "rejected" | "waiting", number> {
  state: string;
  gap: Gap | undefined;
  faults: Fault[];
  // lost and doubled count the check-ins that are missing, and that are stored twice. They are null until the demo has
  // compared the nodes.
  lost: number | null;
  doubled: number | null;
  compared: number;
  checked: string[] | null;
  servers: Server[];
  compose?: Compose; // only if the nodes are containers
}

/** canAct reports whether the demo can kill, freeze and start its nodes. Containers need the profile "buttons". */
export const canAct = (morning: Morning | undefined): boolean => morning?.compose?.buttons ?? true;

interface Report extends Omit<Morning, "gap" | "faults"> {
  now: string;
  gap: (Omit<Gap, "at"> & { at: string }) | null;
  faults: Array<Pick<Fault, "node" | "kind"> & { at: string; until: string | null }>;
}

const sameClock = 5000; // The demo and its nodes share a machine, unless a person has typed another time.

/** readMorning returns undefined if the demo does not respond, or if the page was opened at a node. */
export async function readMorning(now: () => number): Promise<Morning | undefined> {
  try {
    const response = await fetch("/demo/morning", { signal: abortAfter(5000), cache: "no-store" });
    if (!response.ok) return undefined;
    const report = (await response.json()) as Report;
    const ahead = now() - Date.parse(report.now);
    // time converts a time of the demo to the server's clock. A small difference is only the delay of the request.
    const time = (text: string): number => Date.parse(text) + (Math.abs(ahead) < sameClock ? 0 : Math.round(ahead / 1000) * 1000);
    return {
      ...report,
      gap: report.gap ? { ...report.gap, at: time(report.gap.at) } : undefined,
      faults: report.faults.map((f) => ({ ...f, at: time(f.at), until: f.until ? time(f.until) : Infinity })),
    };
  } catch {
    return undefined; // the next request tries again
  }
}

export type Result = "done" | "refused" | "unanswered";

/** act kills, freezes, thaws, starts or reconnects nodes, in their order. The node "school" stands for the morning. */
export async function act(nodes: string[], action: string, hasFront: boolean): Promise<Result> {
  try {
    for (const path of pathsOf(nodes.map(encodeURIComponent), action, hasFront)) {
      const response = await fetch(path, { method: action === "reconnect" ? "DELETE" : "POST", signal: abortAfter(10_000) });
      if (!response.ok) return "refused";
    }
    return "done";
  } catch {
    return "unanswered";
  }
}

function pathsOf(nodes: string[], action: string, hasFront: boolean): string[] {
  if (action === "reconnect") return nodes.map((node) => `/demo/cuts/${node}`);
  if (!hasFront) return nodes.map((node) => `/api/v1/demo/${node}/${action}`); // A node passes these on.
  return [nodes[0] === "school" ? `/demo/morning/${action}` : `/demo/nodes/${nodes.join(",")}/${action}`];
}
