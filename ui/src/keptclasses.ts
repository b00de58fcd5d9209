// A teacher's daily pages renew the classes for a roll call without a signal.
import { refreshClasses } from "./lib/classes";

refreshClasses().catch((error: unknown) => console.warn("cannot keep the classes on this phone", error));
