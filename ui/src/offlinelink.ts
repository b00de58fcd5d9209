// The offline check-in page links to the roll call, if this phone has stored a class whose roll call can be taken now.
import { keptClasses, openRolls } from "./lib/classes";

const classes = keptClasses();
const [roll] = classes ? openRolls(classes.rolls, Date.now() + classes.ahead) : [];
if (roll) Object.assign(document.querySelector("#offline-roll") as HTMLElement, { href: roll.url, hidden: false });
