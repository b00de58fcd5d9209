// The top of the Servers page: one large duration, a headline, and a line of detail.
//
// A failover is the latest failure of one or more nodes, with the election that followed. Its gap is the time without a
// recorded check-in, which only a demo measures. The verdict is the cluster's health status; "stopped" means that it
// has no quorum.
import type { Gap } from "./demo";
import { quorumOf } from "./quorum";
import { awayOf, type Failover, isFrozen, type Scene } from "./scene";
import type { Summary } from "./summary";
import { capital, type Words } from "./words";

/** recent is how long a finished failover stays in the headline. */
const recent = 10 * 60_000;

/** The page states the quorum only for a cluster with more than usualVoters voters. */
const usualVoters = 3;

/** isCurrent reports whether a failover explains the present state. Another one may have begun without a known fault. */
function isCurrent(scene: Scene, f: Failover): boolean {
  const { leader, members } = scene.summary;
  if (!leader) return f.gap ? !f.gap.recorded : f.lost !== undefined && !f.election;
  const missing = members.filter(({ up, isCutOff }) => !up || isCutOff);
  return missing.length > 0 ? missing.some(({ id }) => f.faults.some(({ node }) => node === id)) : scene.now - f.at < recent;
}

export interface Figure {
  value: string;
  unit: string;
  of: string;
}

/**
 * figureOf returns for how long no check-in was recorded. If the demo has not measured that, it returns for how long
 * there was no leader.
 */
export function figureOf(scene: Scene, f: Failover | undefined, words: Words): Figure | undefined {
  const { summary, now } = scene;
  const figure = (ms: number, of: string): Figure => {
    const [value, unit] = words.span(ms);
    return { value, unit, of };
  };
  if (!f || !isCurrent(scene, f)) return undefined;
  if (f.gap) return figure(f.gap.recorded ? f.gap.ms : Math.max(f.gap.ms, now - f.gap.at), words.text("stage.unrecorded"));
  if (f.election) return Number.isNaN(f.election.called) ? undefined : figure(f.election.at - (f.lost ?? f.at), words.text("stage.leaderless"));
  const isKnown = summary.verdict !== "unreachable" || scene.isDemo;
  return !summary.leader && isKnown ? figure(now - (f.lost ?? f.at), words.text("stage.leaderless")) : undefined;
}

export type Outcome = [headline: string, detail: string];

/** outcomeOf returns the sentences above the cards. stop is a cause that only the server knows, such as a full disk. */
export function outcomeOf(scene: Scene, failover: Failover | undefined, stop: string, words: Words): Outcome {
  const { text } = words;
  const { verdict, stalled, blocked, diverged, leader, members } = scene.summary;
  const away = awayOf(scene);
  const running = members.filter(({ up }) => up).map(({ id }) => id);
  const cutOff = members.filter(({ isCutOff }) => isCutOff).map(({ id }) => id);
  const f = failover && isCurrent(scene, failover) ? failover : undefined;
  const frozen = away.filter((id) => isFrozen(scene, id));
  const keeping = stop || text("stage.keeping", words.list(running));

  // The most serious states come first: no contact, other data, no quorum, a stuck node, and blocked connections.
  if (verdict === "unreachable") return [text("stage.unreachable"), text("stage.retrying")];
  if (diverged.length > 0) return [text("stage.diverged", words.list(diverged)), ""];
  if (verdict === "stopped" && cutOff.length > 0) return [text("stage.split"), keeping];
  if (verdict === "stopped") {
    const counts = [words.spelled(away.length), words.spelled(members.length)];
    const headline = frozen.length > 0 ? text("stage.stopped.frozen", ...counts) : text(away.length === 1 ? "stage.stopped.one" : "stage.stopped", ...counts);
    return [capital(headline), keeping];
  }
  if (stalled?.damaged) return [text("view.damaged", stalled.id), text("view.damage")];
  if (stalled) return [text("view.stalled", stalled.id), text(`view.stall.${stalled.stall}`)];
  if (blocked && away.every((id) => blocked.includes(id))) {
    return [text("stage.blocked", ...blocked), stop || text(scene.morning?.compose ? "stage.address" : "stage.firewall")];
  }
  if (stop && leader && away.length === 0) return [stop, ""];

  // Otherwise name the nodes that have failed, and who leads.
  const down = away.filter((id) => !frozen.includes(id));
  const sentence = (key: string, ids: string[]): string[] => (ids.length > 0 ? [text(key, words.list(ids))] : []);
  const failed = [...sentence("stage.down", down), ...sentence("stage.froze", frozen), ...sentence("stage.cut_off", cutOff)].join(" ");
  if (!leader) return [failed || text("stage.electing"), text("view.electing")];
  if (failed) return [`${failed} ${successor(f, leader, words)}`, stop || held(f?.gap, words) || spare(scene.summary, words)];
  if (!f) return calm(scene, words);

  // All nodes run again after a recent failover.
  const back = running.filter((id) => f.faults.some(({ node, kind }) => node === id && kind !== "replaced"));
  const { voters } = scene.summary;
  const detail = voters > usualVoters ? quorumOf(voters, words) : spare(scene.summary, words);
  return [back.length > 0 ? words.count("stage.back", back.length, words.list(back)) : successor(f, leader, words), detail];
}

/** successor returns the sentence about the leader: it has stayed, was elected again, or has taken over. */
function successor(f: Failover | undefined, leader: string, { text }: Words): string {
  if (!f?.election) return text("stage.stayed", leader);
  return f.leader === leader ? text("stage.again", leader) : text("stage.took", leader);
}

/** held returns what has become of the check-ins that had to wait. */
function held(gap: Gap | undefined, words: Words): string {
  if (!gap?.recorded) return "";
  if (gap.held.length === 0) return words.text("stage.unharmed");
  return gap.over ? words.count("stage.recorded", gap.held.length) : words.count("stage.waiting", gap.held.length);
}

/** spare returns the sentence about how many more servers may fail. */
function spare({ canLose, voters }: Summary, words: Words): string {
  if (voters === 1) return words.text("stage.works");
  return canLose > 0 ? words.count("stage.spare", canLose) : words.text("view.few");
}

/** calm returns the sentences for a cluster without a recent failure. */
function calm({ summary, isDemo, morning }: Scene, words: Words): Outcome {
  const servers = capital(words.count("stage.servers", summary.members.length, words.spelled(summary.members.length)));
  const { canLose } = summary;
  const spare = canLose > 0 ? words.count("stage.any", canLose, words.spelled(canLose)) : words.text("stage.none");
  const headline = `${servers} ${spare}`;
  const prompt = morning?.state === "running" ? words.text("stage.morning", summary.leader) : words.text("stage.invitation");
  const detail = isDemo ? prompt : words.text("stage.works");
  return [headline, summary.voters > usualVoters ? `${detail} ${quorumOf(summary.voters, words)}` : detail];
}
