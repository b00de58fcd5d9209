// The sign-in page. The names of a class leave the phone with the session, also if another device has ended that.
import { forgetClasses } from "./lib/classes";

forgetClasses();
