// The tones that a card scan causes, so that the teacher at the gate need not look at the tablet's screen.
import { optional } from "./optional";

/** Each beep has its frequency in hertz, its start and its length in seconds. */
const beeps = {
  pass: [[1320, 0, 0.12]],
  late: [[660, 0, 0.15], [660, 0.25, 0.15]],
  stop: [[220, 0, 0.7]],
} as const;

export type Tone = keyof typeof beeps;

let audio: AudioContext | undefined;

/** play plays a tone. Browsers allow that only after a key press or a touch; a card reader's keys count. */
export function play(tone: Tone): void {
  optional(() => sound(tone));
}

function sound(tone: Tone): void {
  audio ??= new AudioContext();
  void audio.resume().catch(console.warn);
  for (const [frequency, start, length] of beeps[tone]) {
    const beep = new OscillatorNode(audio, { frequency, type: "triangle" });
    beep.connect(audio.destination);
    beep.start(audio.currentTime + start);
    beep.stop(audio.currentTime + start + length);
  }
}
