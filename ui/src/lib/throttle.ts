/**
 * throttled returns a function that sends an event to the parts of the page, at most once in a time. After a pause, the
 * first call waits only for the time first. With a part, the event goes only to that part, whose data-pace replaces ms.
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
