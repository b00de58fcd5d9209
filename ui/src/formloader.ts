// A teacher's phone stores the roll calls that it could not send. Most pages send them through more.ts, which the
// check-in page does not load. For staff, that page loads this script instead.
import { loadFormsIfAny } from "./lib/formloader";

loadFormsIfAny();
