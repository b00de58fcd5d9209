// The card of each node on the Servers page: its role, its counters, and the demo's buttons and commands.
//
// The scene is all that the page knows at one moment. Its morning is the demo's report, and is undefined outside a
// demo. A fault is a failure of a node; its field until is Infinity while it lasts.
import { canAct, type Compose, standingOf } from "./demo";
import { lastingOf } from "./faults";
import { lastFault, leaderAt, type Scene } from "./scene";
import type { Member } from "./summary";
import type { Words } from "./words";

export type Role = "leader" | "follower" | "replica" | "candidate" | "joining" | "alone" | "cut" | "behind" | "stuck" | "starting" | "frozen" | "down" | "unknown";

/** looks has the icon and the tone of each role. */
const looks: Record<Role, [icon: string, tone: string]> = {
  leader: ["crown", "good"],
  follower: ["server", "plain"],
  replica: ["server", "plain"],
  candidate: ["question", "warn"],
  joining: ["play", "warn"],
  alone: ["review", "warn"],
  cut: ["review", "bad"],
  behind: ["duplicate", "warn"],
  stuck: ["warning", "bad"],
  starting: ["play", "warn"],
  frozen: ["snow", "info"],
  down: ["cross", "bad"],
  unknown: ["question", "plain"],
};

/** maxLag is how many events a follower may lack. Its figures are up to half a second older than those of others. */
export const maxLag = 50;

export interface Button {
  action: "kill" | "freeze" | "thaw" | "start" | "reconnect";
  text: string;
  label: string;
  icon: string;
  tone: string;
}

export interface Card {
  id: string;
  role: Role;
  icon: string;
  tone: string;
  name: string; // of the role
  about: string;
  term: string;
  figures: Array<{ name: string; value: string; tone: string }>;
  buttons: Button[];
  commands: string[]; // shell commands that do to a container what the buttons do
  href: string; // of the node's own page, if this page has lost all contact
}

/** roleOf returns the role on a node's card. The first rule that matches wins, so failures come before Raft's roles. */
export function roleOf(scene: Scene, member: Member): Role {
  const { verdict, leader } = scene.summary;
  const fault = lastFault(scene, member.id);
  const isOpen = fault?.until === Infinity;
  // The demo has seen this node freeze or end.
  if (isOpen && fault.kind !== "silent" && fault.kind !== "cut") return fault.kind === "frozen" ? "frozen" : "down";
  if (lastingOf(scene.faults, "cut").has(member.id)) return "cut";
  if (standingOf(member.id, scene.morning?.servers) === "joining" && member.id !== leader) return "joining";
  // The node's fault is over, but it does not respond yet.
  if (!member.up && fault?.caughtUp === Infinity) return "starting";
  // The node may be running if the page reaches no node at all, or if only connections to it are blocked or refused.
  const isRefused = scene.summary.blocked?.includes(member.id) || scene.summary.diverged.includes(member.id);
  if (!member.up) return verdict === "unreachable" || isRefused ? "unknown" : "down";
  if (member.stall || member.damaged) return "stuck";
  if (member.id === leader) return "leader";
  // The node runs, but lacks a quorum.
  if (verdict === "stopped" || member.isCutOff) return "alone";
  if (!leader && member.state === "candidate") return "candidate";
  if (member.lag > maxLag || (leader && fault?.caughtUp === Infinity)) return "behind";
  return member.voter ? "follower" : "replica";
}

/** isOutside reports whether a node was added to a demo by hand. The demo can neither act on it nor send it requests. */
export const isOutside = ({ morning }: Scene, { id }: Member): boolean => standingOf(id, morning?.servers) === "outside";

/** cardsOf returns the cards. online has the number of connected people by node. */
export function cardsOf(scene: Scene, online: Map<string, number> | undefined, words: Words): Card[] {
  const { summary } = scene;
  const compose = scene.morning?.compose;
  const roles = summary.members.map((member) => roleOf(scene, member));
  return summary.members.map((member, i): Card => {
    const role = roles[i] ?? "unknown";
    const figure = (name: string, n: number | undefined, tone = ""): Card["figures"][number] =>
      ({ name, value: n === undefined ? "–" : words.number(n), tone: n ? tone : "" });
    // A node that is down or cut off cannot report its lag, so that is computed from its last known event.
    const lag = member.up && !member.isCutOff ? member.lag : member.seq > 0 && summary.leader ? summary.seq - member.seq : undefined;
    const [icon, tone] = looks[role];
    const buttons = scene.isDemo && !isOutside(scene, member) ? buttonsOf(member.id, role, roles.indexOf("down") === i, words) : [];
    return {
      id: member.id, role, tone, icon: `#icon-${icon}`,
      name: words.text(`stage.role.${role}`),
      about: aboutOf(scene, member, role, words),
      term: member.term ? words.text("stage.term", member.term) : "",
      figures: [
        member.up && member.outbox > 0
          ? figure(words.text("stage.held"), member.outbox, "warn")
          : figure(words.text("stage.behind"), lag, ["down", "stuck", "behind"].includes(role) ? tone : ""),
        figure(words.text("stage.received"), member.received),
        figure(words.text("stage.online"), member.up && !member.isCutOff && online ? (online.get(member.id) ?? 0) : undefined),
      ],
      buttons: canAct(scene.morning) || role === "cut" ? buttons : [],
      commands: compose ? buttons.flatMap(({ action }) => commandOf(action, member.id, compose)) : [],
      href: role === "unknown" && !scene.isProxied && /^https?:/.test(member.http) && member.http !== location.origin ? `${member.http}/cluster` : "",
    };
  });
}

/**
 * commandOf returns the command that performs an action on a container, if there is one. The demo chooses the command
 * that repairs a node, because it has seen how the node failed.
 */
function commandOf(action: Button["action"], id: string, { repairs }: Compose): string[] {
  if (action === "kill") return [`docker compose kill ${id}`];
  if (action === "freeze") return [`docker compose pause ${id}`];
  const repair = action === "reconnect" ? undefined : repairs[id];
  return repair ? [repair] : [];
}

/** aboutOf returns the line below a card's role, such as how long ago the node was killed. */
function aboutOf(scene: Scene, member: Member, role: Role, words: Words): string {
  if (role === "stuck") return member.damaged ? words.text("stage.damaged") : words.text(`stage.stall.${member.stall}`);
  if (member.up && isOutside(scene, member)) return words.text("stage.outside");
  const fault = lastFault(scene, member.id);
  if (role !== "down" || fault?.until !== Infinity) return words.text(`stage.about.${role}`);

  const age = words.age(scene.now - fault.at);
  const since = fault.kind === "killed" ? words.text("stage.killed", age) : words.text("stage.gone", age);
  return leaderAt(scene.summary.elections, fault.at) === member.id ? words.text("stage.led", since) : since;
}

/** buttonsOf returns what can be done to a node. Only the first one that is down has a filled button. */
function buttonsOf(id: string, role: Role, isFirst: boolean, { text }: Words): Button[] {
  const button = (action: Button["action"], name: string, icon: string, tone: string): Button =>
    ({ action, tone, text: name, label: name.includes(id) ? name : `${name} ${id}`, icon: `#icon-${icon}` });
  if (role === "down") return [button("start", text("stage.start", id), "play", isFirst ? "main" : "")];
  if (role === "cut") return [button("reconnect", text("stage.reconnect", id), "play", "")];
  const second = role === "frozen" ? button("thaw", text("act.thaw"), "play", "info") : button("freeze", text("act.freeze"), "snow", "info");
  return [button("kill", text("act.kill"), "bolt", "danger"), second];
}
