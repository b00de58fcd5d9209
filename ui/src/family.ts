// The only JavaScript of the guardians' pages. It removes the children from the other tabs after a sign-out.
import { announceSignOut, clearOnSignOut } from "./lib/tabs";

if (document.querySelector("[data-signed-out]")) announceSignOut("guardian");
else clearOnSignOut("guardian", "/family");
