import { readFileSync } from "node:fs";
import { expect, test, vi } from "vitest";
import { Texts } from "../lib/texts";
import { cardsOf } from "./cards";
import { Faults, lastingOf } from "./faults";
import { figureOf, outcomeOf } from "./outcome";
import { failoverOf } from "./scene";
import { stepsOf } from "./story";
import { summarize } from "./summary";
import { tallyOf } from "./tally";
import { Words } from "./words";

const lines = readFileSync(new URL("../../texts/en.txt", import.meta.url), "utf8").split("\n");
const words = new Words(new Texts(JSON.stringify(Object.fromEntries(lines.map((line) => line.split(" = "))))), "en");
const iso = (ms) => new Date(ms).toISOString();
const first = { term: 2, leader: "n1", called_at: iso(990), at: iso(1000), leaderless_ms: 700 };
const second = { term: 3, leader: "n2", former: "n1", called_at: iso(10_041), at: iso(10_057), leaderless_ms: 87 };
const fault = (node, kind, at, until = Infinity) => ({ node, kind, at, until });

/** page returns a function that shows a state to one open page, and returns what that reads. */
function page() {
  const faults = new Faults();
  let last;
  return ({ now, up, leader = null, elections = [first], heard = 9800, nodes = {}, morning, more = {}, ids = ["n1", "n2", "n3"] }) => {
    const view = (self) => ({
      node_id: self, leader_id: leader, term: elections.at(-1).term, elections, ...more,
      nodes: ids.map((id) => ({
        id, voter: true, reachable: up.includes(id), last_contact_ms: up.includes(id) ? 100 : now - heard,
        seq: 100, lag: 0, outbox: 0, started_at: iso(0), http: "", ...nodes[id],
      })),
    });
    const polls = new Map(ids.map((id) => [id, up.includes(id) ? { view: view(id), at: now, answers: true } : { at: 0, answers: false }]));
    const known = morning?.faults ?? [];
    const summary = summarize(polls, lastingOf(known, "killed", "frozen", "ended"), last, Boolean(morning), lastingOf(known, "cut"));
    last = summary;
    const scene = { now, summary, morning, isDemo: Boolean(morning), faults: faults.update(summary, morning?.faults ?? [], now) };
    const failover = failoverOf(scene);
    return {
      figure: Object.values(figureOf(scene, failover, words) ?? {}).join(" "),
      outcome: outcomeOf(scene, failover, "", words).join(" "),
      steps: failover ? stepsOf(scene, failover, words).map(({ time, text }) => `${time} ${text.replaceAll("*", "")}`) : [],
      roles: cardsOf(scene, undefined, words).map((card) => card.role).join(" "),
    };
  };
}

test("the start of a cluster is no failover", () => {
  expect(page()({ now: 5000, up: "n1 n2 n3", leader: "n1" })).toEqual({
    figure: "", outcome: "Three servers. Any one may fail. Check-ins are recorded.", steps: [], roles: "leader follower follower",
  });
  const five = page()({ now: 5000, up: "n1 n2 n3 n4 n5", leader: "n1", ids: ["n1", "n2", "n3", "n4", "n5"] });
  expect(five.outcome).toContain("Five servers. Any two may fail.");
});

test("the demo's story counts from the kill, and ends when the node has caught up", () => {
  const show = page();
  const gap = { at: 10_000, ms: 84, recorded: true, over: true, held: [0] };
  const state = { leader: "n2", elections: [first, second], nodes: { n1: { seq: 12 } } };
  expect(show({ ...state, now: 14_000, up: "n2 n3", morning: { gap, faults: [fault("n1", "killed", 10_000)] } })).toEqual({
    figure: "84 ms without recording",
    outcome: "n1 went down. n2 took over. 1 check-in waited, then it was recorded.",
    steps: [
      "0 ms n1, the leader, was killed", "41 ms n2 noticed and called an election", "57 ms n2 became the leader of term 3",
      "84 ms Check-ins were recorded again", "next Start n1 and watch it catch up",
    ],
    roles: "down leader follower",
  });

  const morning = { gap, faults: [fault("n1", "killed", 10_000, 24_200)] };
  expect(show({ ...state, now: 24_300, up: "n2 n3", morning }).roles).toBe("starting leader follower");
  expect(show({ ...state, now: 24_500, up: "n1 n2 n3", morning }).roles).toBe("behind leader follower");
  const end = show({ ...state, now: 24_600, up: "n1 n2 n3", nodes: {}, morning });
  expect(end.steps.slice(4, 6)).toEqual(["14.2 s n1 started again, 88 behind", "14.6 s n1 caught up"]);
  expect(end.outcome).toBe("n1 is back. Check-ins work. One server may fail.");
});

