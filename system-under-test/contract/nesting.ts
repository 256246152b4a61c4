/** Same limit as for values in a history. Needed because values are compared and printed recursively. */
export const maxNesting = 500;

/** Whether arrays and objects are nested more than `levels` deep. Recursion is bounded by `levels`. */
export const isNestedTooDeeply = (value: unknown, levels = maxNesting): boolean =>
  typeof value === 'object' &&
  value !== null &&
  (levels === 0 || Object.values(value).some((part) => isNestedTooDeeply(part, levels - 1)));

/** The same for text that looks like JSON. Parsing it first would take about 100 bytes per level. */
export function isJsonNestedTooDeeply(text: string, levels = maxNesting): boolean {
  if (text.length <= 2 * levels || !/^\s*[[{]/.test(text)) return false;
  let depth = 0;
  let isInString = false;
  for (let at = 0; at < text.length && depth <= levels; at++) {
    const character = text[at];
    if (character === '\\') at++;
    else if (character === '"') isInString = !isInString;
    else if (isInString) continue;
    else if (character === '[' || character === '{') depth++;
    else if ((character === ']' || character === '}') && --depth === 0) return false;
  }
  return depth > levels;
}
