/** add appends an SVG element. */
export function add(into: Element, type: string, attributes: Record<string, string | number>, text = ""): SVGElement {
  const element = document.createElementNS("http://www.w3.org/2000/svg", type) as SVGElement;
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  element.textContent = text;
  into.append(element);
  return element;
}

export const isStill = (): boolean => matchMedia("(prefers-reduced-motion: reduce)").matches;

/** framesOf returns an easing with 25 pictures a second. A school's PC may have to draw them without a graphics card. */
export const framesOf = (duration: number): string => `steps(${Math.ceil(duration / 40)})`;