test("the figure of an earlier fault does not stand beside a later one", () => {
  const gap = { at: 10_000, ms: 84, recorded: true, over: true, held: [] };
  const faults = [fault("n1", "killed", 10_000, 20_000), fault("n3", "frozen", 30_000)];
  const shown = page()({ now: 31_000, up: "n1 n2", leader: "n2", elections: [first, second], heard: 29_900, morning: { gap, faults } });
  expect([shown.figure, shown.outcome]).toEqual(["", "n3 froze. n2 is recording. Check-ins work, with no server to take over."]);
});

test("outside the demo the figure is the winner's time without a leader", () => {
  const shown = page()({ now: 14_000, up: "n2 n3", leader: "n2", elections: [first, second] });
  expect(shown.figure).toBe("87 ms without a leader");
  expect(shown.steps.slice(0, 3)).toEqual([
    "0 ms n1, the leader, was last heard", "71 ms n2 noticed and called an election", "87 ms n2 became the leader of term 3",
  ]);
});

test("an election without the times of its winner has no figure", () => {
  const thawed = { ...second, called_at: undefined, at: iso(16_000), leaderless_ms: 6030 };
  expect(page()({ now: 17_000, up: "n2 n3", leader: "n2", elections: [first, thawed] }).figure).toBe("");
});

test("a page that is opened later tells a restart from a transfer", () => {
  const state = { now: 60_000, up: "n1 n2 n3", leader: "n2", elections: [first, second] };
  expect(page()(state).outcome).toContain("n2 took over.");
  const restarted = page()({ ...state, nodes: { n1: { started_at: iso(19_970) } } });
  expect([restarted.outcome.slice(0, 11), restarted.steps.at(-1)]).toEqual(["n1 is back.", "10.0 s n1 was back"]);
  expect(page()({ ...state, now: 3_600_000 })).toMatchObject({ figure: "", outcome: expect.stringContaining("Three servers.") });
});

test("without a majority the figure counts on, from the fault that took the leader", () => {
  const faults = [fault("n3", "killed", 4000), fault("n1", "killed", 10_000)];
  const shown = page()({ now: 18_000, up: "n2", nodes: { n2: { outbox: 48 } }, more: { candidate_since: iso(10_044) }, morning: { faults } });
  expect(shown).toEqual({
    figure: "8.0 s without a leader",
    outcome: "Two of three are down. Check-ins wait on n2. None is refused.",
    steps: [
      "0 ms n1, the leader, was killed", "44 ms n2 called an election, but lacks a majority",
      "now 48 check-ins wait, each with the time it arrived", "next Start n1 to record again",
    ],
    roles: "down alone down",
  });
});

test("the story of an outage begins with the fault that took the leader, and ends with its election", () => {
  const faults = [fault("n1", "killed", 10_000, 21_000), fault("n3", "killed", 10_000, 22_000), fault("n2", "killed", 18_000)];
  const won = { term: 5, leader: "n3", called_at: iso(22_900), at: iso(23_000), leaderless_ms: 700 };
  const shown = page()({ now: 24_000, up: "n1 n3", leader: "n3", elections: [first, won], morning: { faults } });
  expect(shown.figure).toBe("13.0 s without a leader");
  expect(shown.steps).toEqual(expect.arrayContaining(["0 ms n1, the leader, was killed", "8.0 s n2 was killed", "13.0 s n3 became the leader of term 5"]));
});

test("a loss of the leader does not get the figure of an older failure", () => {
  const show = page();
  show({ now: 12_000, up: "n1 n2", leader: "n1" });
  show({ now: 20_000, up: "n1 n2 n3", leader: "n1" });
  expect(show({ now: 9_000_000, up: "n1 n2 n3" })).toMatchObject({ figure: "", outcome: expect.stringContaining("are electing a leader") });
});

test("a transfer is not the failover of a node that has long been down", () => {
  const show = page();
  show({ now: 4000, heard: 1500, up: "n1 n2", leader: "n1" });
  const shown = show({ now: 11_000, heard: 1500, up: "n1 n2", leader: "n2", elections: [first, second] });
  expect([shown.figure, shown.outcome.slice(0, 30)]).toEqual(["", "n3 went down. n2 is recording."]);
});

