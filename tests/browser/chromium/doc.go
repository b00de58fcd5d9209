// Package chromium drives a real Chromium for the browser tests, screenshots and frame measurements. It simulates
// devices with separate storage, and controls their pages, clicks, geolocation and connectivity.
//
// # Invariants
//
//   - Devices share no cookies, storage or service workers.
//   - Calls wait for a condition with a deadline, and never sleep for a fixed time.
//   - JavaScript exceptions and content security policy violations are recorded for tests to check.
package chromium
