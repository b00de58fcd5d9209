// Chooses the wires: the lines on the Servers page that show how check-ins travel. They lead from the load balancer to
// the nodes, between the leader and its followers, and to the external copies in SQL and Redis. The rate of each wire
// comes from the nodes' counters. flow.ts draws them.
import type { Copy } from "./copies";
import { standingOf } from "./demo";
import type { Wire } from "./flow";
import type { Rates } from "./rates";
import type { Scene } from "./scene";
import type { Words } from "./words";

/** front is the data-end of the load balancer. No node can have this name. */
const front = "/";

/** wiresOf returns the wires, and the rate of all check-ins. serving is the node whose SQLite file is shown. */
export function wiresOf({ summary, morning, now }: Scene, copies: Copy[], serving: string, rates: Rates, words: Words): [Wire[], number] {
  const { leader, members } = summary;
  const wires: Wire[] = [];
  let total = 0;
  for (const { id, up, isCutOff, received, seq } of members) {
    const [arriving, copied] = [rates.of(`received ${id}`, received, now), rates.of(`seq ${id}`, seq || undefined, now)];
    const follows = leader !== "" && id !== leader;
    if (standingOf(id, morning?.servers) === "serving") wires.push({ from: front, to: id, kind: up ? "in" : "cut", rate: up ? arriving : 0 });
    if (!up) {
      if (follows) wires.push({ from: leader, to: id, kind: "cut", rate: 0 });
      continue;
    }

    total += arriving;
    if (follows && isCutOff) wires.push({ from: leader, to: id, kind: "cut", rate: 0 });
    if (!follows || isCutOff) continue;
    wires.push({ from: id, to: leader, kind: "in", rate: arriving, label: words.text("stage.passes") });
    wires.push({ from: leader, to: id, kind: "copy", rate: copied, label: words.text("stage.copies") });
  }

  // Redis is fed by the nodes that have queued check-ins. A working SQL export, which has the tone "", is fed by one
  // node.
  for (const { id, name, tone, count } of copies) {
    const rate = rates.of(id, count, now);
    const keepers = members.filter((member) => member.up && member.outbox > 0).map((member) => member.id);
    if (name === "Redis" && tone === "kept") wires.push(...keepers.map((from): Wire => ({ from, to: id, kind: "in", rate: rate / keepers.length })));
    if (name !== "Redis" && tone === "") wires.push({ from: name === "MySQL" ? leader : serving, to: id, kind: "copy", rate });
  }
  // The simulated morning retries a waiting check-in at each node, and each node counts it. Its own count is exact.
  return [wires, morning?.state === "running" ? rates.of("sent", morning.sent, now) : total];
}
