// The check-in page does not load more.ts. For staff, this script makes it send the roll calls that wait on this phone.
import { loadFormsIfAny } from "./lib/formloader";

loadFormsIfAny();
