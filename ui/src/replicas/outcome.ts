// The demo's Replicas page offers five demonstrations, called steps. This module returns the headline and the main
// button of each. A headline reports only what responses and streams have shown. A trial is the latest run of a step,
// and its attempts are the check-ins that it has sent.
import type { Words } from "../stage/words";
import { historyOf } from "./history";
import { type Attempt, followerOf, type Reconnection, type Scene, statusOf } from "./scene";

export interface Outcome {
  verdict: "ready" | "pending" | "cut" | "done" | "failed";
  headline: string;
  detail: string;
}

export const batch = 30; // check-ins of the step "balance"
const patience = 5000; // after which a missing result counts as a failure, until it arrives

const outcome = (verdict: Outcome["verdict"], headline: string, detail: string): Outcome => ({ verdict, headline, detail });

const withStatus = (attempts: Attempt[], status: string): Attempt[] => attempts.filter((attempt) => statusOf(attempt) === status);

const waitingSince = (at: number, { now }: Scene): Outcome["verdict"] => (now - at < patience ? "pending" : "failed");

/**
 * outcomeOf returns the headline. A problem of the whole demo takes precedence over the result of the selected step.
 */
export function outcomeOf(scene: Scene, words: Words): Outcome {
  const { text } = words;
  const { replicas, trial } = scene;
  if (replicas.every(({ isUp }) => isUp === false)) return outcome("failed", text("replicas.unreachable"), text("replicas.unreachable.why"));
  if (replicas.some((replica) => historyOf(replica, replicas).agreement === "different")) {
    return outcome("failed", text("replicas.diverged"), text("replicas.diverged.why"));
  }
  if (trial.failure === 0) return outcome("failed", text("stage.unanswered"), "");
  if (trial.failure) return outcome("failed", text("stage.refused"), text("replicas.refused", trial.failure));

  const plan = text(`replicas.plan.${trial.step}`);
  if (trial.isBusy) return outcome("pending", text("replicas.sending"), plan);
  const observe = { balance, realtime, conflict, sync, resilience }[trial.step];
  return observe(scene, words) ?? outcome("ready", text(`replicas.question.${trial.step}`), plan);
}

/** refusalOf explains why no server was added or removed. It returns "" unless that has just happened. */
export function refusalOf({ resize: { failure } }: Scene, { text }: Words): string {
  if (!failure) return "";
  if (failure.http === 0) return text("stage.unanswered");
  const isKnown = ["busy", "too_many", "too_few", "no_quorum"].includes(failure.code);
  return isKnown ? text(`replicas.resize.${failure.code}`) : text("replicas.refused", failure.http);
}

/** tally returns the number of check-ins with each status, such as "Accepted: 20 · Queued: 10". */
export function tally(attempts: Attempt[], { text }: Words): string {
  const statuses = [...new Set(attempts.flatMap((attempt) => statusOf(attempt) ?? []))].sort();
  return statuses.map((status) => text(`replicas.status.${status}`) + ": " + withStatus(attempts, status).length).join(" · ");
}

/**
 * balance shows how the load balancer has spread the check-ins. Like the other steps, it returns undefined before a
 * run.
 */
function balance({ replicas, trial: { attempts } }: Scene, words: Words): Outcome | undefined {
  const { text } = words;
  if (attempts.length === 0) return undefined;
  const accepted = withStatus(attempts, "accepted").length;
  if (accepted < attempts.length) return outcome("failed", text("replicas.balance.short", accepted, attempts.length), tally(attempts, words));

  const shares = replicas.map(({ id }) => text("replicas.balance.share", attempts.filter(({ reply }) => reply?.node === id).length, id));
  return outcome("done", text("replicas.balance.done", accepted, words.list(shares)), text("replicas.balance.why"));
}

