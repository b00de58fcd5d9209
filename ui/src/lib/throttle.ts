/**
 * throttled returns a function that dispatches an event on the document, at most once in ms milliseconds. After a quiet
 * period, the event follows the call after first milliseconds. If part is given, the event goes only to that element,
 * and its data-pace overrides ms.
 */
export function throttled(type: string, ms: number, first = ms, part?: HTMLElement): (index?: number) => void {
  let timer = 0;
  let latest: number | undefined;
  let nextAt = 0;
  return (index) => {
    latest = index;
    timer ||= setTimeout(() => {
      timer = 0;
      nextAt = performance.now() + Number(part?.dataset["pace"] ?? ms);
      (part ?? document).dispatchEvent(new CustomEvent(type, { detail: latest }));
    }, Math.max(first, nextAt - performance.now()));
  };
}
