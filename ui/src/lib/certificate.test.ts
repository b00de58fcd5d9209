import { expect, test } from "vitest";
import { isCertificateError } from "./certificate";
import { probeScope } from "./shell";

const chromium = `Failed to register a ServiceWorker for scope ('https://school.test${probeScope}') with script ('https://school.test/sw.js'): `;

test.each([
  [`${chromium}An SSL certificate error occurred when fetching the script.`, true],
  [`${chromium}The script has an unsupported MIME type ('text/html').`, false],
  [`${chromium}The script resource is behind a redirect, which is disallowed.`, false],
  ["Script https://school.test/sw.js load failed", false],
  ["The operation is insecure.", false],
])("the security error %j stands for a missing certificate: %s", (message, isMissing) => {
  expect(isCertificateError(new DOMException(message, "SecurityError"))).toBe(isMissing);
});
