// The script of the pages that the staff open every day: the home page, a class, its roll call, the lessons and the
// front desk. Such a page loads it instead of more.ts, guard.ts and roll.ts, so that it downloads their common modules
// once.
import "./more";
import "./guard";
import "./roll";
import { refreshClasses } from "./lib/classes";

// A page that shows roll calls or lessons updates this phone's copy of the teacher's classes, for offline roll calls.
if (document.querySelector("#rolls-page")) {
  refreshClasses().catch((error: unknown) => console.warn("cannot keep the classes on this phone", error));
}

// The bundle contains this module, so the import only runs it.
if (document.querySelector(".toast")) void import("./lib/liverows");
