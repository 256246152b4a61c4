/** A message may name only flags and fields that its reader has. */

import { describe, expect, test } from 'vitest';
import yargs from 'yargs';
import { z } from 'zod';
import { readHistory } from '../../../checkers/history/format.ts';
import { parseCampaign } from '../../../harness/campaign/planning/campaign-file.ts';
import { commands } from '../../../harness/cli/commands.ts';
import { systemFields } from '../../../harness/config/system-fields.ts';
import { undecidedReasonsOf } from '../../../harness/report/data/undecided.ts';
import { conclude } from '../../../harness/run/verdict/conclude.ts';
import { finalCheckers } from '../../../harness/run/verdict/final-operations.ts';
import { adviseFor, flagsOf, type SettingName, setting, settings } from '../../../harness/support/settings.ts';
import { builtInWorkload } from '../../../harness/workloads/built-in-workload.ts';
import { workloadNamed } from '../../../harness/workloads/catalogue.ts';
import { parseWorkload } from '../../../harness/workloads/workload-file.ts';
import { systemFileSchema } from '../../../system-under-test/define/yaml/format.ts';
import { findingsBy } from '../store/sample-run.ts';
import { type Message, messages, messagesIn } from './messages.ts';

const flags = new Map<string, readonly string[]>();
for (const { usage, load } of commands) {
  const help = await (await load()).options(yargs([])).getHelp();
  const own = Array.from(help.matchAll(/^ +(?:-\w, )?--([\w-]+)/gm), ([, name]) => name!);
  flags.set(usage.split(' ')[0]!, [...own, 'config']);
}

const withJobs = ['campaign', 'crash', 'simulate', 'race', 'scorecard'];
const withRuns = ['run', 'replay', 'maelstrom', ...withJobs];
const withNodes = [...withRuns, 'system'];

/**
 * The commands that can print the messages of a file; the first match counts. Any command that starts nodes can print
 * those of the other files.
 */
