// The texts of a node's column.
import type { Clock } from "../lib/clock";
import { hueOf } from "../lib/receipt";
import type { Words } from "../stage/words";
import { historyOf } from "./history";
import { tally } from "./outcome";
import { maxRows, type Replica, type Row } from "./replica";
import { type Attempt, type Scene, statusOf } from "./scene";

type Role = "leader" | "follower" | "leaderless" | "cut" | "down" | "connecting";

export interface Column {
  id: string;
  role: Role;
  roleName: string;
  isCut: boolean;
  received: number;
  reply: Record<"tone" | "title" | "detail", string>;
  rows: Array<Record<"name" | "note" | "node" | "hue" | "decision" | "tone", string> & { seq: number; isOwn: boolean; isExtra: boolean }>;
  history: Record<"agreement" | "position" | "text" | "tone", string>;
}

export interface Format {
  words: Words;
  clock: Clock;
  names: Record<number, string>;
}

const phoneRows = 3;
const maxPinned = 6; // The other rows keep moving.

const tones = {
  accepted: "good", duplicate: "warn", review: "info", rejected: "bad", queued: "warn", failed: "bad",
  same: "good", different: "bad", behind: "warn", unknown: "plain",
};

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
    received: scene.received.get(id) ?? 0,
    reply: replyOf(id, scene, format),
    rows: rowsOf(replica, scene, format),
    history: {
      agreement,
      position: hash && words.text("replicas.position", String(seq), hash.slice(0, 6)),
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
function rowsOf({ id, rows }: Replica, { trial, visits }: Scene, { words, clock, names }: Format): Column["rows"] {
  const notes = new Map<Row, string>();
  for (const visit of visits.get(id) ?? []) notes.set(visit, "");
  for (const { seen, reply } of trial.attempts) {
    const sighting = seen.get(id);
    if (!sighting) continue;
    const delay = trial.step === "realtime" ? words.duration(sighting.delay) : "";
    notes.set(sighting.row, reply?.status === "queued" ? clock.exact(sighting.row.time) : delay);
  }

  const pinned = newestFirst([...notes.keys()]).slice(0, maxPinned);
  const ranked = [...new Set([...pinned, ...rows])].slice(0, maxRows);
  return newestFirst(ranked).map((row) => ({
    seq: row.seq,
    name: names[row.user] ?? `#${row.user}`,
    note: notes.get(row) ?? "",
    node: row.node,
    hue: hueOf(row.node),
    decision: words.text(`replicas.status.${row.decision}`),
    tone: tones[row.decision],
    isOwn: notes.has(row),
    isExtra: ranked.indexOf(row) >= phoneRows,
  }));
}
