// The pages that a teacher opens every day update this phone's copy of her classes, for offline roll calls.
import { refreshClasses } from "./lib/classes";

refreshClasses().catch((error: unknown) => console.warn("cannot keep the classes on this phone", error));
