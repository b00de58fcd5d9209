import { expect, test } from "vitest";
import { copiesOf, type Database } from "./copies";
import type { Scene } from "./scene";
import type { Words } from "./words";

const scene = { isDemo: false, summary: { leader: "n1" } } as Scene;
const words = { text: (key: string, ...values: unknown[]) => [key.replace("stage.", ""), ...values].join(" ") } as Words;
const file: Database = { target: "sqlite:///d/{node}.db", node_id: "n1", state: "running", watermark: 9, lag_events: 0, parked: 0 };

test.each<[Partial<Database>, string, string, string]>([
  [{}, "SQLite", "current", ""],
  [{ lag_events: 4 }, "SQLite", "lag 4", ""],
  [{ state: "silent" }, "SQLite n2", "unknown", "kept"],
  [{ parked: 2 }, "SQLite n2", "parked 2", "failed"],
  [{ state: "stopped", failure: "drift" }, "SQLite n2", "halted", "failed"],
])("the box shows another node's file that is %j", (other, name, value, tone) => {
  const copies = [file, { ...file, node_id: "n2", ...other }];
  expect(copiesOf(scene, { nodes: [], redis: null, copies }, words)).toMatchObject([{ name, value, tone }, { name: "Redis" }]);
});
