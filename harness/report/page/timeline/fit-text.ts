/** Pixels, in the font of the canvas. */
export const characterWidth = 6.7;

/** Truncates text to a width in pixels. */
export function fitText(text: string, maxWidth: number): string {
  const characters = Math.floor(maxWidth / characterWidth);
  return text.length <= characters ? text : `${text.slice(0, Math.max(1, characters - 1))}…`;
}

/** Like `fitText`, but keeps the end, in which the names of clients usually differ. */
export function fitEnd(text: string, maxWidth: number): string {
  const characters = Math.floor(maxWidth / characterWidth);
  return text.length <= characters ? text : `…${text.slice(1 - characters)}`;
}
