// The check-in page without a signal leads a teacher to the roll, if this phone has her classes.
import { keptClasses, openRolls } from "./lib/classes";

const classes = keptClasses();
const [roll] = classes ? openRolls(classes.rolls, Date.now() + classes.ahead) : [];
if (roll) Object.assign(document.querySelector("#offline-roll") as HTMLElement, { href: roll.url, hidden: false });
