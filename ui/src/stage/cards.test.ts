import { expect, test } from "vitest";
import { cardsOf } from "./cards";
import { Words } from "./words";

/** cards returns the cards of a running, a frozen and a dead node. */
function cards(morning) {
  const members = ["node-1", "node-2", "node-3"].map((id) => ({ id, up: id === "node-1", voter: true }));
  const faults = [{ node: "node-2", kind: "frozen", at: 1, until: Infinity }, { node: "node-3", kind: "ended", at: 1, until: Infinity }];
  const scene = { now: 2, isDemo: true, morning, faults, summary: { diverged: [], members, elections: [], verdict: "stopped", leader: "" } };
  return cardsOf(scene, undefined, new Words({ get: (key) => key }, "en"));
}

const actions = [["kill", "freeze"], ["kill", "thaw"], ["start"]];
const commands = [
  ["docker compose kill node-1", "docker compose pause node-1"],
  ["docker compose kill node-2", "docker compose unpause node-2"],
  ["docker compose up -d --no-deps --force-recreate node-3"],
];
const repairs = { "node-2": commands[1][1], "node-3": commands[2][0] };
const none = [[], [], []];

test.each([
  ["processes have buttons", {}, actions, none],
  ["containers have commands", { compose: { buttons: false, repairs } }, none, commands],
  ["containers with the profile have both", { compose: { buttons: true, repairs } }, actions, commands],
  ["a node that the demo reaches gets no repair", { compose: { buttons: false, repairs: {} } }, none, [commands[0], [commands[1][0]], []]],
])("%s", (_, morning, wantActions, wantCommands) => {
  expect(cards(morning).map((card) => card.buttons.map(({ action }) => action))).toEqual(wantActions);
  expect(cards(morning).map((card) => card.commands)).toEqual(wantCommands);
});

test("a cut-off container can be reconnected without the profile, and its visitors are unknown", () => {
  const members = [{ id: "node-1", up: true, isCutOff: true }];
  const faults = [{ node: "node-1", kind: "cut", at: 1, until: Infinity }];
  const scene = { isDemo: true, morning: { compose: { buttons: false } }, faults, summary: { members } };
  const [card] = cardsOf(scene, new Map(), new Words({ get: (key) => key }, "en"));
  expect(card).toMatchObject({ buttons: [{ action: "reconnect" }], commands: [] });
  expect(card.figures.at(-1)).toMatchObject({ name: "stage.online", value: "–" });
});

test("a container that was added by hand has no buttons and no commands", () => {
  const servers = [{ id: "node-2", state: "serving" }, { id: "node-3", state: "serving" }];
  const [outside, own] = cards({ servers, compose: { buttons: true, repairs } });
  expect(outside).toMatchObject({ about: "stage.outside", buttons: [], commands: [] });
  expect(own.commands).toEqual(commands[1]);
});
