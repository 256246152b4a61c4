/** Markdown in which keys, values and names cannot become markup or trigger mentions. */
import { printable } from '../../support/printable.ts';

export type Part =
  | { readonly heading: string; readonly level: 3 | 4 }
  | { readonly prose: string }
  | { readonly list: readonly string[] }
  /** With `summary`, the block is collapsed. */
  | { readonly code: string; readonly language: 'text' | 'sh'; readonly summary?: string };

/** The limit of a GitHub issue. */
export const maxIssueLength = 65_536;

/** If the text would be too long, its longest parts are shortened, and say so. */
export function markdown(parts: readonly Part[], maxLength = maxIssueLength): string {
  for (let maxPartLength = maxLength; ; maxPartLength = Math.floor(0.8 * maxPartLength)) {
    const texts = parts.map((part) => render(part, maxPartLength)).filter((text) => text !== '');
    const text = `${texts.join('\n\n')}\n`;
    // A browser submits each line break as two characters.
    if (text.length + text.split('\n').length <= maxLength || maxPartLength === 0) return text;
  }
}

function render(part: Part, maxLength: number): string {
  const inline = (text: string): string => escapeMarkdown(shortened(printable(text), maxLength));
  if ('heading' in part) return `${'#'.repeat(part.level)} ${inline(part.heading)}`;
  if ('prose' in part) return inline(part.prose);
  if ('list' in part) {
    const items = shortened(part.list.map((item) => printable(item).replaceAll('\n', ' ')).join('\n'), maxLength);
    return items === '' ? '' : items.replaceAll(/^.*$/gm, (item) => `- ${escapeMarkdown(item)}`);
  }
  const code = block(shortened(printable(part.code), maxLength), part.language);
  if (part.summary === undefined || code === '') return code;
  const summary = escapeHtml(printable(part.summary).slice(0, 200));
  return `<details><summary><code>${summary}</code></summary>\n\n${code}\n\n</details>`;
}

/** Keeps whole lines if it can. */
function shortened(text: string, maxLength: number): string {
  if (text.length <= maxLength) return text;
  const lineEnd = text.lastIndexOf('\n', maxLength);
  const kept = text.slice(0, lineEnd > maxLength / 2 ? lineEnd : maxLength).replace(/\p{Cs}$/u, '');
  return `${kept}\n… (${text.length - kept.length} more characters do not fit into an issue)`;
}

/** Formats `@user` and `#123` as code, so that issue trackers do not link them. */
const escapeMarkdown = (text: string): string =>
  text
    .trim()
    .replaceAll(/(?:[@#][\w/-]+)+|[\\`*_[\]<>&|~#$]|\s*\n\s*/g, (found) =>
      /^\s/.test(found) ? ' ' : found.length > 1 ? `\`${found}\`` : `\\${found}`,
    )
    // These would start a list or a rule.
    .replace(/^[-+]|(?<=^\d+)[.)](?= |$)/, '\\$&');

const escapeHtml = (text: string): string => text.replaceAll(/[&<>\n]/g, (found) => `&#${found.charCodeAt(0)};`);

/** The fence is longer than any in the text. */
function block(text: string, language: string): string {
  if (text === '') return '';
  const longest = (text.match(/`+/g) ?? []).reduce((max, { length }) => Math.max(max, length), 2);
  const fence = '`'.repeat(longest + 1);
  return `${fence}${language}\n${text}\n${fence}`;
}
