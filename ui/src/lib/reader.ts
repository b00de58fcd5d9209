// A USB reader types the number of a card like a keyboard, faster than a person, and ends with Enter.

const maxGap = 50; // between two characters of a card, in milliseconds
const minLength = 4;

/** keys returns a function that takes each key with its time. That returns the text of a card at its Enter. */
export function keys(): (key: string, at: number) => string | undefined {
  let text = "";
  let last = -Infinity;
  return (key, at) => {
    if (key !== "Enter" && key.length > 1) return undefined; // such as Shift
    const typed = at - last <= maxGap ? text : "";
    last = at;
    text = key === "Enter" ? "" : typed + key;
    return key === "Enter" && typed.length >= minLength ? typed : undefined;
  };
}

/** isCard reports whether the server can read a text in a format, so that an offline kiosk promises nothing false. */
export function isCard(text: string, format: string): boolean {
  const decimal = /^\d+$/.test(text) && Number(text) < 2 ** 32;
  const hex = /^[0-9a-f]{1,8}$/i.test(text);
  return (decimal && !format.startsWith("hex")) || (hex && !format.startsWith("decimal"));
}

/** onCard calls read with each card, wherever the focus is. */
export function onCard(read: (card: string) => void): void {
  const press = keys();
  document.addEventListener("keydown", (event) => {
    const card = event.repeat ? undefined : press(event.key, event.timeStamp);
    if (card === undefined) return;
    event.preventDefault(); // Enter would press the button that has the focus
    read(card);
  });
}
