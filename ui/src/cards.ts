// The page that tests a card reader: the user scans a known card, from which the server learns the reader's number
// format. The page submits the first scan, even one that looks incomplete, because the server accepts only the number
// of a card that it has stored.
import { onScan } from "./lib/reader";

const field = document.querySelector("#card") as HTMLInputElement;
let sent = false;

onScan(field, ({ text }) => {
  if (sent) return;
  sent = true;
  field.value = text;
  field.form?.submit();
});