const readers: readonly (readonly [RegExp, readonly string[]])[] = [
  // Scripts and arguments of other programs.
  [/\/(ssh\/script|inside|package)\/|\/network\/chains|\/services\/\w+\/descriptor|\/init\/(?!init|cluster)/, []],
  // A template and a style sheet.
  [/\/(starting-config|web-apps\/report\/styles)\.ts$/, []],
  // These describe the command that they name.
  [/^harness\/cli\/(advice|bugs|commands|help|lists?|systems)\.ts|\/starting-file\.ts$/, []],
  [/^harness\/extensions\/[\w-]+\/index\.ts/, []],
  // These repeat flags that the user gave.
  [/^harness\/cli\/(ignored-settings|repeated-options)\.ts/, ['run']],
  [/^harness\/cli\/(check\/|history-path)|^checkers\/history\//, ['check']],
  // Only a history from another tool lacks invocations.
  [/^checkers\/(linearizability\/linearizability|transactions\/transactions)\.ts/, ['check']],
  [/\/maelstrom\/cli\/inferred-model/, ['check']],
  [/\/maelstrom\/cli\//, ['maelstrom']],
  [/\/init\//, ['init']],
  [/^harness\/cli\/export-issue/, ['export']],
  [/^harness\/cli\/keep-run/, ['keep']],
  [/^harness\/cli\/run-options/, ['run', 'crash', 'simulate', 'replay']],
  [/\/simulation\/(cli\/(blind-)?scorecard|scorecard\/)/, ['scorecard']],
  [/\/simulation\/(cli|seeds|soak)\/|\/overview\/page\/soaks|\/shrunk-run\.ts/, ['simulate']],
  [/\/config\/crash-point|\/crash-points\/run\//, ['run', 'crash']],
  [/\/crash-points\//, ['crash']],
  [/\/web-apps\/(cli\/|race\/derive\/|campaign\/race-(command|kind))/, ['race']],
  [/^harness\/campaign\/(plan\.ts|planning\/|summary\/)/, ['campaign']],
  [/\/fleets\/worker-command/, ['worker']],
  [/^harness\/(cli\/execution|campaign\/resume\/|extensions\/fleets\/)/, withJobs],
  [/^harness\/cli\/(resolve-schedule|replay-rate|replay-shrink)/, ['replay']],
  [/^harness\/(cli|run)\/system-check/, ['system']],
  [/^harness\/cli\/serve\//, ['serve']],
  [/^harness\/environments\/(compose|docker|services|ssh)\//, withNodes.filter((name) => name !== 'simulate')],
  ...[...flags.keys()].map((name) => [new RegExp(`^harness/cli/${name}\\.ts`), [name]] as const),
];

const flagPattern = /(?<![\w-])--[a-z]/;
const otherProgram = /\b(npm|node|docker run|apt-get|psql|Jest|test had) |\.\/server/;
const flagsOfNode = ['max-old-space-size', 'require', 'import', 'env-file'];

const has = (command: string, flag: string): boolean =>
  [flag, flag.replace(/^no-/, '')].some((name) => flags.get(command)!.includes(name));

function wrongFlags({ file, text }: Message): string[] {
  const printers = readers.find(([pattern]) => pattern.test(file))?.[1] ?? withNodes;
  if (printers.length === 0) return [];
  const subject = /^(?:…:? |warning: )?--([\w-]+)/.exec(text)?.[1];
  return text.split(/; |\. |\)/).flatMap((clause) =>
    [...clause.matchAll(/(?<![\w-])--([a-z][\w-]*)/g)].flatMap(({ 1: flag, index }) => {
      const before = clause.slice(0, index);
      if (otherProgram.test(before) || flagsOfNode.includes(flag!)) return [];
      const named = [...before.matchAll(/faultline (\w+)/g)].at(-1)?.[1];
      // A message that starts with a flag answers a user who gave that flag.
      const given = printers.filter((command) => subject === undefined || has(command, subject));
      const possible = named !== undefined && flags.has(named) ? [named] : given.length > 0 ? given : printers;
      const lacking = possible.filter((command) => !has(command, flag!));
      return lacking.length === 0 ? [] : [`${file}: ${lacking.join(', ')} lack --${flag}: ${text}`];
    }),
  );
}

describe('flags', () => {
  test('every command that can print a message has the flags in it', () => {
    const all = messages(flagPattern);
    expect(all.length).toBeGreaterThan(100);
    expect(all.flatMap(wrongFlags), 'name the flag with `setting`, or name a whole command').toEqual([]);
  });

  test.each([
    ['nemesis/faults/new.ts', 'name it in --nemesis', /scorecard.* lack --nemesis/],
    ['harness/run/new.ts', 'use --environment local', /: simulate lack --environment/],
    ['harness/extensions/crash-points/search/new.ts', 'raise --patience', /: crash lack --patience/],
    ['harness/run/new.ts', 'use faultline simulate --seed 1', /: simulate lack --seed/],
  ])('%s must not say "%s"', (file, text, problem) => {
    const found = messagesIn(file, `export const remedy = '${text}';`, flagPattern).flatMap(wrongFlags);
    expect(found).toEqual([expect.stringMatching(problem)]);
  });
});

describe('setting', () => {
  const names = Object.keys(settings) as SettingName[];

  test.each([...flags.keys()])('names what %s has, or another command', (command) => {
    using _ = adviseFor({ command, system: 'my db.yaml', workload: 'set' });
    for (const name of names) {
      const owner = has('run', name) ? 'run' : 'race';
      for (const text of [setting(name, undefined, owner), setting(name, name === 'option' ? 'a=1' : '1', owner)]) {
        const reader = text.includes(`faultline ${owner} --system 'my db.yaml'`) ? owner : command;
        for (const [, flag] of text.matchAll(/--([\w-]+)/g)) expect(flags.get(reader), text).toContain(flag);
        const [, field, value = ': 1'] = /^'([\w-]+)(:.*)?' .. a campaign file$/.exec(text) ?? [];
        if (field !== undefined)
          parseCampaign(field + (name === 'option' ? ': { a: 1 }' : value.replace('1', "'1'")), 'c.yaml');
      }
    }
  });

  test('knows only commands that exist', () => {
    expect([...flags.keys()]).toEqual(expect.arrayContaining(Object.keys(flagsOf)));
  });

  test.each([
    ['run', '--nemesis power'],
    ['campaign', '--nemesis power'],
    ['replay', 'faultline run --system db.yaml --workload set --nemesis power'],
  ])('in %s, a fault is chosen with %s', (command, expected) => {
    using _ = adviseFor({ command, system: 'db.yaml', workload: 'set' });
    expect(setting('nemesis', 'power')).toBe(expected);
  });
});

describe('fields', () => {
  const fields = new Set<string>();
  JSON.stringify(
    z.toJSONSchema(systemFileSchema(systemFields), { io: 'input', unrepresentable: 'any' }),
    (key, value) => {
      if (key === 'properties') for (const name of Object.keys(value)) fields.add(name);
      return value;
    },
  );

  /** What YAML lacks, with the files that name it. They print it only to the author of such code or data. */
  const elsewhere: Readonly<Record<string, RegExp>> = {
    inTransit: /cuts\/cut/,
    value: /client-program/,
    systems: /untrusted/,
    workloads: /untrusted/,
    openapi: /api-description/,
    network_mode: /environments\/compose/,
    occasional: /verdict\/coverage/,
    connect: /simulator\/runtime\/net/,
    pipe: /simulator\/runtime\/threads/,
    'generators.list': /workloads\/generator/,
    'generators.insist': /data\/undecided/,
  };

  const fieldPattern =
    /\b(?:fields?|hooks?|[Ss]et|add|raise|lower|see|declare|remove|use|list it as|in|to|system's) '([a-z][\w.]*)'|\b(?:raise|lower|set|system's) ([a-z]+[A-Z]\w*|[a-z]+\.[a-z][\w.]*\w)|\b(generators\.\w+)/;

  function wrongFields({ file, text }: Message): string[] {
    return Array.from(text.matchAll(new RegExp(fieldPattern, 'g')), (match) => match[1] ?? match[2] ?? match[3]!)
      .filter((name) => !name.split('.').every((part) => fields.has(part)) && !elsewhere[name]?.test(file))
      .map((name) => `${file}: a system file has no '${name}': ${text}`);
  }

  test('a system file has every field that a message names', () => {
    const all = messages(fieldPattern);
    expect(all.length).toBeGreaterThan(40);
    expect(all.flatMap(wrongFields)).toEqual([]);
  });

  test.each([
    ['built-in', workloadNamed('register'), false],
    ['own', parseWorkload({ ...builtInWorkload('register'), name: 'mine' }, 'mine.ts'), true],
  ])('only the author of a workload is advised to change its generator: %s', (_, workload, expected) => {
    const read = readHistory('{"process":0,"type":"invoke","f":"read"}', { format: 'jsonl' });
    if (read.kind !== 'history') throw new Error('the history is malformed');
    const verdict = conclude(findingsBy(finalCheckers('it failed', workload), read.history), []);
    expect(undecidedReasonsOf({ verdict }).advice.map((line) => line.includes('generators'))).toEqual([expected]);
  });

  test.each(["set the field 'patience'", 'raise startWithin', 'retry it with generators.insist'])(
    'a run must not say "%s"',
    (text) => {
      const found = messagesIn('harness/run/new.ts', `export const remedy = "${text}";`, fieldPattern);
      expect(found.flatMap(wrongFields)).toHaveLength(1);
    },
  );
});
