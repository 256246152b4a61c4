/**
 * Reads shell scripts without executing them: exactly, for a simulation, or approximately, to find what they name.
 * shell-quote joins the commands of separate lines, and expands variables before an earlier command can set them.
 */

interface SimpleCommand {
  /** Not yet expanded, since a command may set a variable for the next. */
  readonly words: string[];
  /** The targets of `>` and `>>`. */
  readonly written: string[];
}

export interface ShellContext {
  /** `$0`, `$1` and so on. */
  readonly parameters: readonly string[];
  variable(name: string): string | undefined;
  /** Called for a variable without a value or a default. */
  onUnset(name: string): void;
  refuseSyntax(syntax: string): never;
}

const variable = String.raw`\$(?:\d|\w+|\{\w+(?::?-[^}$"'\\\x60]*)?\})`;
const part = String.raw`'[^']*'|"(?:\\.|[^"\\])*"|\\.|${variable}|[^\s'"\\$;&|<>()\x60*?[]`;
/** Both output streams go to the node's log, so `2>&1` has no effect. */
const ignored = String.raw`[ \t]+|\\\n|#[^\n]*|2>&1`;
const token = new RegExp(String.raw`${ignored}|(&&|[;\n&|()])|\d*>[>&|]?|((?:${part}|[$\x60*?[])+)|.`, 'gs');
/** The start of a token that has an exact interpretation. */
const supported = new RegExp(String.raw`^(?:${ignored}|&&|[;\n]|(?:${part})*)`, 's');
const quotedPart = new RegExp(String.raw`\\[$"\\\x60\n]|${variable}|\$[({@*#?$!-]|\x60`, 'g');

export const isAssignment = (word: string): boolean => /^[a-z_]\w*=/i.test(word);

/** `onOtherSyntax` receives all but sequences, quotes and variables. If it returns, all branches count as commands. */
export function commandsOf(script: string, onOtherSyntax?: (syntax: string) => void): SimpleCommand[] {
  const commands: SimpleCommand[] = [{ words: [], written: [] }];
  let isTarget = false;
  for (const match of script.matchAll(token)) {
    const [text, separator, word] = match;
    const { length } = supported.exec(text)![0];
    if (length < text.length) onOtherSyntax?.(/\S+|./s.exec(script.slice(match.index + length))![0]);
    if (separator !== undefined) commands.push({ words: [], written: [] });
    if (word !== undefined) commands.at(-1)![isTarget ? 'written' : 'words'].push(word);
    if (!/^[ \t]/.test(text)) isTarget = /^\d*>[>|]?$/.test(text);
  }
  return commands.filter(({ words }) => words.length > 0);
}

/** A command substitution becomes the variable `$_`, because it is usually a directory, as in `$(dirname "$0")/server`. */
export function approximateCommands(script: string): SimpleCommand[] {
  let plain = script.replaceAll(/\\\r?\n/g, ' ').replaceAll(/`[^`\n]*`/g, '$$_');
  for (let depth = 0; depth < 3; depth++) plain = plain.replaceAll(/\$\([^()]*\)/g, '$$_');
  return commandsOf(plain);
}

const unquoted = (word: string): string => word.replaceAll(/'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)/gs, '$1$2$3');

/** Quoted text is split too, because it may be a script, as in `concurrently "npm run api"`. */
export const nestedWords = (script: string): string[] =>
  commandsOf(script)
    .flatMap(({ words }) => words)
    .flatMap((word) => (unquoted(word) === word ? word : nestedWords(unquoted(word))));

/** Replaces known variables and those with a default. Any other becomes `$_`. */
export const approximateWord = (word: string, variables: Readonly<Record<string, string>>): string =>
  unquoted(word).replaceAll(/\$(?:(\w+)|\{(\w+)(?::?[-=]([^}]*)|([^}]*))\})/g, (_, bare, braced, fallback, other) => {
    const name = bare ?? braced;
    return other ? '$_' : Object.hasOwn(variables, name) ? variables[name]! : (fallback ?? '$_');
  });

/** An unquoted variable is split at spaces, except in an assignment. */
export function expand(word: string, context: ShellContext, isAssigned = false): string[] {
  if (word === '"$@"') return context.parameters.slice(1);
  if (/^(\w+=)?~/.test(word)) context.refuseSyntax('~');
  const substitute = (text: string): string => {
    if (text[0] === '\\') return text.slice(1).replace('\n', '');
    const [, name, operator, fallback = ''] = /^\$\{?(\w+)(?:(:?-)(.*)\})?/s.exec(text) ?? context.refuseSyntax(text);
    const value = /^\d+$/.test(name!) ? context.parameters[Number(name)] : context.variable(name!);
    if (value === undefined && operator === undefined) context.onUnset(name!);
    return value === undefined || (value === '' && operator === ':-') ? fallback : value;
  };
  const fields: (string | undefined)[] = [];
  const append = (text: string): number => fields.push((fields.pop() ?? '') + text);
  for (const [text] of word.matchAll(new RegExp(part, 'gs'))) {
    if (text[0] === "'") append(text.slice(1, -1));
    else if (text[0] === '"') append(text.slice(1, -1).replace(quotedPart, substitute));
    else if (text[0] === '$' && !isAssigned) {
      const [first, ...others] = substitute(text).split(/[ \t\n]+/);
      if (first) append(first);
      fields.push(...others.map((field) => field || undefined));
    } else append(/^[$\\]/.test(text) ? substitute(text) : text);
  }
  return fields.filter((field) => field !== undefined);
}