test("a removed node is not back, and a much later start ends no outage", () => {
  const show = page();
  show({ now: 12_000, up: "n1 n2", leader: "n1" });
  expect(show({ now: 20_000, up: "n1 n2", leader: "n1", ids: ["n1", "n2"] }).outcome).toContain("Two servers. None can take over.");
  const later = page()({ now: 9e7, up: "n1 n2 n3", leader: "n2", elections: [first, second], nodes: { n1: { started_at: iso(8e7) } } });
  expect(later.steps.join()).not.toContain("was back");
});

test("a restart after a transfer is told once", () => {
  const show = page();
  const state = { leader: "n2", elections: [first, second] };
  expect(show({ ...state, now: 11_000, up: "n1 n2 n3" }).steps[1]).toBe("71 ms n2 called an election");
  show({ ...state, now: 22_000, heard: 20_000, up: "n2 n3" });
  const { steps } = show({ ...state, now: 31_000, up: "n1 n2 n3", nodes: { n1: { started_at: iso(30_000) } } });
  expect(steps).toEqual(["0 ms n1 was last heard", "10.0 s n1 was back", "11.0 s n1 caught up"]);
});

test("a node that answers the page but has lost the others is no spare", () => {
  const lasting = (state) => {
    const show = page();
    expect(show({ ...state, now: state.now - 3000 }).roles).not.toContain("alone"); // It may just have started.
    return show(state);
  };
  const cut = lasting({ now: 14_000, up: "n1 n2 n3", leader: "n1", nodes: { n3: { reachable: false } }, more: { stale: true } });
  expect([cut.roles, cut.outcome]).toEqual(["leader follower alone", "n3 lost contact. n1 is recording. Check-ins work, with no server to take over."]);
  const apart = { reachable: false };
  const split = lasting({ now: 14_000, up: "n1 n2 n3", nodes: { n1: apart, n2: apart, n3: apart }, more: { stale: true } });
  expect([split.roles, split.outcome.slice(0, 36)]).toEqual(["alone alone alone", "The servers cannot reach each other."]);
});

test("the story holds when the clock of the winner differs from that of the page", () => {
  const slow = { ...second, called_at: iso(10_041 - 7000), at: iso(10_057 - 7000) };
  const show = page();
  show({ now: 9900, up: "n1 n2 n3", leader: "n1" });
  show({ now: 10_300, up: "n1 n2 n3", leader: "n2", elections: [first, slow] });
  const shown = show({ now: 12_500, up: "n2 n3", leader: "n2", elections: [first, slow] });
  expect([shown.figure, shown.outcome.slice(0, 27), shown.steps[1]]).toEqual([
    "87 ms without a leader", "n1 went down. n2 took over.", "71 ms n2 noticed and called an election",
  ]);
});

test("the tally names reviews and doubles only if there are some, and is open until it is checked", () => {
  const morning = { sent: 5, accepted: 3, duplicate: 1, review: 0, rejected: 0, waiting: 1, lost: null, doubled: null };
  const read = (m) => tallyOf(m, words).terms.map(({ sign, value, name }) => `${sign} ${value} ${name}`).join(" ").trim();
  expect(read(morning)).toBe("5 sent = 3 recorded + 1 second tap + 1 waiting");
  expect(read({ ...morning, review: 1, waiting: 0 })).toContain("+ 1 in review + 0 waiting");
  expect(tallyOf(morning, words).loss.tone).toBe("plain");
  expect(tallyOf({ ...morning, lost: 0, doubled: 1, compared: 3, checked: ["n1"] }, words).loss).toEqual({
    value: "0 lost, 1 twice", name: "3 checked on n1", tone: "bad",
  });
});

test("a page without any contact links to the nodes, except behind a load balancer", () => {
  vi.stubGlobal("location", { origin: "https://school.test" });
  const view = { node_id: "n1", elections: [], nodes: [{ id: "n1", http: "http://n1.test:8080" }] };
  const summary = summarize(new Map([["n1", { view, at: 0, answers: false }]]), new Set());
  const link = (isProxied) => cardsOf({ summary, faults: [], isProxied }, undefined, words)[0].href;
  expect([link(false), link(true)]).toEqual(["http://n1.test:8080/cluster", ""]);
});

