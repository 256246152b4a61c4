import { expect, test } from 'vitest';
import { parseFlags, testFlags } from '../../../../../harness/extensions/maelstrom/cli/flags.ts';
import { flagWarnings } from '../../../../../harness/extensions/maelstrom/cli/ignored-flags.ts';
import { requestOf } from '../../../../../harness/extensions/maelstrom/cli/request.ts';

const flagIn = (line: string) => /--([\w-]+)/.exec(line)![1];

test.each([
  ['-w broadcast --topology line --rest 1 --latency 5 --latency-dist uniform --nemesis kill --time-limit 8', []],
  ['-w echo --topology line --consistency-models serializable --no-ssh', ['topology', 'consistency-models', 'no-ssh']],
  ['--node-count 1 --nodes a,b --nemesis-interval 1 --rate 1 --rate 2', ['nodes', 'nemesis-interval', 'rate']],
  ['--nemesis kill --nemesis-interval 30', ['nemesis-interval']],
])('maelstrom test %s warns about %j', (words, flags) => {
  const given = parseFlags(['--bin', process.execPath, ...words.split(' ')], testFlags);
  const lines: string[] = [];
  const request = requestOf(given, 1, (line) => lines.push(line));
  expect([...lines, ...flagWarnings(given, request)].map(flagIn)).toEqual(flags);
});
