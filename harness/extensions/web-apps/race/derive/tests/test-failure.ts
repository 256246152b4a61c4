/** Finds the first failure in the output of a test command. Its last lines are only the runner's totals. */
import { stripVTControlCharacters } from 'node:util';
import { exitMessage } from '../../../../../environments/cluster/node-log.ts';
import { oneLine } from '../../../../../support/terminal.ts';

/** The beginning of the reason that reports a failed command. */
export const commandEnded = 'the command ended with';

/** Passing tests log errors too, so a message counts only below the heading of a failure. */
interface Report {
  readonly heading: RegExp;
  readonly message: RegExp;
}

const error = /^\s*[\w.:]*(Error|Exception|error)\b( \[\w+\])?:/;
const anyText = /\S/;

const reports: Readonly<Record<string, Report>> = {
  jest: { heading: /^\s*● (?!Console$|Deprecation Warning|Validation Warning)/, message: anyText },
  vitest: { heading: /^⎯+ (Failed Tests|Failed Suites|Unhandled Errors|Startup Error)/, message: error },
  mocha: { heading: /^\s*\d+ failing$/, message: error },
  playwright: { heading: /^\s*1\) .* › /, message: error },
  nodeTest: { heading: /^✖ failing tests:/, message: error },
  tap: { heading: /^\s*not ok \d+/, message: /^\s*error: / },
  pytest: { heading: /^=+ (FAILURES|ERRORS) =+$/, message: /^E {2}/ },
  unittest: { heading: /^={70}$/, message: /^(?!FAIL: |ERROR: |Traceback )[\w.]+(:|$)/ },
  minitest: { heading: /^\s*(\d+\) )?(Failure|Error):$/, message: /^(?!\S+#test_)\S/ },
  rspec: { heading: /^Failures:$/, message: /^\s*Failure\/Error:/ },
};

/** A stack, an excerpt of the source, a diff, a rule, or the fields of TAP. */
const afterMessage =
  /^\s*(at |❯ |# |>? ?\d+ ?\||[-+] ([Ee]xpected|actual)\b|[-=_⎯]{5}|(code|name|stack): )|^\s*\S+:\d+(:|$)/;
const maxLines = 4;
const maxLength = 300;

/** Empty if there is no output. `redact` runs before the cut, since it would not recognize a part of a secret. */
export function failureIn(output: string, redact: (text: string) => string): string {
  const lines = stripVTControlCharacters(output)
    .split(/\r?\n/)
    .filter((line) => line.trim() !== '');
  const message = oneLine(redact(reportedIn(lines) ?? exitMessage(output)).replaceAll(/\s+/g, ' ')).trim();
  return message.length > maxLength ? `${message.slice(0, maxLength)}…` : message;
}

function reportedIn(lines: readonly string[]): string | undefined {
  for (const { heading, message } of Object.values(reports)) {
    const headingAt = lines.findIndex((line) => heading.test(line));
    const start = headingAt < 0 ? -1 : lines.findIndex((line, at) => at > headingAt && message.test(line));
    if (start < 0) continue;
    const excerpt = lines.slice(start, start + maxLines);
    const end = excerpt.findIndex((line, at) => at > 0 && afterMessage.test(line));
    return excerpt
      .slice(0, end < 0 ? undefined : end)
      .map((line) => line.replace(/^E {2,}|^\s*error: \|-$/, ''))
      .join('\n');
  }
  return undefined;
}
