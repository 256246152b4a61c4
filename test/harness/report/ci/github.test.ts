import { describe, expect, test } from 'vitest';
import { markdownOf } from '../../../../harness/report/ci/markdown.ts';
import type { CiProblem } from '../../../../harness/report/ci/results.ts';
import { annotationsOf, WorkflowCommands } from '../../../../harness/report/ci/workflow-commands.ts';
import { hostileTexts, resultsWith } from './hostile.ts';

interface RunnerCommand {
  readonly command: string;
  readonly properties: string;
  readonly data: string;
}

const registered = ['error', 'warning', 'notice', 'debug', 'set-env', 'add-mask', 'group', 'stop-commands'];

/**
 * The commands that GitHub's runner would parse: `::name props::data` at the start of a line, `##[name props]data`
 * anywhere.
 */
function parseCommands(printed: string): RunnerCommand[] {
  const commands: RunnerCommand[] = [];
  let token: string | undefined;
  for (const line of printed.split(/\r\n|[\r\n]/)) {
    const match = /^\s*::([\w-]+)(?: (.*?))?::(.*)$/.exec(line) ?? /##\[([\w-]+)(?: (.*?))?\](.*)$/.exec(line);
    if (match === null) continue;
    const [, command = '', properties = '', data = ''] = match;
    if (token !== undefined) {
      if (command === token) token = undefined;
    } else if (command === 'stop-commands') token = data;
    else if (registered.includes(command)) commands.push({ command, properties, data });
  }
  return commands;
}

const unescaped = (text: string): string =>
  text
    .replaceAll('%3A', ':')
    .replaceAll('%2C', ',')
    .replaceAll('%0D', '\r')
    .replaceAll('%0A', '\n')
    .replaceAll('%25', '%');

describe('annotations', () => {
  test.each(hostileTexts.map((text, i) => [i, text] as const))(
    'contain hostile text %i without injecting commands',
    async (_, text) => {
      const lines: string[] = [];
      const commands = new WorkflowCommands((line) => lines.push(line));
      lines.push(text);
      await commands.annotate(resultsWith(text));
      const all = parseCommands(lines.join('\n'));
      expect(all).toHaveLength(1);
      const shown = text.replaceAll(/[^\P{Cc}\r\n]/gu, '\ufffd');
      expect(all[0]!.command).toBe('error');
      expect(unescaped(all[0]!.data)).toBe(`${shown}\n${shown}`);
      expect(unescaped(all[0]!.properties)).toBe(`title=${shown}`);
    },
  );

  test('hostile text would inject commands if commands were not stopped', () => {
    expect(parseCommands(hostileTexts[2]).map(({ command }) => command)).toEqual(['error', 'set-env', 'add-mask']);
  });

  test("are capped at GitHub's limit, with the last one counting the rest", () => {
    const problem: CiProblem = {
      verdict: 'violation',
      title: 'lost write',
      text: 'x'.repeat(9000),
      repeat: 'npx faultline',
    };
    const undecided: CiProblem = { ...problem, verdict: 'undecided' };
    const problems = [...Array<CiProblem>(25).fill(problem), ...Array<CiProblem>(10).fill(undecided)];
    const lines = annotationsOf({ ...resultsWith('x'), problems });
    const [errors, warnings] = ['::error ', '::warning '].map((kind) => lines.filter((line) => line.startsWith(kind)));
    expect([errors!.length, warnings!.length]).toEqual([10, 10]);
    expect(errors!.at(-1)).toBe('::error title=x::and 16 more');
    const data = unescaped(parseCommands(lines[0]!)[0]!.data);
    expect(data).toHaveLength(4096);
    expect(data.endsWith('x\nnpx faultline')).toBe(true);
  });
});

describe('the job summary', () => {
  const room = 1024 * 1024;

  test.each(hostileTexts.map((text, i) => [i, text] as const))('escapes markup in hostile text %i', (_, text) => {
    const markdown = markdownOf(resultsWith(text), '3 runs', room)!;
    const own = markdown
      .replaceAll(/&#\d+;/g, '')
      .replaceAll(/<\/?pre>|^### |: 3 runs$|^\*\*|\*\*$|^\|( --- \|)+$|^\| | \| | \|$/gm, '');
    expect(own).toMatch(/^[\p{L}\p{N}\s,\ufffd-]*$/u);
  });

  test('stays within the size limit and counts omitted problems', () => {
    const results = resultsWith('lost');
    const problems = Array<CiProblem>(50).fill({ verdict: 'violation', title: 'lost write', text: 'ü'.repeat(1000) });
    const markdown = markdownOf({ ...results, problems }, '3 runs', 10_000)!;
    expect(Buffer.byteLength(markdown)).toBeLessThanOrEqual(10_000);
    expect(markdown).toMatch(/and 46 more\n$/);
    expect(markdownOf(results, '3 runs', 50)).toBeUndefined();
  });
});
