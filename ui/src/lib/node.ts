/**
 * isFromNode reports whether a response comes from hadir, and not from a proxy, a tunnel or a hotspot's sign-in page.
 */
export const isFromNode = (response: Response): boolean => response.headers.has("X-Hadir-Node");
