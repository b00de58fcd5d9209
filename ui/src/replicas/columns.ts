// Builds the column that the Replicas page shows for each node: its role, its last response and its latest check-ins.
//
// The scene is the page's state. Its trial is the latest run of a demonstration (a step), and the trial's attempts are
// the check-ins that this page has sent. Its roster is the demo's list of servers.
import type { Clock } from "../lib/clock";
import { hueOf } from "../lib/receipt";
import { maxLag } from "../stage/cards";
import { standingOf } from "../stage/demo";
import type { Words } from "../stage/words";
import { historyOf } from "./history";
import { tally } from "./outcome";
import { maxRows, type Replica, type Row } from "./replica";
import { type Attempt, type Scene, statusOf } from "./scene";

type Role = "leader" | "follower" | "leaderless" | "cut" | "down" | "connecting";

/** Absence is why the load balancer does not include a node. */
type Absence = "joining" | "leaving" | "outside";

export interface Column {
  id: string;
  role: Role | Absence;
  roleName: string;
  isCut: boolean;
  canRemove: boolean;
  note: string; // why the column has no rows; empty for a server that is serving
  received: number;
  reply: Record<"tone" | "title" | "detail", string>;
  rows: Array<Record<"name" | "note" | "node" | "hue" | "decision" | "tone", string> & { seq: number; isOwn: boolean; isExtra: boolean }>;
  history: Record<"agreement" | "position" | "hash" | "text" | "tone", string>;
}

export interface Format {
  words: Words;
  clock: Clock;
  names: Record<number, string>;
}

// phoneRows is how many rows a column shows on a narrow screen.
const phoneRows = 3;
const crowdedRows = 5; // The QR code, or the button that removes a server, needs the room.
const maxPinned = 6; // limits the highlighted rows, so that new check-ins still appear

const tones = {
  accepted: "good", duplicate: "warn", review: "info", rejected: "bad", queued: "warn", failed: "bad",
  same: "good", different: "bad", behind: "warn", unknown: "plain",
};

/** columnsOf returns a column for each of the demo's servers, and for each other member of the cluster. */
export function columnsOf(scene: Scene, format: Format): Column[] {
  const { replicas, roster, members } = scene;
  const others = roster ? [...roster.servers, ...members] : [];
  const ids = [...new Set([...replicas, ...others].map(({ id }) => id))].sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  return ids.map((id) => {
    const replica = replicas.find((other) => other.id === id);
    return replica ? columnOf(replica, scene, format) : statusColumnOf(id, scene, format.words);
  });
}

/** statusColumnOf returns the column of a node that the load balancer does not include. */
function statusColumnOf(id: string, scene: Scene, words: Words): Column {
  const role = standingOf(id, scene.roster?.servers) as Absence;
  return {
    id,
    role,
    roleName: words.text(`replicas.role.${role}`),
    isCut: false,
    canRemove: canRemove(id, scene),
    note: words.text(`replicas.note.${role}`),
    received: 0,
    reply: role === "leaving" ? { tone: "warn", title: words.text("replicas.progress.leaving"), detail: "" } : progressOf(id, scene, words),
    rows: [],
    history: { agreement: "unknown", position: "", hash: "", text: "", tone: "plain" },
  };
}

/** progressOf describes how much of the history a node has, as it has reported that to the leader. */
function progressOf(id: string, { members }: Scene, { text }: Words): Column["reply"] {
  const member = members.find((other) => other.id === id);
  if (!member) return { tone: "warn", title: text("replicas.progress.starting"), detail: "" };
  if (!member.reachable) return { tone: "warn", title: text("replicas.progress.silent"), detail: "" };

  const newest = Math.max(...members.map(({ seq }) => seq));
  const detail = text("replicas.progress", String(member.seq), String(newest));
  const leader = members.find(({ is_leader }) => is_leader);
  if (leader && newest - member.seq > maxLag) return { tone: "warn", title: text("replicas.progress.copying", leader.id), detail };
  if (member.is_leader) return { tone: "good", title: text("replicas.role.leader"), detail };
  return { tone: "good", title: member.votes ? text("replicas.progress.voting") : text("replicas.progress.copied"), detail };
}

const canRemove = (id: string, { roster }: Scene): boolean => roster?.removable.includes(id) ?? false;

