// The form in which a device, such as the tablet at the gate, is paired with the school by a code. After a server is
// replaced, every device gets this form until a backup is restored. The old pairing is then valid again, so this script
// keeps checking, and returns the device to its page unattended.
import { checkCertificate } from "./lib/certificate";
import { isFromNode } from "./lib/node";
import { refreshInterval, responseTimeout } from "./lib/paired";
import { abortAfter } from "./lib/timeout";

async function leaveIfPaired(): Promise<void> {
  const response = await fetch(location.pathname, { signal: abortAfter(responseTimeout) });
  if (!response.ok || response.redirected || !isFromNode(response)) return;
  const page = new DOMParser().parseFromString(await response.text(), "text/html");
  if (!page.getElementById("pairing")) location.replace(location.pathname);
}

function check(): void {
  void checkCertificate();
  leaveIfPaired().catch((error: unknown) => console.warn("cannot check the pairing", error));
}

addEventListener("online", check);
setInterval(check, refreshInterval);
void checkCertificate();
