// The boxes on the Servers page for the cluster's external copies: the SQL exports, and Redis, which keeps copies of
// queued check-ins. Their data comes from the stream topic "queue".
import type { Scene } from "./scene";
import type { Words } from "./words";

export interface QueueFrame {
  nodes: Array<{ id: string; error?: string; mirror: { up: boolean } | null }>;
  redis: Record<"scheduled" | "pending" | "active" | "retry", number> | null;
  copies: Database[];
}

/** Database is a MySQL database, or the SQLite file of one node. */
export interface Database {
  target: string;
  node_id: string;
  state: string;
  watermark: number;
  lag_events: number;
  parked: number;
  failure?: string;
}

export interface Copy {
  id: string;
  name: string;
  icon: string;
  about: string;
  value: string;
  // tone colours the box: "" is working, "kept" is waiting, and "unset" is not configured.
  tone: "" | "kept" | "failed" | "unset";
  count: number; // grows with what it receives
}

/** copiesOf returns the boxes. While no node responds, the state of each configured copy is shown as unknown. */
export function copiesOf(scene: Scene, frame: QueueFrame, words: Words): Copy[] {
  const { text } = words;
  const configured = frame.copies.filter(({ state }) => state !== "unknown");
  const targets = [...new Set(configured.map(({ target }) => target))];
  const sql = targets.map((name) => sqlOf(scene, name, configured.filter(({ target }) => target === name), words));
  // An empty box explains how to add MySQL if there is no SQL export, or if a demo has only SQLite.
  const isOffered = sql.length === 0 || (scene.isDemo && !sql.some(({ name }) => name === "MySQL"));
  const mysql = isOffered ? [unset("MySQL", "database", scene.isDemo ? text("stage.mysql.demo") : text("stage.mysql.how"))] : [];
  const all = [...mysql, ...sql, redisOf(scene, frame, words)];
  if (scene.summary.verdict !== "unreachable") return all;
  return all.map((copy) => (copy.tone === "unset" ? copy : { ...copy, value: text("stage.unknown"), tone: "kept" }));
}

const unset = (name: string, icon: string, about: string): Copy => ({ id: name, name, about, icon: `#icon-${icon}`, value: "", tone: "unset", count: 0 });

/** sqlOf returns the box of a target. It shows the database in the worst state, and names its node if there are several. */
function sqlOf({ summary }: Scene, target: string, databases: Database[], { text }: Words): Copy {
  const name = target.startsWith("mysql:") ? "MySQL" : "SQLite";
  const count = Math.max(...databases.map(({ watermark }) => watermark));
  const copy = (value: string, tone: Copy["tone"] = "", where?: Database): Copy =>
    ({ id: target, name: where && databases.length > 1 ? `${name} ${where.node_id}` : name, value, tone, count, icon: "#icon-database", about: text("stage.sql") });

  const down = databases.find(({ state, failure }) => state === "down" || failure === "unreachable");
  if (down) return copy(text("stage.failing"), "failed", down);
  const stopped = databases.find(({ state, failure }) => state === "stopped" || failure);
  if (stopped) return copy(text("stage.halted"), "failed", stopped);
  const refusing = databases.find(({ parked }) => parked > 0);
  if (refusing) return copy(text("stage.parked", refusing.parked), "failed", refusing);
  const silent = databases.find(({ state }) => state === "silent");
  if (silent) return copy(text("stage.unknown"), "kept", silent);
  if (name === "MySQL" && !summary.leader) return copy(text("stage.paused"), "kept");
  const lag = Math.max(...databases.map(({ lag_events }) => lag_events));
  return copy(lag > 0 ? text("stage.lag", lag) : text("stage.current"));
}

function redisOf({ isDemo }: Scene, { nodes, redis }: QueueFrame, { text }: Words): Copy {
  const mirrors = nodes.flatMap(({ mirror }) => mirror ?? []);
  if (mirrors.length === 0) return unset("Redis", "review", isDemo ? text("stage.redis.demo") : text("stage.redis.how"));
  const copy = (value: string, tone: Copy["tone"], count = 0): Copy =>
    ({ id: "Redis", name: "Redis", value, tone, count, icon: "#icon-review", about: text("stage.redis") });
  if (!redis || !mirrors.some(({ up }) => up)) return copy(text("stage.failing"), "failed");
  const kept = redis.scheduled + redis.pending + redis.active + redis.retry;
  return kept > 0 ? copy(text("stage.kept", kept), "kept", kept) : copy(text("stage.empty"), "");
}