export function columnOf(replica: Replica, scene: Scene, format: Format): Column {
  const { words } = format;
  const { id } = replica;
  const role = roleOf(replica, scene);
  const { agreement, seq, hash, behind } = historyOf(replica, scene.replicas);
  return {
    id,
    role,
    roleName: words.text(`replicas.role.${role}`, words.age(scene.now - (scene.cuts.get(id) ?? scene.now))),
    isCut: scene.cuts.has(id),
    canRemove: canRemove(id, scene),
    note: "",
    received: scene.received.get(id) ?? 0,
    reply: replyOf(id, scene, format),
    rows: rowsOf(replica, scene, format),
    history: {
      agreement,
      position: hash && words.text("replicas.position", String(seq)),
      hash: hash && words.text("replicas.hash", hash.slice(0, 6)),
      text: words.text(`replicas.history.${agreement}`, behind),
      tone: tones[agreement],
    },
  };
}

function roleOf({ id, isUp, isStreaming, state }: Replica, { cuts }: Scene): Role {
  if (isUp === false) return "down";
  if (!state || !isStreaming) return "connecting";
  if (cuts.has(id)) return "cut";
  if (!state.has_leader) return "leaderless";
  return state.is_leader ? "leader" : "follower";
}

/** replyOf describes a node's response to the page's latest request. */
function replyOf(id: string, { trial }: Scene, format: Format): Column["reply"] {
  const { words } = format;
  const own = trial.attempts.filter(({ to, reply }) => (to || reply?.node) === id);
  const latest = own[own.length - 1];
  if (!latest) return { tone: "plain", title: "", detail: words.text("replicas.reply.none") };
  if (latest.to) return describe(latest, format);

  const tone = own.every((attempt) => statusOf(attempt) === "accepted") ? "good" : "warn";
  return { tone, title: words.text("replicas.reply.share", own.length, trial.attempts.length), detail: tally(own, words) };
}

/** describe returns the box for a check-in that was sent to one node: failed, queued, or decided. */
function describe({ to, pupil, reply, seen }: Attempt, { words, clock }: Format): Column["reply"] {
  const { text } = words;
  if (!reply) return { tone: "plain", title: text("replicas.sending"), detail: pupil.name };
  const box = (status: typeof reply.status, subject: unknown, detail: string): Column["reply"] =>
    ({ tone: tones[status], title: text(`replicas.reply.${status}`, String(subject)), detail });

  if (reply.status === "failed") return box("failed", "", reply.node ? `HTTP ${reply.http}` : text("replicas.role.down"));
  if (reply.queuedAt !== undefined) {
    const row = seen.get(to)?.row;
    if (row) return box(row.decision, row.record, text("replicas.reply.delivered", clock.exact(row.time)));
    return box("queued", pupil.name, text("replicas.reply.stored", to, clock.exact(reply.queuedAt)));
  }
  const took = words.duration(reply.ms);
  return box(reply.status, reply.record, reply.forwardedTo ? text("replicas.reply.forwarded", reply.forwardedTo, took) : text("replicas.reply.led", took));
}

const newestFirst = (rows: Row[]): Row[] => [...rows].sort((a, b) => b.seq - a.seq);

/** rowsOf returns a node's latest rows. Those of the selected step and of real phones stay among them. */
function rowsOf({ id, rows }: Replica, { trial, visits, replicas, isInviting }: Scene, { words, clock, names }: Format): Column["rows"] {
  // notes contains the rows to highlight, each with a remark: the time of a queued check-in, or the delay of its event.
  const notes = new Map<Row, string>();
  for (const visit of visits.get(id) ?? []) notes.set(visit, "");
  for (const { seen, reply } of trial.attempts) {
    const sighting = seen.get(id);
    if (!sighting) continue;
    const delay = trial.step === "realtime" ? words.duration(sighting.delay) : "";
    notes.set(sighting.row, reply?.status === "queued" ? clock.exact(sighting.row.time) : delay);
  }

  // The highlighted rows get their places first, and the newest other rows fill the rest.
  const pinned = newestFirst([...notes.keys()]).slice(0, maxPinned);
  const ranked = [...new Set([...pinned, ...rows])].slice(0, replicas.length > 3 || isInviting ? crowdedRows : maxRows);
  return newestFirst(ranked).map((row) => ({
    seq: row.seq,
    name: names[row.user] ?? `#${row.user}`,
    note: notes.get(row) ?? "",
    node: row.node,
    hue: hueOf(row.node),
    decision: row.decision === "accepted" ? words.text(`replicas.kind.${row.kind}`) : words.text(`replicas.status.${row.decision}`),
    tone: row.decision === "accepted" && row.kind === "out" ? "plain" : tones[row.decision],
    isOwn: notes.has(row),
    isExtra: ranked.indexOf(row) >= phoneRows,
  }));
}
