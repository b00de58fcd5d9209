// What scripts, style sheets and headers may use although the oldest browsers lack it, each with what happens there.
// Add a feature only if its use is guarded, or if the page works without it.
export const optional = new Map(Object.entries({
  // Scripts.
  "navigator.storage": "the browser may evict the data",
  ".persist": "the browser may evict the data",
  "navigator.vibrate": "no vibration",
  "navigator.wakeLock": "the manual says how to keep the screen on",
  ".requestFullscreen": "the button does nothing",
  ".fullscreenElement": "the button does nothing",
  ".exitFullscreen": "the button does nothing",
  ".showModal": "the link opens its page",
  ".submitter": "the plain form is sent",
  ".toReversed": "Alpine only passes our calls on, and tsc forbids those",
  ".toSorted": "Alpine only passes our calls on, and tsc forbids those",
  ".toSpliced": "Alpine only passes our calls on, and tsc forbids those",
  "BarcodeDetector": "the library reads the pictures",
  "BarcodeDetector.getSupportedFormats": "the library reads the pictures",
  "FinalizationRegistry": "zxing-wasm looks for it first",
  "Symbol.dispose": "zxing-wasm looks for it first",
  ".resizable": "zxing-wasm takes its absence for false",
  ".role": "a field of ours",
  ".sync": "a field of ours",

  // Headers.
  "Cross-Origin-Opener-Policy": "a window that has opened a page keeps its handle, and can still read nothing",
  "immutable": "a reload asks for the assets again",

  // Layout.
  ":has": "the layout for phones stays, and fields that do not apply are visible",
  "@supports selector": "the layout for phones stays",
  "@container": "the icons of the menu stay with very large text",
  "container-type": "the icons of the menu stay with very large text",
  "@media scripting": "the button for printing shows without scripts, too",
  ":fullscreen": "the menu stays",
  "dvh": "the build adds vh",
  "overflow-wrap: anywhere": "the build adds break-word",
  "gap in flex": "less space, before Chrome 84",
  "column-gap in flex": "less space, before Chrome 84",
  "row-gap in flex": "less space, before Chrome 84",
  "flex: min-content": "the items keep their own width",
  "aspect-ratio": "the content has that ratio",
  "contain": "slower drawing",

  // Decoration.
  ":focus-visible": "the browser's own outline",
  "::backdrop": "the browser's own backdrop",
  "accent-color": "the browser's own colour",
  "color-scheme": "light controls on a dark page",
  "cursor: pointer": "touch screens have no cursor",
  "font-family: ui-monospace": "monospace follows",
  "forced-color-adjust": "the browser has no forced colours",
  "overscroll-behavior": "the page behind scrolls on",
  "user-select": "the build adds the prefix",
  "scale": "no animation",
  "translate": "no animation",

  // Print.
  "@page": "the browser's own margins",
  "page": "a wide sheet stays readable upright",
  "size": "a wide sheet stays readable upright, and a hint asks to turn the paper",
  "break-after: avoid": "a heading may end a page, and signatures may start one",
  "print-color-adjust": "the build adds the prefix",
}));
