// The page that tests a card reader. It submits the first scan, even one that looks incomplete: the server accepts only
// the number of an enrolled card.
import { onScan } from "./lib/reader";

const field = document.querySelector("#card") as HTMLInputElement;
let sent = false;

onScan(field, ({ text }) => {
  if (sent) return;
  sent = true;
  field.value = text;
  field.form?.submit();
});
