/**
 * optional uses a part of the browser that the page can do without, such as its storage or a WebSocket. A browser may
 * lack it, refuse it, or throw at the mere mention of its name. The result is then undefined, or a rejected promise that
 * the caller may ignore.
 */
export function optional<T>(use: () => T): T | undefined {
  try {
    const result = use();
    Promise.resolve(result).catch(console.warn);
    return result;
  } catch (error) {
    return void console.warn(error);
  }
}
