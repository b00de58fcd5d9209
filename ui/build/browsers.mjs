// Finds what scripts, style sheets and headers use and the oldest supported browsers lack, by MDN's browser-compat-data.
// It reads the bundles, so it covers libraries, too.
import { parse } from "acorn";
import { full } from "acorn-walk";
import { createRequire } from "node:module";
import postcss from "postcss";
import selectors from "postcss-selector-parser";

const data = createRequire(import.meta.url)("@mdn/browser-compat-data");

/** oldest are the oldest supported browsers. docs/school/phones.md names them. */
const oldest = { chrome_android: 80, safari_ios: 15 };

/** target is oldest for esbuild, which rewrites newer syntax. */
export const target = ["es2020", `chrome${oldest.chrome_android}`, `ios${oldest.safari_ios}`];

/** isSupported reports whether all of the oldest browsers have a feature, without a prefix or a flag. */
function isSupported({ __compat }) {
  return Object.entries(oldest).every(([browser, version]) =>
    [__compat.support[browser]].flat().some((s) => {
      const since = parseFloat(String(s.version_added).replace("≤", ""));
      return since <= version && !(parseFloat(s.version_removed) <= version) && !s.prefix && !s.alternative_name && !s.flags;
    }));
}

const lacks = (feature) => feature?.__compat !== undefined && !isSupported(feature);

/** own returns a subfeature. Names such as constructor must not find those of Object. */
const own = (feature, name) => (feature && Object.hasOwn(feature, name) ? feature[name] : undefined);

const globalOf = (name) => own(data.api, name) ?? own(data.javascript.builtins, name) ?? own(data.api.Window, name);

/** members has the features of all interfaces by name. A bundle has no types, so a name stands for all of them. */
const members = new Map();
for (const [title, owner] of [...Object.entries(data.api), ...Object.entries(data.javascript.builtins)]) {
  const isReachable = !lacks(owner) || (/(Event|Element)$/.test(title) && !owner.__compat.status?.experimental);
  for (const [name, feature] of Object.entries(owner)) {
    if (feature.__compat?.status?.standard_track) members.set(name, [...(members.get(name) ?? []), { feature, isReachable }]);
  }
}

/**
 * isNewMember reports whether a name exists only in newer browsers. A member of an interface that is itself new does
 * not count, because the script has to reach it by a name that does. Events and elements come unasked.
 */
function isNewMember(name) {
  const all = (members.get(name) ?? []).filter(({ isReachable }) => isReachable);
  return all.length > 0 && all.every(({ feature }) => lacks(feature));
}

/** newInScript returns the names of the globals and members that are too new. Newer syntax is an error. */
export function newInScript(code) {
  const found = new Set();
  const used = new Set();
  const defined = new Set(); // by the script itself: its own fields may have the name of a new member
  full(parse(code, { ecmaVersion: 2020, sourceType: "module" }), (node) => {
    if (node.type === "Identifier" && lacks(globalOf(node.name))) found.add(node.name);
    if (node.type === "Property" || node.type === "MethodDefinition") defined.add(node.key.name);
    const method = node.type === "CallExpression" ? node.callee.property?.name : undefined;
    if (own(data.javascript.builtins.Array, method) && isNewMember(method)) found.add(`.${method}`); // such as at
    if (node.type !== "MemberExpression" || node.computed) return;
    const { name } = node.property;
    const owner = node.object.name === "navigator" ? data.api.Navigator : globalOf(node.object.name);
    const member = own(owner, `${name}_static`) ?? own(owner, name);
    if (lacks(member)) found.add(`${node.object.name}.${name}`);
    if (["window", "self", "globalThis"].includes(node.object.name) && lacks(globalOf(name))) found.add(name);
    else if (!member && isNewMember(name)) used.add(name);
  });
  for (const name of used) if (!defined.has(name)) found.add(`.${name}`);
  return [...found];
}

/** functions has the features of CSS functions by name. */
const functions = new Map();
(function collect(types) {
  for (const [name, feature] of Object.entries(types)) {
    if (feature.__compat?.description?.includes(`${name}()`)) functions.set(name, feature);
    if (name !== "__compat") collect(feature);
  }
})(data.css.types);

const units = [
  [/\d[dsl]v(h|w|i|b|min|max)\b/, "dvh", data.css.types.length.viewport_percentage_units_dynamic],
  [/\dcq(h|w|i|b|min|max)\b/, "cqi", data.css.types.length.container_query_length_units],
  [/\dr?lh\b/, "lh", data.css.types.length.lh],
];

/** newInStyle returns the at-rules, selectors, properties, values and units that are too new. */
export function newInStyle(code) {
  const found = new Set();
  const note = (name, feature) => lacks(feature) && found.add(name);
  const { css } = data;
  const notePseudo = (pseudo) => {
    note(pseudo.value, own(css.selectors, pseudo.value.replace(/^:+/, "")));
    const isList = pseudo.length > 1 || pseudo.first?.length > 1;
    if (pseudo.value === ":not" && isList) note(":not(a, b)", css.selectors.not.selector_list);
  };
  postcss.parse(code).walk((node) => {
    if (node.type === "atrule") {
      note(`@${node.name}`, own(css["at-rules"], node.name));
      for (const word of node.params.match(/[a-z-]+/g) ?? []) note(`@${node.name} ${word}`, own(css["at-rules"][node.name], word));
    } else if (node.type === "rule") {
      const dropped = /:has\b|:fullscreen/.exec(node.selector); // with its rule, whatever else that needs
      if (dropped) found.add(dropped[0]);
      else selectors((list) => list.walkPseudos(notePseudo)).processSync(node.selector);
    } else if (node.type === "decl") {
      const property = own(css.properties, node.prop);
      note(node.prop, property);
      note(`${node.prop} in flex`, own(property, "flex_context"));
      for (const [, word, call] of node.value.matchAll(/([a-z][a-z-]*)(\()?/g)) {
        if (call) note(`${word}()`, functions.get(word));
        else if (!lacks(property)) note(`${node.prop}: ${word}`, own(property, word));
      }
      for (const [pattern, name, feature] of units) if (pattern.test(node.value)) note(name, feature);
    }
  });
  return [...found];
}

/** newInPolicy returns the directives and sources of a Content-Security-Policy that are too new and have no fallback. */
function newInPolicy(policy) {
  const known = data.http.headers["Content-Security-Policy"];
  const directives = new Map(policy.split(";").map((text) => text.trim().split(/\s+/)).map(([name, ...sources]) => [name, sources]));
  const found = [];
  for (const [name, sources] of directives) {
    const directive = own(known, name);
    const hasFallback = name === "worker-src" && String(directives.get("child-src")) === String(sources);
    if (!directive || (lacks(directive) && !hasFallback)) found.push(name);
    for (const source of sources) {
      const keyword = source.replaceAll("'", "");
      if (lacks(own(known["script-src"], keyword) ?? own(known, keyword))) found.push(source);
    }
  }
  return found;
}

/** newInHeader returns what is too new in a line such as "Name: value": the header, or its directives and attributes. */
export function newInHeader(line) {
  const [name, value = ""] = line.split(/: (.*)/);
  if (name === "Content-Security-Policy") return newInPolicy(value);
  const header = own(data.http.headers, name);
  if (lacks(header)) return [name];
  return value.split(/[;,] */).filter((part) => {
    const [attribute, choice] = part.split("=");
    return lacks(own(header, attribute)) || lacks(own(own(header, attribute), choice));
  });
}
