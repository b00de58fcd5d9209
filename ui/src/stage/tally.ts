// Counts the check-ins of the demo's simulated school morning as an equation, such as "500 sent = 480 accepted + 15
// duplicates + 5 waiting". It also states how many are lost or stored twice, once the demo has compared the nodes.
import type { Morning } from "./demo";
import type { Words } from "./words";

export interface Tally {
  terms: Array<{ sign: string; value: string; name: string; tone: string }>;
  loss: { value: string; name: string; tone: "good" | "bad" | "plain" };
}

export function tallyOf(m: Morning, words: Words): Tally {
  const term = (sign: string, n: number, name: string, tone = ""): Tally["terms"] => [{ sign, name, tone, value: words.number(n) }];
  const terms = [
    ...term("", m.sent, words.text("stage.sent")),
    ...term("=", m.accepted, words.text("stage.accepted")),
    ...term("+", m.duplicate, words.count("stage.duplicate", m.duplicate)),
    ...(m.review ? term("+", m.review, words.text("stage.review")) : []),
    ...(m.rejected ? term("+", m.rejected, words.text("stage.rejected")) : []),
    ...term("+", m.waiting, words.text("stage.held"), m.gap?.over === false && m.waiting ? "kept" : ""),
  ];
  if (m.lost === null) return { terms, loss: { value: words.text("stage.unchecked"), name: words.text("stage.for_loss"), tone: "plain" } };

  const value = m.doubled ? words.text("stage.doubled", m.lost, m.doubled) : words.text("stage.lost", m.lost);
  return { terms, loss: { value, name: words.text("stage.checked", m.compared, (m.checked ?? []).join(", ")), tone: m.lost || m.doubled ? "bad" : "good" } };
}
