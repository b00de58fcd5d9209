// An element with data-when-offline is shown only while the browser has no connection.
export {};

function update(): void {
  for (const hint of document.querySelectorAll<HTMLElement>("[data-when-offline]")) hint.hidden = navigator.onLine;
}

for (const event of ["online", "offline", "pageshow"]) addEventListener(event, update);
update();