test.each([
  ["ended", 9100], ["ended", 10_050], ["ended", 10_900], ["frozen", 9100], ["frozen", 10_900],
])("a fault that the demo reports after the election keeps the election and the figure: %s at %i", (kind, at) => {
  const show = page();
  const state = { up: "n2 n3", leader: "n2", elections: [first, second] };
  show({ now: 9000, up: "n1 n2 n3", leader: "n1", morning: { faults: [] } });
  const before = show({ ...state, now: 10_300, morning: { faults: [] } });
  const after = show({ ...state, now: 11_500, morning: { faults: [fault("n1", kind, at)] } });
  for (const { figure, outcome, steps } of [before, after]) {
    expect(figure).toBe("87 ms without a leader");
    expect(outcome).toContain("n2 took over.");
    expect(steps.slice(0, -1)).toEqual([
      expect.stringMatching(/^0 ms n1, the leader,/), "71 ms n2 noticed and called an election", "87 ms n2 became the leader of term 3",
    ]);
  }
});

test("a freeze keeps its exact time, and so does a second one soon after the election", () => {
  const show = (...faults) => page()({ now: 12_000, up: "n2 n3", leader: "n2", elections: [first, second], morning: { faults } });
  expect(show(fault("n1", "frozen", 10_000)).figure).toBe("57 ms without a leader");
  expect(show(fault("n1", "frozen", 10_000, 10_500), fault("n1", "frozen", 11_500)).outcome).toContain("n1 froze. n2 is recording.");
});

test("a leader that the demo has cut off is neither down nor the leader", () => {
  const show = page();
  const cut = fault("n1", "cut", 10_000);
  expect(show({ now: 10_020, up: "n1 n2 n3", leader: "n1", morning: { faults: [cut] } }).roles).toBe("cut follower follower");

  const state = { up: "n1 n2 n3", leader: "n2", elections: [first, second] };
  const during = show({ ...state, now: 11_000, morning: { faults: [cut] } });
  expect(during.outcome).toContain("n1 lost contact. n2 took over.");
  expect([during.steps[0], during.steps.at(-1)]).toEqual(["0 ms n1, the leader, was cut off", "next Reconnect n1 and watch it catch up"]);

  const after = show({ ...state, now: 15_000, morning: { faults: [{ ...cut, until: 14_000 }] } });
  expect(after.roles).toBe("follower leader follower");
  expect(after.steps.join()).toContain("n1 was reconnected");
});

test("a cut outlasts a restart of its node", () => {
  const roles = (up, kill) => page()({ now: 20_000, up, leader: "n1", morning: { faults: [fault("n3", "cut", 10_000), kill] } }).roles;
  expect(roles("n1 n2", fault("n3", "killed", 12_000))).toBe("leader follower down");
  expect(roles("n1 n2 n3", fault("n3", "killed", 12_000, 14_000))).toBe("leader follower cut");
});

test("after two elections, the headline and the story name the same successor", () => {
  const third = { term: 4, leader: "n3", former: "n2", at: iso(10_900), leaderless_ms: 200 };
  const morning = { faults: [fault("n1", "killed", 10_000)] };
  for (const last of [third, { ...third, called_at: iso(10_880) }]) {
    const shown = page()({ now: 14_000, up: "n2 n3", leader: "n3", elections: [first, second, last], morning });
    expect(shown.outcome).toContain("n1 went down. n3 took over.");
    expect(shown.steps.slice(2, 4)).toEqual(["57 ms n2 became the leader of term 3", "900 ms n3 became the leader of term 4"]);
  }
});

test("an outage keeps its length after servers are added or removed, also on a page that is opened later", () => {
  const faults = [fault("n2", "killed", 10_000, 85_000), fault("n3", "killed", 10_000, 85_000), fault("n1", "killed", 80_800, 90_000)];
  const won = { term: 5, leader: "n3", called_at: iso(86_200), at: iso(86_300), leaderless_ms: 700 };
  const nodes = { n1: { started_at: iso(89_900) }, n4: { started_at: iso(95_000) }, n5: { started_at: iso(96_000) } };
  const shown = (show, now, up) => show({ now, up, ids: up.split(" "), leader: "n3", elections: [first, won], nodes, morning: { faults } }).figure;

  const open = page();
  const figures = [shown(open, 91_000, "n1 n2 n3"), shown(open, 97_000, "n1 n2 n3 n4 n5"), shown(open, 98_000, "n1 n3 n4 n5")];
  expect([...figures, shown(page(), 97_000, "n1 n2 n3 n4 n5")]).toEqual(Array(4).fill("76.3 s without a leader"));
});
