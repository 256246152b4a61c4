import { expect, test } from 'vitest';
import yargs from 'yargs';
import { commands } from '../../harness/cli/commands.ts';
import { environments } from '../../harness/environments/catalogue.ts';
import { inlineCodeOf, pages } from './commands.ts';

const optionsOf = async ({ load }: (typeof commands)[number]): Promise<string[]> => {
  const help = await (await load()).options(yargs([])).getHelp();
  return [...help.matchAll(/^ +(?:-\w, )?--(?:no-)?([\w-]+)/gm)].map(([, name]) => name!);
};
const names = commands.map(({ usage }) => usage.split(' ')[0]!);
/** `--no` is an option of npx. */
const known = new Set(['config', 'no', ...(await Promise.all(commands.map(optionsOf))).flat()]);

/** `--nodes 3`, or `check FILE --follow`. */
const speaksOfOptions = (code: string): boolean => code.startsWith('--') || names.includes(code.split(' ')[0]!);

test.each([...pages])('%s names options and environments that exist', (_, text) => {
  const named = inlineCodeOf(text)
    .filter(speaksOfOptions)
    .flatMap((code) => [...code.matchAll(/(?<=^|\s)--(?:no-)?([\w-]+)/g)].map(([, name]) => name!));
  expect(named.filter((name) => !known.has(name))).toEqual([]);
  const places = [...text.matchAll(/--environment (\w+)/g)].map(([, name]) => name!);
  expect(environments.map(({ name }) => name)).toEqual(expect.arrayContaining(places));
});
