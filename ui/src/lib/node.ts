/** isFromNode reports whether hadir has made a response. That of a proxy, a tunnel or a hotspot decides nothing. */
export const isFromNode = (response: Response): boolean => response.headers.has("X-Hadir-Node");
