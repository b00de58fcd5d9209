import { expect, test } from "vitest";
import { type Connection, indicatorOf } from "./sync";

const text = (key: string, ...values: Array<string | number>) => [key.replace("sync.", ""), ...values].join(" ");
const status = { has_leader: true, stale: false, queued: 0, roundTrip: 13.6 };
const asOf = "06:58:41";

test.each<[Omit<Connection, "asOf">, string, string, string]>([
  [{ node: "n2", status }, "live", "live · via n2 · ms 14", "live"],
  [{ node: "n2" }, "connected", "connected · via n2", "connected"],
  [{ hasEnded: true }, "ended", "ended · as_of 06:58:41", "ended · as_of 06:58:41"],
  [{}, "reconnecting", "reconnecting · as_of 06:58:41", "reconnecting · as_of 06:58:41"],
  [{ node: "n2", status: { ...status, has_leader: false, queued: 12 } }, "no-quorum", "no_quorum n2 · queued 12", "not_deciding · queued 12"],
  [{ node: "n2", status: { ...status, has_leader: false, stale: true } }, "no-quorum", "no_quorum n2", "not_deciding"],
  [{ node: "n2", status: { ...status, stale: true } }, "behind", "behind n2 · as_of 06:58:41", "not_deciding · as_of 06:58:41"],
  [{ node: "n2", status, isAnnounced: true }, "live", "live · via n2 · ms 14", "live"],
  [{ node: "n2", status: { ...status, stale: true }, isAnnounced: true }, "connected", "connected · via n2", "connected"],
  [
    { node: "n2", status: { ...status, has_leader: false, queued: 12 }, isAnnounced: true },
    "connected", "connected · queued 12", "connected · queued 12",
  ],
])("%j is %s", (connection, state, inCluster, alone) => {
  expect(indicatorOf({ ...connection, asOf }, false, text)).toEqual({ state, text: inCluster });
  expect(indicatorOf({ ...connection, asOf }, true, text)).toEqual({ state, text: alone });
});
