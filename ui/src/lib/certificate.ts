// After "Proceed" on a certificate warning, Chromium works for a week, and then fails as if the network were down.
// Until then, the only sign of the missing certificate is that the browser refuses to register a service worker.
import { probeScope } from "./shell";

export type Certificate = "trusted" | "missing";

/**
 * isCertificateError recognizes Chromium's message. A proxy's sign-in page and a browser without storage cause other
 * security errors. Their messages may quote the probe's scope, which contains the word "certificate".
 */
export function isCertificateError({ name, message }: Error): boolean {
  return name === "SecurityError" && message.includes("certificate error");
}

async function probe(): Promise<Certificate | undefined> {
  if (location.protocol !== "https:") return "trusted"; // No certificate is involved.
  try {
    const registration = await navigator.serviceWorker.register("/sw.js", { scope: probeScope });
    await registration.unregister();
    return "trusted";
  } catch (error) {
    console.warn("cannot confirm the certificate", error);
    return isCertificateError(error as Error) ? "missing" : undefined;
  }
}

/** checkCertificate shows or hides the page's notice. It returns undefined if the browser cannot tell, as when offline. */
export async function checkCertificate(): Promise<Certificate | undefined> {
  const certificate = await probe();
  if (certificate) document.getElementById("no-certificate")?.toggleAttribute("hidden", certificate === "trusted");
  return certificate;
}
