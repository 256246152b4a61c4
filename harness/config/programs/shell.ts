/** Splits shell text into simple commands. It is approximate: all branches count, and nothing is executed. */

export interface SimpleCommand {
  readonly words: readonly string[];
  /** The targets of `>` and `>>`. */
  readonly written: readonly string[];
}

const token = /#.*|\d*>[>&|]?|<+|[\n;&|()]|(?:'[^']*'|"(?:\\[\s\S]|[^"\\])*"|\\.|[^\s;&|()<>'"\\])+/g;

/** A command substitution becomes the variable `$_`, because it is usually a directory, as in `$(dirname "$0")/server`. */
export function simpleCommands(text: string): SimpleCommand[] {
  let plain = text.replaceAll(/\\\r?\n/g, ' ').replaceAll(/`[^`\n]*`/g, '$$_');
  for (let depth = 0; depth < 3; depth++) plain = plain.replaceAll(/\$\([^()]*\)/g, '$$_');
  const commands = [{ words: [] as string[], written: [] as string[] }];
  let isTarget = false;
  for (const [word] of plain.matchAll(token)) {
    const { words, written } = commands.at(-1)!;
    if (/^[\n;&|()]$/.test(word)) commands.push({ words: [], written: [] });
    else if (!/^(#|<|\d*>)/.test(word)) (isTarget ? written : words).push(unquoted(word));
    isTarget = /^\d*>[>|]?$/.test(word);
  }
  return commands.filter(({ words }) => words.length > 0);
}

const unquoted = (word: string): string =>
  word.replaceAll(
    /'([^']*)'|"((?:\\[\s\S]|[^"\\])*)"|\\(.)/g,
    (_, single, double, escaped) => single ?? double ?? escaped,
  );

/** Replaces known variables and those with a default. Any other becomes `$_`. */
export const expanded = (word: string, variables: Readonly<Record<string, string>>): string =>
  word.replaceAll(/\$(?:(\w+)|\{(\w+)(?::?[-=]([^}]*)|([^}]*))\})/g, (_, bare, braced, fallback, operation) => {
    const name = bare ?? braced;
    return operation ? '$_' : Object.hasOwn(variables, name) ? variables[name]! : (fallback ?? '$_');
  });
