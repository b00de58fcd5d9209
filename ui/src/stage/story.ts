// The list on the Servers page that tells the story of the last failover, such as "n1 was killed, n2 called an
// election, n2 won". Times count from its first fault, which is the failure of a node. A fault's field until is
// Infinity while it lasts.
import { type Kind, lastingOf } from "./faults";
import { awayOf, type Failover, isFrozen, lastFault, type Scene, waitingOf } from "./scene";
import type { Words } from "./words";

/** Step is a line of the story. In its text, stars enclose what is bold. */
export interface Step {
  time: string;
  tone: string;
  text: string;
}

/** stepsOf returns what has happened since a fault, and then what happens now and what to do next. */
export function stepsOf(scene: Scene, f: Failover, words: Words): Step[] {
  const { text } = words;
  const { summary, faults } = scene;
  const past: Array<[at: number, tone: string, text: string]> = [];

  for (const fault of f.faults) {
    const name = fault.node === f.leader && fault.kind !== "replaced" ? text("stage.step.leader", fault.node) : `*${fault.node}*`;
    past.push([fault.at, fault.kind === "frozen" ? "info" : "bad", text(`stage.step.${fault.kind}`, name)]);
  }

  // Add the election. A candidate was alone if another node had to return before it could win.
  const { election, gap } = f;
  if (election && !Number.isNaN(election.called)) {
    const isAlone = faults.some(({ until }) => election.called < until && until < election.at);
    const called = f.faults.some(({ kind }) => kind === "replaced") ? text("stage.step.stood", election.leader) : text("stage.step.called", election.leader);
    past.push([election.called, "warn", isAlone ? text("stage.step.outvoted", election.leader) : called]);
  }
  // One fault may cause several elections, and the headline names the winner of the last.
  for (const { at, leader, term } of summary.elections) {
    if (election && term >= election.term) past.push([at, "good", text("stage.step.won", leader, term)]);
  }
  const candidate = summary.members.filter((member) => member.candidate >= f.at).sort((a, b) => a.candidate - b.candidate)[0];
  if (candidate && !election) {
    past.push([candidate.candidate, "warn", summary.canLose < 0 ? text("stage.step.outvoted", candidate.id) : text("stage.step.called", candidate.id)]);
  }
  // Add the first check-in that was recorded after the failure. Only a demo measures that gap.
  if (gap?.recorded) past.push([gap.at + gap.ms, "good", f.lost !== undefined ? text("stage.step.recorded") : text("stage.step.next")]);

  // Add the nodes that have returned since, and when they caught up.
  for (const { node, kind, until, behind, caughtUp = Infinity } of faults) {
    if (kind === "replaced" || until <= f.at || until === Infinity) continue;
    const returns: Partial<Record<Kind, string>> = {
      frozen: text("stage.step.thawed", node), cut: text("stage.step.reconnected", node), silent: text("stage.step.answers", node),
    };
    const back = returns[kind] ?? text("stage.step.started", node);
    past.push([until, "info", behind ? text("stage.step.behind", back, behind) : back]);
    if (caughtUp < Infinity) past.push([caughtUp, "good", text("stage.step.caught_up", node)]);
  }

  const steps = past.sort((a, b) => a[0] - b[0]).map(([at, tone, text]) => ({ time: words.duration(at - f.at), tone, text }));
  return [...steps, ...aheadOf(scene, f, words)];
}

/** aheadOf returns the last lines: how many check-ins wait now, and what the user could do next. */
function aheadOf(scene: Scene, f: Failover, words: Words): Step[] {
  const { text } = words;
  const { leader, verdict, voters } = scene.summary;
  const waiting = leader ? 0 : waitingOf(scene);
  const now = waiting > 0 ? [{ time: text("stage.now"), tone: "warn", text: words.count("stage.step.waiting", waiting) }] : [];
  const next = (advice: string): Step[] => [...now, { time: text("stage.next"), tone: "plain", text: advice }];
  const undo = (verb: string): Step[] => next(leader ? text("stage.step.watch", verb) : text("stage.step.resume", verb));

  const away = awayOf(scene).find((id) => (lastFault(scene, id)?.until ?? Infinity) === Infinity);
  if (away && (scene.isDemo || verdict !== "unreachable")) {
    return undo(isFrozen(scene, away) ? text("stage.thaw", away) : text("stage.start", away));
  }
  const [cut] = lastingOf(scene.faults, "cut");
  if (cut) return undo(text("stage.reconnect", cut));
  // Only a healthy demo with at least three voters suggests a further experiment, and only after a single fault.
  if (!scene.isDemo || verdict !== "healthy" || voters < 3 || f.faults.length > 1) return now;
  return next(scene.faults.some(({ kind }) => kind === "frozen") ? killTwo(voters, words) : text("stage.try.freeze"));
}

/** killTwo returns the advice to kill two servers. Five voters keep their quorum. */
const killTwo = (voters: number, { text }: Words): string => (voters < 5 ? text("stage.try.two") : text("stage.try.two.spare"));

/** guideOf returns what to try in a demo in which nothing has failed yet. */
export function guideOf({ summary, morning }: Scene, words: Words): Step[] {
  const { text } = words;
  const all = [text("stage.try.morning"), text("stage.try.kill", summary.leader), text("stage.try.start"), text("stage.try.freeze"), killTwo(summary.voters, words)];
  const steps = summary.voters < 3 ? [text("stage.try.morning"), text("stage.try.only", summary.leader), text("stage.try.start")] : all;
  const current = morning?.state === "running" ? 1 : 0;
  return steps.map((step, i) => ({ time: String(i + 1), tone: i <= current ? "good" : "plain", text: step }));
}
