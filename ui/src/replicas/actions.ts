// The buttons of the demo's Replicas page. Each sends real requests, and records their results in the scene, which is
// the page's state. A step is one of the page's five demonstrations, and a trial is one run of a step.
import { ulid } from "../lib/ulid";
import { areEqualAt } from "./history";
import { batch } from "./outcome";
import { checkIn, cutOff, endCut, Failure, type Pupil, readCuts, reservePupils, startFailingJob } from "./requests";
import { type Attempt, connected, eventOf, followerOf, type Scene, statusOf, type Step, type Trial } from "./scene";

// A browser opens six connections to a host. If check-ins took them all, the polls would time out, and running nodes
// would look dead.
const maxInFlight = 3;

/** newestSeq returns the newest event that any node has reported. */
export const newestSeq = ({ replicas }: Scene): number => Math.max(0, ...replicas.map(({ state }) => state?.seq ?? 0));

export class Actions {
  // cutsAt is when the scene's list of cut-off nodes was requested.
  private cutsAt = 0;

  constructor(private readonly scene: Scene, private readonly redraw: () => void) {}

  /** select shows a step that has not run yet. */
  select(step: Step): void {
    if (step === this.scene.trial.step) return;
    this.scene.trial = { step, attempts: [] };
    delete this.scene.resize.failure;
    this.scene.visits.clear();
    this.redraw();
  }

  /** run runs the selected step. */
  run(): Promise<void> {
    const { scene } = this;
    const [cut] = scene.cuts.keys();
    switch (scene.trial.step) {
      // Send many check-ins through the load balancer, for which the target "" stands.
      case "balance":
        return this.begin("balance", [], (trial) => this.sendTo(trial, Array<string>(batch).fill("")));
      case "realtime":
        return this.checkInAt(followerOf(scene));
      // Send the same pupil's check-in to all nodes at once. Only one may be accepted.
      case "conflict":
        return this.begin("conflict", [], async (trial) => {
          const pupils = await reservePupils(1);
          await Promise.all(pupils.flatMap((pupil) => scene.replicas.map(({ id }) => this.send(trial, id, pupil))));
        });
      case "sync":
        return cut ? this.reconnect(cut) : this.cut(followerOf(scene));
      case "resilience":
        return this.begin("resilience", [], async (trial) => {
          await startFailingJob();
          trial.hasJob = true;
        });
    }
  }

  /**
   * checkInAt checks a pupil in at a node. While a node is cut off from the others, the check-in counts for the step
   * "sync".
   */
  checkInAt(node: string): Promise<void> {
    const { trial, cuts } = this.scene;
    const send = (next: Trial): Promise<void> => this.sendTo(next, [node]);
    return trial.step === "sync" && cuts.size > 0 ? this.begin("sync", trial.attempts, send) : this.begin("realtime", [], send);
  }

  /** cut cuts a node off, and then sends a check-in to each node. */
  cut(node: string): Promise<void> {
    return this.begin("sync", [], async (trial) => {
      await cutOff(node);
      await this.refreshCuts();
      await this.sendTo(trial, this.scene.replicas.map(({ id }) => id));
    });
  }

  reconnect(node: string): Promise<void> {
    return this.begin("sync", this.scene.trial.attempts, async (trial) => {
      trial.reconnection = { node, at: performance.now(), seq: newestSeq(this.scene) };
      await endCut(node);
      await this.refreshCuts();
    });
  }

  /** refreshCuts asks the demo which nodes are cut off. It ignores a response that a later request has overtaken. */
  async refreshCuts(): Promise<void> {
    const requestedAt = performance.now();
    const cuts = await readCuts();
    if (requestedAt < this.cutsAt) return;
    this.cutsAt = requestedAt;
    this.scene.cuts = cuts;
  }

  /** timeReconnection records the first moment at which the columns are equal, and no check-in is still queued. */
  timeReconnection(): void {
    const { attempts, reconnection } = this.scene.trial;
    if (!reconnection || reconnection.equalAfter !== undefined) return;
    const nodes = connected(this.scene);
    const events = attempts.filter((attempt) => statusOf(attempt) !== "failed").map((attempt) => eventOf(attempt)?.seq ?? Infinity);
    if (nodes.some(({ id }) => id === reconnection.node) && areEqualAt(Math.max(reconnection.seq, ...events), nodes)) {
      reconnection.equalAfter = performance.now() - reconnection.at;
    }
  }

  /** begin starts a new trial of a step, with the attempts in kept, and runs work for it. */
  private async begin(step: Step, kept: Attempt[], work: (trial: Trial) => Promise<void>): Promise<void> {
    const trial: Trial = { step, attempts: kept.slice(-batch), isBusy: true };
    this.scene.trial = trial;
    delete this.scene.resize.failure;
    this.scene.visits.clear();
    this.redraw();
    try {
      await work(trial);
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      trial.failure = error.http;
    } finally {
      trial.isBusy = false;
      this.redraw();
    }
  }

  /** sendTo sends the check-ins of different pupils, one to each target. */
  private async sendTo(trial: Trial, targets: string[]): Promise<void> {
    const pupils = await reservePupils(targets.length);
    for (let first = 0; first < pupils.length; first += maxInFlight) {
      const group = pupils.slice(first, first + maxInFlight);
      await Promise.all(group.map((pupil, i) => this.send(trial, targets[first + i] ?? "", pupil)));
    }
  }

  private async send(trial: Trial, to: string, pupil: Pupil): Promise<void> {
    const attempt: Attempt = { key: ulid(Date.now()), pupil, to, sentAt: performance.now(), seen: new Map() };
    trial.attempts.push(attempt);
    attempt.reply = await checkIn(to, pupil, attempt.key);

    const { received } = this.scene;
    received.set(attempt.reply.node, (received.get(attempt.reply.node) ?? 0) + 1);
  }
}
