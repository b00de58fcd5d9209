// Adds and removes servers on the demo's Replicas page. The page's state (the scene) has one replica for each server
// that is serving, and this module keeps these in step with the demo's list of servers (the roster).
import type { Replica } from "./replica";
import { addServer, Failure, readRoster, removeServer } from "./requests";
import { connected, type Scene } from "./scene";

export class Servers {
  private rosterAt = 0; // when the roster of the scene was requested

  /** open starts to follow a node. */
  constructor(private readonly scene: Scene, private readonly open: (id: string) => Replica, private readonly redraw: () => void) {}

  add(): Promise<void> {
    return this.resize(addServer);
  }

  remove(node: string): Promise<void> {
    return this.resize(() => removeServer(node));
  }

  /** refresh asks the demo for its servers. It ignores a response that a later request has overtaken. */
  async refresh(): Promise<void> {
    const requestedAt = performance.now();
    const roster = await readRoster();
    if (requestedAt < this.rosterAt) return;
    this.rosterAt = requestedAt;
    this.scene.roster = roster;
    this.follow(roster.servers.filter(({ state }) => state === "serving").map(({ id }) => id));
  }

  /** noteMembers takes the members from the leader. The list of a node that is down or cut off may be outdated. */
  noteMembers(): void {
    const states = connected(this.scene).flatMap(({ state }) => (state?.has_leader ? state : []));
    const source = states.find(({ is_leader }) => is_leader) ?? states[0];
    if (source) this.scene.members = source.members;
  }

  /**
   * follow makes the replicas match the given servers. It also clears the result of the last demonstration, which was
   * about other servers, unless that is still running or a node is cut off.
   */
  private follow(ids: string[]): void {
    const { scene } = this;
    const old = scene.replicas;
    if (old.map(({ id }) => id).join() === ids.join()) return;
    for (const replica of old) if (!ids.includes(replica.id)) replica.close();
    scene.replicas = ids.map((id) => old.find((replica) => replica.id === id) ?? this.open(id));
    if (scene.cuts.size === 0 && !scene.trial.isBusy) scene.trial = { step: scene.trial.step, attempts: [] };
  }

  private async resize(request: () => Promise<unknown>): Promise<void> {
    const { scene } = this;
    if (scene.resize.isBusy) return;
    scene.resize = { isBusy: true };
    this.redraw();
    try {
      await request();
      await this.refresh();
      scene.resize = {};
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      scene.resize = { failure: error };
    }
    this.redraw();
  }
}
