// The staff's check-in page lacks more.ts, and still sends the forms that wait.
import { loadFormsIfAny } from "./lib/formloader";

loadFormsIfAny();
