import type { Words } from "./words";

/** quorumOf states how many voters must store a record, and how many failures that allows. */
export function quorumOf(voters: number, words: Words): string {
  const quorum = Math.floor(voters / 2) + 1;
  const spare = voters - quorum;
  const size = words.text("stage.quorum", quorum, voters);
  if (spare === 0) return `${size} ${words.text("stage.none")}`;
  // An even number of voters survives no more failures than one voter fewer, and the text says so.
  const isEven = voters % 2 === 0;
  const tolerance = isEven ? words.count("stage.tolerates.even", spare, words.spelled(voters - 1)) : words.count("stage.tolerates", spare);
  return `${size} ${tolerance}`;
}
