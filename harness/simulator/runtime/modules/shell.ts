/** Splits a shell script into simple commands, with quotes and variables. All other syntax is refused. */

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
const token = new RegExp(String.raw`[ \t]+|\\\n|#[^\n]*|2>&1|(&&|[;\n])|((?:${part})+)|(\S+|.)`, 'gs');
const quotedPart = new RegExp(String.raw`\\[$"\\\x60\n]|${variable}|\$[({@*#?$!-]|\x60`, 'g');

export const isAssignment = (word: string): boolean => /^[a-z_]\w*=/i.test(word);
export const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

/** Returns the words of each command. They are not yet expanded, since a command may set a variable for the next. */
export function commandsOf(script: string, context: ShellContext): string[][] {
  const commands: string[][] = [[]];
  for (const [, separator, word, other] of script.matchAll(token)) {
    if (other !== undefined) context.refuseSyntax(other);
    if (separator !== undefined) commands.push([]);
    if (word !== undefined) commands.at(-1)!.push(word);
  }
  return commands.filter((words) => words.length > 0);
}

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