/** realtime shows how long one check-in took to appear on all nodes. */
function realtime(scene: Scene, words: Words): Outcome | undefined {
  const { text } = words;
  const [attempt] = scene.trial.attempts;
  if (!attempt) return undefined;
  const { pupil, to, seen, sentAt } = attempt;
  if (statusOf(attempt) !== "accepted") return outcome("failed", text("replicas.realtime.short", to, pupil.name), tally([attempt], words));

  const missing = scene.replicas.map(({ id }) => id).filter((id) => !seen.has(id));
  const why = text("replicas.realtime.why");
  if (missing.length > 0) return outcome(waitingSince(sentAt, scene), text("replicas.realtime.missing", pupil.name, words.list(missing)), why);
  const slowest = Math.max(...[...seen.values()].map(({ delay }) => delay));
  const took = words.duration(slowest);
  const isAll = scene.members.every(({ id }) => seen.has(id));
  const headline = isAll ? text("replicas.realtime.done", pupil.name, to, took) : text("replicas.realtime.some", pupil.name, to, took, seen.size);
  return outcome("done", headline, why);
}

/** conflict shows that only one of a pupil's simultaneous check-ins was accepted. */
function conflict({ trial: { attempts } }: Scene, words: Words): Outcome | undefined {
  const { text } = words;
  if (attempts.length === 0) return undefined;
  const winners = withStatus(attempts, "accepted").map(({ to }) => to);
  if (winners.length !== 1) return outcome("failed", text("replicas.conflict.short", attempts.length, winners.length), tally(attempts, words));

  const headline = words.count("replicas.conflict.done", attempts.length, ...winners);
  const isDecided = withStatus(attempts, "duplicate").length === attempts.length - 1;
  return isDecided ? outcome("done", headline, text("replicas.conflict.why")) : outcome("failed", headline, tally(attempts, words));
}

/** sync shows that the other nodes keep accepting check-ins while one is cut off. */
function sync(scene: Scene, words: Words): Outcome | undefined {
  const { text } = words;
  const { cuts, trial: { attempts, reconnection } } = scene;
  if (cuts.size === 0) return reconnection && catchUp(scene, reconnection, words);

  const cut = words.byCount("replicas.sync.cut", [...cuts.keys()]);
  const others = attempts.filter(({ to }) => to && !cuts.has(to));
  if (others.length === 0) return outcome("cut", cut, text("replicas.sync.why"));

  const recording = [...new Set(withStatus(others, "accepted").map(({ to }) => to))];
  if (recording.length === 0) return outcome("failed", text("replicas.sync.stopped", cut), tally(attempts, words));
  return outcome("cut", cut + " " + words.byCount("replicas.sync.recording", recording), text("replicas.sync.why"));
}

/** catchUp shows how long a reconnected node took to have the same data as the others. */
function catchUp(scene: Scene, { node, at, equalAfter }: Reconnection, words: Words): Outcome {
  const { text } = words;
  const { attempts } = scene.trial;
  if (equalAfter === undefined) return outcome(waitingSince(at, scene), text("replicas.sync.behind", node), tally(attempts, words));

  const wasQueued = attempts.some(({ reply }) => reply?.status === "queued");
  const detail = wasQueued ? text("replicas.sync.delivered") : text("replicas.sync.copied");
  return outcome("done", text("replicas.sync.done", node, words.duration(equalAfter)), detail);
}

/** resilience shows that a background job was started that fails on purpose. */
function resilience({ trial }: Scene, { text }: Words): Outcome | undefined {
  return trial.hasJob ? outcome("done", text("replicas.job.done"), text("replicas.job.why")) : undefined;
}

/** buttonOf returns the label of the button that runs the selected step. */
export function buttonOf(scene: Scene, { text }: Words): string {
  const [cut] = scene.cuts.keys();
  switch (scene.trial.step) {
    case "balance":
      return text("replicas.about.balance", batch);
    case "realtime":
      return text("replicas.realtime.run", followerOf(scene));
    case "conflict":
      return scene.trial.attempts.length > 0 ? text("replicas.conflict.again") : text("replicas.conflict.run");
    case "sync":
      return cut ? text("replicas.sync.reconnect", cut) : text("replicas.sync.run", followerOf(scene));
    case "resilience":
      return text("replicas.job.run");
  }
}
