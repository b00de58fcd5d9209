/** asViewer adds the page's user to the URL of a form. The server then refuses the form in any other user's session. */
export function asViewer(action: string): string {
  const url = new URL(action, location.href);
  url.searchParams.set("viewer", document.body.dataset["viewer"] ?? "");
  return url.pathname + url.search + url.hash;
}
